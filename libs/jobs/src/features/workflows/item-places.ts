// In a step with `maxRunning` whose items have keys of their own, an item holds no place while it waits for a paused
// key, so other items can take that place. Once the key is resumed, the step may have more jobs than places. A job that
// would start as one too many then waits, and gets a free place before any new item does.
import { waitForPlace } from '../../life-cycle/begin-wait.js';
import { endWait } from '../../life-cycle/end-wait.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { takesKeyFromItem } from '../../services/parameters/limit-key-paths.js';

/** Call this before a ready job gets an attempt. Makes it wait if its step runs all the items that it may. */
export function blockOnFullStep(state: JobsState, entry: EntryContext, job: JobEntry): boolean {
  if (job.part === undefined) return false;
  const { parts, spec } = state.parents.of(job.part);
  if (!takesKeyFromItem(spec) || parts.states.counts.running < (spec.array?.maxRunning || Infinity)) return false;
  waitForPlace(state, entry, job);
  return true;
}

/** Gives the free places to the jobs that wait for one, in the order of their items. Returns how many places are left. */
export function givePlacesBack(state: JobsState, entry: EntryContext, step: ParentEntry): number {
  let free = freePlaces(state, step);
  if (free === Infinity) return free;
  const placeless = [...step.parts.live].filter(([, job]) => job.waitReason === 'stepFull');
  for (const [, job] of placeless.sort(([left], [right]) => left - right)) {
    if (free <= 0) break;
    endWait(state, entry, job);
    if (holdsPlace(state, step, job)) free -= 1;
  }
  return free;
}

/** Whether a pause could free a place that an item needs. Nothing tells the step of a pause, so it has to check. */
export function mayGainPlace(state: JobsState, step: ParentEntry): boolean {
  const jobs = [...step.parts.live.values()];
  const needsPlace = step.parts.states.counts.waiting > 0 || jobs.some((job) => job.waitReason === 'stepFull');
  return needsPlace && jobs.some((job) => mayLosePlace(step, job) && holdsPlace(state, step, job));
}

export function freePlaces(state: JobsState, step: ParentEntry): number {
  const maxRunning = step.spec.array?.maxRunning;
  if (!maxRunning) return Infinity;
  return maxRunning - [...step.parts.live.values()].filter((job) => holdsPlace(state, step, job)).length;
}

export function holdsPlace(state: JobsState, step: ParentEntry, job: JobEntry): boolean {
  if (job.waitReason === 'stepFull') return false;
  const { queue, limitKey = '' } = job.terms;
  return !mayLosePlace(step, job) || state.queues.keyStatus(queue, limitKey) !== 'paused';
}

/** An item with a clean-up keeps its place, because the clean-up has to be able to start when the item is cancelled. */
function mayLosePlace({ spec }: ParentEntry, { state, terms }: JobEntry): boolean {
  const isIdle = state === 'ready' || state === 'waiting';
  return isIdle && terms.queue === spec.queue && spec.cleanUpTimeoutMs === undefined;
}
