import { assert } from '@synod/base';
import type { SetFeatureLevel } from '../../model/commands/commands.js';
import {
  FINAL_RETURNS_LEVEL,
  JOURNALS_V2_LEVEL,
  REPLACED_RUNS_LEVEL,
  REVISIONS_RISE_LEVEL,
} from '../../model/records/feature-levels.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import { resumeStrandedRuns } from '../../life-cycle/replaced-runs.js';

/**
 * Raises the cluster's feature level, which enables newer commands. Before applying the log entry, the state machine
 * has already checked that this version of Synod supports the new level.
 */
export function setFeatureLevel(state: JobsState, entry: EntryContext, { level }: SetFeatureLevel): StoredReply {
  const levelBefore = state.featureLevel;
  assert(level <= state.options.maxFeatureLevel, 'the feature level is supported', () => `${level}`);
  if (levelBefore < REVISIONS_RISE_LEVEL && level >= REVISIONS_RISE_LEVEL) state.passOwnRevisions();
  state.raiseLevel(level);
  state.bundles.levelRaised();
  if (levelBefore < REPLACED_RUNS_LEVEL && level >= REPLACED_RUNS_LEVEL) resumeStrandedRuns(state, entry);
  if (levelBefore === JOURNALS_V2_LEVEL && level >= FINAL_RETURNS_LEVEL) state.lastSlotOfLevel14 = entry.slot;
  return { type: 'featureLevelSet', level: state.featureLevel };
}
