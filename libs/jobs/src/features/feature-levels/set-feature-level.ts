import { assert } from '@synod/base';
import type { SetFeatureLevel } from '../../model/commands/commands.js';
import { REVISIONS_RISE_LEVEL } from '../../model/records/feature-levels.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';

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
