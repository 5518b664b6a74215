// Explains the steps that wait for a day of a schedule, and the steps that such a day holds back.
import type { AwaitedRun, HeldStep, JobRecord, JobsView } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';

/** How many open days of a range are searched for one that needs somebody to act. */
const MAX_EXAMINED_DAYS = 31;
const MAX_NAMED_STEPS = 5;

/** What holds up a day that has not succeeded. */
export interface AwaitedDay {
  /** Completes "it waits for", as in `the run of orders for 2026-03-02, j1, which has failed`. */
  readonly text: string;
  readonly remedy: string;
  /** Whether the day won't succeed unless somebody acts. */
  readonly isStalled: boolean;
  /** The run that `text` names, if there is one. */
  readonly jobId?: string;
}

export interface ExplainingView extends JobsView {
  /** Only a coordinator can say what holds up a day, because that depends on timings. Without it, the day is only named. */
  readonly awaitedDay?: (scheduleId: string, date: string) => AwaitedDay;
  /** Whether the caller may see a queue's jobs. Without it, only jobs in the explained job's own queue are named. */
  readonly mayReadQueue?: (queue: string) => boolean;
}

/** Explains a step that waits for a schedule. The code is `scheduleRunStalled` if a day needs somebody to act. */
export function awaitedRunReason(
  view: ExplainingView,
  { part, waitsUntilMs }: JobRecord,
  awaited: AwaitedRun,
): PendingReason {
  const { scheduleId, date, firstDate, lastDate } = awaited;
  const runId = part?.parent ?? '';
  const dates = view.openDatesOfWait(awaited, runId);
  const days = dates.slice(0, MAX_EXAMINED_DAYS).map((open) => dayOf(view, scheduleId, open));
  const day = days.find(({ isStalled }) => isStalled) ?? days[0];
  if (day === undefined) {
    const subject =
      firstDate === undefined
        ? `the run of ${scheduleId} for ${date} has`
        : `the runs of ${scheduleId} from ${firstDate} through ${lastDate} have`;
    return turnReason(`${subject} succeeded`, runId);
  }
  const range =
    firstDate === undefined ? '' : `; days still open from ${firstDate} through ${lastDate}: ${dates.length}`;
  return reasonOf(day, `it waits for ${day.text}${range}`, `${runId}.${part?.step}`, waitsUntilMs || undefined);
}

/** Explains the first few steps of a run that are held back. */
export function heldStepReasons(view: ExplainingView, run: JobRecord): PendingReason[] {
  return (run.parts?.heldBack?.steps ?? []).slice(0, MAX_NAMED_STEPS).flatMap((index) => {
    const held = view.heldBackBy(run, index);
    return held === undefined
      ? []
      : { ...heldStepReason(view, run.jobId, held), childJob: `${run.jobId}.${held.step}` };
  });
}

/** Explains a step of the run `runId` that gets no job, because a day that the run has waited for no longer stands. */
export function heldStepReason(view: ExplainingView, runId: string, held: HeldStep): PendingReason {
  const { wait, scheduleId, date, untilMs } = held;
  const { status } = view.scheduleDay(scheduleId, date);
  if (status === 'succeeded') return turnReason(`the run of ${scheduleId} for ${date} has succeeded again`, runId);
  const day = dayOf(view, scheduleId, date);
  const change = status === 'unfinished' ? 'is running again' : 'no longer counts as succeeded';
  const message = `it is held back, because a day that step ${wait} waited for ${change}: it waits for ${day.text}`;
  return reasonOf(day, message, `${runId}.${wait}`, untilMs);
}

function dayOf({ awaitedDay }: ExplainingView, scheduleId: string, date: string): AwaitedDay {
  return (
    awaitedDay?.(scheduleId, date) ?? {
      text: `the run of ${scheduleId} for ${date}`,
      remedy: 'wait for it',
      isStalled: false,
    }
  );
}

function reasonOf(day: AwaitedDay, message: string, waitName: string, untilMs: number | undefined): PendingReason {
  return {
    code: day.isStalled ? 'scheduleRunStalled' : 'scheduleRun',
    message,
    remedy: `${day.remedy}; to go on without it: synod job signal ${waitName}`,
    untilMs,
    ...(day.jobId !== undefined && { awaitedJobId: day.jobId }),
  };
}

function turnReason(success: string, runId: string): PendingReason {
  return {
    code: 'overlap',
    message: `${success}, and its own run waits for its turn`,
    remedy: `wait, or see what is ahead: synod job explain ${runId}`,
    untilMs: undefined,
  };
}
