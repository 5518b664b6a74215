import { shownView } from '@synod/jobs';
import type { ProposeFor } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { History } from '../../kernel/history/history.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { resetsTime } from '../../kernel/time/resets-time.js';
import type { Feature } from '../feature.js';
import { daysRpcs } from './days/days-rpcs.js';
import { dependentsRpcs } from './dependents-rpcs.js';
import { runRpcs } from './run-rpcs.js';
import { ScheduleLoop } from './schedule-loop.js';
import { addScheduleMetrics } from './schedule-metrics.js';
import { scheduleRpcs } from './schedule-rpcs.js';
import type { GatherWebhookRefusals } from './schedule-rpcs.js';

export { dayTimesField } from './day-times.js';
export { datesOf } from './run-dates.js';
export { mayReadSchedule, replyForCaller, withoutHiddenSchedules } from './hidden-schedules.js';
export { nextTimes } from './next-times.js';
export { refuseDroppedFields } from './older-edits.js';
export type { GatherWebhookRefusals } from './schedule-rpcs.js';
export { setScheduleCommand } from './set-schedule.js';
export { ScheduleTimes } from './schedule-times.js';
export type { OwedSuccess } from './schedule-times.js';
export {
  checkMayReadUpstreams,
  checkUpstreamsOfRun,
  problemOfSchedule,
  proposeUnlessWaitsBreak,
  unfitnessOf,
} from './upstream-checks.js';
export type { ScheduleGraph } from './upstream-checks.js';
export { explainingView, explainingViewOfCaller } from './waits/explaining-view.js';
export { strandingWarningsOfPlan } from './waits/stranded-runs.js';
export { copyWarnings, withNotCounted } from './waits/uncounted-runs.js';
export { trigger } from './trigger.js';
export type { TriggerModules } from './trigger.js';
export { timingOfRecord } from './schedule-timing.js';

export interface SchedulesOptions {
  readonly propose: ProposeFor;
  readonly findJob: FindJob;
  readonly finishedJobs: Pick<History, 'list' | 'horizon'>;
  readonly gatherWebhookRefusals?: GatherWebhookRefusals;
}

/** Cron and interval schedules. The leader fires them when they are due. */
export function schedulesFeature(kernel: Kernel, options: SchedulesOptions) {
  const { propose, findJob, finishedJobs, gatherWebhookRefusals } = options;
  const { view, reads, clock, timers, logger, component } = kernel;
  const { timeSlices } = kernel.history;
  const loop = new ScheduleLoop({
    view,
    clock: kernel.stampClock,
    timers,
    logger,
    component,
    propose: kernel.proposeAsLeader,
  });
  kernel.onApplied((applied) => {
    if (resetsTime(applied)) loop.recomputeAll();
    else loop.applied(applied);
  });
  kernel.onReplaced(() => loop.recomputeAll());
  return {
    rpcs: defineRpcs({
      ...scheduleRpcs({
        view,
        reads,
        propose,
        findJob,
        history: finishedJobs,
        gatherWebhookRefusals,
        lastLossMs: () => kernel.history.losses?.lastAtMs,
        workingMemory: kernel.workingMemory,
        timeSlices,
        wallMs: () => clock.wallMs(),
      }),
      ...runRpcs({ view: shownView(view), reads, findJob, history: finishedJobs }),
      ...daysRpcs({
        view,
        reads,
        findJob,
        history: finishedJobs,
        lastLossMs: () => kernel.history.losses?.lastAtMs,
        wallMs: () => clock.wallMs(),
      }),
      ...dependentsRpcs({ view, reads, findJob, history: finishedJobs, timeSlices, wallMs: () => clock.wallMs() }),
    }),
    leaderTasks: [loop],
    metrics: (registry) => addScheduleMetrics(registry, view, clock),
  } satisfies Feature;
}
