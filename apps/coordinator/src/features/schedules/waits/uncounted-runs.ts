// Says why a run doesn't count for its day. That matters most in a schedule that waits or is waited for.
import type { ShownJob } from '@synod/contracts';
import { upstreamsOf } from '@synod/jobs';
import type { Firing, JobRecord, JobSpec, JobsView, ScheduleRecord } from '@synod/jobs';

type View = Pick<JobsView, 'dependentsOf'>;
type Run = Pick<Firing, 'scheduleId' | 'otherValues' | 'noTime'>;

/** Returns the reason as a clause. Returns undefined if the run counts, or if no wait is concerned. */
function whyNotCounted(view: View, run: Run | undefined, spec: JobSpec): string | undefined {
  if (run === undefined || !(run.otherValues || run.noTime)) return undefined;
  const { scheduleId } = run;
  const upstreamIds = upstreamsOf(spec);
  if (upstreamIds.length === 0 && view.dependentsOf(scheduleId).length === 0) return undefined;
  if (!run.otherValues) {
    return `${scheduleId} has several times on that day, and a run on request is for none of them, unlike a backfill`;
  }
  const reason = 'the parameters differ from the defaults, and waits look only at runs with the default parameters';
  if (!upstreamIds.includes(scheduleId)) return reason;
  return (
    `${reason}. So a wait for an earlier day of ${scheduleId}, such as yesterday, ignores the runs with these ` +
    'parameters, and may go on although one of them has failed'
  );
}

/** Adds to a run why it doesn't count for its day. Any other job is returned as it is. */
export function withNotCounted(view: View, job: ShownJob): ShownJob {
  const notCounted = whyNotCounted(view, job.firing, job.spec);
  return notCounted === undefined ? job : { ...job, notCounted };
}

/** Returns the warning for the caller who starts such a run, or none. */
export function notCountedWarnings(view: View, run: Run | undefined, spec: JobSpec): string[] {
  const reason = whyNotCounted(view, run, spec);
  return reason === undefined ? [] : [`this run doesn't count for its day: ${reason}`];
}

/** Returns the warning for a backfill with these values for its parameters, or none. It is given also without waits. */
export function backfillValueWarnings(
  view: View,
  schedule: ScheduleRecord,
  params: Readonly<Record<string, string>> = {},
): string[] {
  const run = runWithValues(schedule, params);
  if (!run.otherValues) return [];
  const reason =
    whyNotCounted(view, run, schedule.spec.job) ??
    'the parameters differ from the defaults, so the calendar shows them apart, and a missing day stays missing';
  return [`these runs don't count for their days: ${reason}`];
}

/** Returns the warning for the copy of a job, or none. Unlike its original, a copy is judged by the present defaults. */
export function copyWarnings(view: View & Pick<JobsView, 'schedule'>, { firing, spec }: JobRecord): string[] {
  const schedule = firing && view.schedule(firing.scheduleId);
  if (schedule === undefined) return [];
  const values = Object.fromEntries((spec.inputs?.params ?? []).map(({ name, value }) => [name, value]));
  return notCountedWarnings(
    view,
    { ...runWithValues(schedule, values), ...(firing?.noTime && { noTime: true }) },
    spec,
  );
}

/** Returns the marks of a new run of the schedule that gets these values. */
export function runWithValues(
  { scheduleId, spec }: ScheduleRecord,
  values: Readonly<Record<string, string>> = {},
): Run {
  const differs = spec.params?.some(
    ({ name, default: usual }) => Object.hasOwn(values, name) && values[name] !== usual,
  );
  return differs ? { scheduleId, otherValues: true } : { scheduleId };
}
