import { assert } from '@synod/base';
import type { SetFeatureLevel } from './commands.js';
import { REVISIONS_RISE_LEVEL } from './feature-levels.js';
import type { JobsState } from './jobs-state.js';
import type { StoredReply } from './replies.js';

/** Raises the feature level. Support for the level was already checked before the entry was applied. */
export function setFeatureLevel(state: JobsState, { level }: SetFeatureLevel): StoredReply {
  assert(level <= state.options.maxFeatureLevel, 'the feature level is supported', () => `${level}`);
  if (state.featureLevel < REVISIONS_RISE_LEVEL && level >= REVISIONS_RISE_LEVEL) state.passOwnRevisions();
  state.raiseLevel(level);
  return { type: 'featureLevelSet', level: state.featureLevel };
}
