import type { JobSpec, NotificationSpec, ScheduleDefinition } from '@synod/client';
import { DEFAULT_QUEUE } from '@synod/wire';
import { allStepsOf } from '../read/inner-jobs.js';
import { errorAt, type Finding } from './finding.js';
import { INSTEAD, unexpanded } from './unexpanded-text.js';

/** Finds what can't work as meant in a notification. `watched` is the schedule that it names, if the files define it. */
export function notificationFindings(spec: NotificationSpec, watched: ScheduleDefinition | undefined): Finding[] {
  const { on = [], queue, schedule, labels = {} } = spec;
  const findings = Object.entries(labels).flatMap(([name, value]) =>
    unexpanded(['labels', name], value, INSTEAD.value),
  );
  const hasFilter = Boolean(queue) || Boolean(schedule) || Object.keys(labels).length > 0;
  if (hasFilter && on.length > 0 && on.every((alert) => alert === 'workerLost' || alert === 'cluster')) {
    findings.push({
      key: ['on'],
      text: `has a filter, which ${on.join(' and ')} alerts ignore: remove it, or add failed to on`,
    });
  }
  return watched === undefined ? findings : [...findings, ...mismatches(spec, watched)];
}

function mismatches(
  { on = [], queue, schedule, labels = {} }: NotificationSpec,
  watched: ScheduleDefinition,
): Finding[] {
  const { job, lateMs } = watched;
  const steps = allStepsOf(job).map((step) => step.job);
  // A request for a signal also matches by the queue and labels of its step.
  const matched = on.includes('signal') ? [job, ...steps] : [job];
  const findings: Finding[] = [];
  if (on.includes('late') && lateMs === undefined) {
    findings.push({
      key: ['on'],
      text: `is on late, but ${schedule} is never late: give that schedule a key such as late: 1h`,
    });
  }
  // Any handler may call `waitForSignal`, which a job file doesn't show.
  const hasHandler = [job, ...steps].some(({ handler }) => handler !== undefined);
  if (on.includes('signal') && !hasHandler && steps.every(({ wait }) => wait === undefined || wait.schedule)) {
    const text = `is on signal, but ${schedule} has no step with wait that asks for a signal: remove signal`;
    findings.push({ key: ['on'], text });
  }
  if (on.includes('allowedFailure') && !allStepsOf(job).some(({ allowFailure }) => allowFailure)) {
    findings.push({
      key: ['on'],
      text: `is on allowedFailure, but ${schedule} has no step with allowFailure: remove allowedFailure`,
    });
  }
  if (queue && !matched.some((it) => queueOf(it) === queue)) {
    const text = `matches no run, because ${schedule} runs in the queue ${queueOf(job)}, and all filters must match: remove queue`;
    findings.push(errorAt(['queue'], text));
  }
  for (const [name, value] of Object.entries(labels)) {
    if (name.startsWith('synod.') || matched.some((it) => it.labels?.[name] === value)) continue;
    const text = `matches no run, because the job of ${schedule} lacks the label ${name}=${value}: add it there, or remove it here`;
    findings.push(errorAt(['labels', name], text));
  }
  return findings;
}

/** A workflow that names no queue is in the queue of its first step. */
function queueOf({ queue, workflow }: JobSpec): string {
  const first = workflow?.steps[0];
  return queue || (first === undefined ? DEFAULT_QUEUE : queueOf(first.job));
}
