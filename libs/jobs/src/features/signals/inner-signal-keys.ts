// A retry may drop all that a run knows about a wait, an item or a nested workflow, including the keys of their signals. So
// the outermost job remembers those keys too, each with the place of the step or item that got the signal.
import type { JobsState } from '../../model/jobs-state.js';
import { RUN_SIGNAL_KEYS_LEVEL } from '../../model/records/feature-levels.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { HashLanes } from '../../record-declarations/hash-lanes.js';

/** How many keys a run remembers. The oldest is dropped first. Changing this limit needs a new feature level. */
const MAX_INNER_SIGNAL_KEYS = 20_000;

/** The key of a signal for one child job, in the form in which the outermost job `run` remembers it. */
export interface InnerKey {
  readonly run: ParentEntry;
  readonly digest: string;
}

/** Returns undefined if the run remembers nothing of this signal. */
export function innerKeyOf(
  state: JobsState,
  parent: ParentEntry,
  index: number,
  key: string | undefined,
): InnerKey | undefined {
  if (key === undefined || state.featureLevel < RUN_SIGNAL_KEYS_LEVEL) return undefined;
  if (FINAL_JOB_STATES.has(parent.state)) return undefined;
  const path = [index];
  let run = parent;
  while (run.part !== undefined) {
    path.unshift(run.part.index);
    run = state.parents.of(run.part);
  }
  const { a, b } = new HashLanes().begin(0).text(path.join('.')).text(key).finish();
  return { run, digest: `${a.toString(36)}.${b.toString(36)}` };
}

export function isKnownInnerKey(key: InnerKey | undefined): boolean {
  return key !== undefined && key.run.parts.innerSignalKeys.includes(key.digest);
}

export function rememberInnerKey(state: JobsState, key: InnerKey | undefined): void {
  if (key === undefined) return;
  const { run, digest } = key;
  run.parts.innerSignalKeys = [...run.parts.innerSignalKeys, digest].slice(-MAX_INNER_SIGNAL_KEYS);
  state.jobs.touch(run);
}
