import type { JobsView } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import type { AwaitedDay, ExplainingView } from '@synod/scheduling';
import { maySee } from '../../../api/access/caller.js';
import { viewOfCaller } from '../../workflows/index.js';
import { mayReadSchedule } from '../hidden-schedules.js';
import { DayOutlooks } from './day-outlook.js';
import { describeDay, describeHiddenDay } from './outlook-text.js';

/**
 * Returns a view with which `explainJob` can say what holds up an awaited day. `mayRead` says whether the reader may read
 * a schedule. The view remembers its answers until the next log entry, because many runs may wait for the same day.
 */
export function explainingView(
  view: JobsView,
  nowMs: number,
  mayRead: (scheduleId: string) => boolean = () => true,
): ExplainingView {
  let outlooks: DayOutlooks | undefined;
  const known = new Map<string, AwaitedDay>();
  const awaitedDay = (scheduleId: string, date: string): AwaitedDay => {
    const key = `${view.appliedSlot} ${scheduleId} ${date}`;
    const knownDay = known.get(key);
    if (knownDay !== undefined) return knownDay;
    outlooks ??= new DayOutlooks(view, Math.max(nowMs, view.timeMs));
    const outlook = outlooks.of(scheduleId, date);
    const day = mayRead(scheduleId) ? describeDay(outlook) : describeHiddenDay(outlook);
    known.set(key, day);
    return day;
  };
  return Object.assign(Object.create(view) as JobsView, { awaitedDay });
}

/** Returns such a view for one caller, who learns nothing of the schedules and queues that their token can't read. */
export function explainingViewOfCaller(view: JobsView, call: CallContext, nowMs: number): ExplainingView {
  const explaining = explainingView(view, nowMs, (scheduleId) => mayReadSchedule(view, call, scheduleId));
  const mayReadQueue = (queue: string): boolean => maySee(call, queue);
  return viewOfCaller(Object.assign(explaining, { mayReadQueue }), call);
}
