// With `maxRunning`, a step whose items have keys of their own creates no jobs for the items of paused keys.
import { ChildStates, keyFromItem, takesKeyFromItem } from '@synod/jobs';
import type { JobRecord, JobsView } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';
import { pauseReasons } from './queue-reasons.js';

const MAX_NAMED_KEYS = 5;

/** Whether such a step has no unfinished job, so that only the step itself can say what it waits for. */
export function hasOnlyUncreatedItems({ spec, parts }: JobRecord): boolean {
  if (parts === undefined || !takesKeyFromItem(spec)) return false;
  const { ready, running } = new ChildStates(parts.size, parts.states).counts;
  return ready + running === 0;
}

/** Reports the first pauses of the keys whose items have no job yet. */
export function pausesOfWaitingItems(view: JobsView, step: JobRecord): readonly PendingReason[] {
  const { spec, parts } = step;
  if (parts === undefined || !takesKeyFromItem(spec)) return [];
  const states = new ChildStates(parts.size, parts.states);
  const pauses = new Map<string, PendingReason>();
  for (let index = 0; index < parts.size && pauses.size < MAX_NAMED_KEYS; index += 1) {
    const pause = states.get(index) === 'waiting' ? pauseOfItem(view, step, index) : undefined;
    if (pause !== undefined) pauses.set(pause.message, pause);
  }
  return [...pauses.values()];
}

/** Reports the pause of an item's own key, if it has such a key and that key is paused. */
export function pauseOfItem(view: JobsView, step: JobRecord, index: number): PendingReason | undefined {
  const { spec, parts } = step;
  const item = parts?.items[index];
  if (item === undefined || spec.limitKeyFrom === undefined || !takesKeyFromItem(spec)) return undefined;
  const key = keyFromItem(spec.limitKeyFrom, item);
  if ('problem' in key) return undefined;
  return pauseReasons(view, { ...step, spec: { ...spec, ...key } }).find(({ code }) => code === 'keyPaused');
}

/** Explains the wait of an item that has given up its place while its key was paused. */
export function stepFullReason({ part }: JobRecord): PendingReason {
  return {
    code: 'arrayFull',
    message: 'other items have all the places of its step, and it gets one before any new item does',
    remedy: `wait, or see what holds that: synod job explain ${part?.parent}`,
    untilMs: undefined,
  };
}
