import { assert } from '@synod/base';
import type { SetFeatureLevel } from './commands.js';
import { REVISIONS_RISE_LEVEL } from './feature-levels.js';
import type { JobsState } from './jobs-state.js';
import type { StoredReply } from './replies.js';

/**
 * Raises the cluster's feature level, which enables newer commands. Before applying the log entry, the state machine
 * has already checked that this version of Synod supports the new level.
 */
export function setFeatureLevel(state: JobsState, { level }: SetFeatureLevel): StoredReply {
  assert(level <= state.options.maxFeatureLevel, 'the feature level is supported', () => `${level}`);
  if (state.featureLevel < REVISIONS_RISE_LEVEL && level >= REVISIONS_RISE_LEVEL) state.passOwnRevisions();
  state.raiseLevel(level);
  return { type: 'featureLevelSet', level: state.featureLevel };
}
