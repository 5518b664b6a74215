import type { JobSpec, LimitSettings, Parameter, QueueSettings } from '@synod/client';
import { parameterVariable } from '@synod/contracts';
import { DEFAULT_QUEUE } from '@synod/wire';
import type { FilePlace } from '../read/file-place.js';
import type { JobFile } from '../read/job-file.js';
import { placeOfParameter } from '../read/parameters.js';
import type { ScheduleOfFile } from '../read/schedules.js';
import { placeOfStep } from '../read/step-places.js';
import { plainTime } from '../values/spellings.js';
import type { Finding, JobOrigin } from './finding.js';
import { commandErrors } from './job-errors.js';
import { jobFindings } from './job-findings.js';
import { notificationFindings } from './notification-findings.js';
import { placeOfOnFailure, placeOfScheduledJob, record } from './record-findings.js';
import { endedText, scheduleFindings } from './schedule-findings.js';
import { StepFindings } from './step-findings.js';
import { unexpanded } from './unexpanded-text.js';
import { ITEM_VARIABLES } from './unset-variables.js';
import { WaitFindings } from './wait-findings.js';

/** The queues that the files define, and in which a limit key has no effect. */
type Queues = ReadonlySet<string>;

interface Origin extends JobOrigin {
  readonly params: readonly Parameter[];
}

/** Records a notice or an error for everything in valid job files that can't do what its author means. */
export function noticeFiles(files: readonly JobFile[], nowMs: number): void {
  const queues = queuesIgnoringKeys(files);
  const workdays = new Map(files.flatMap((file) => file.workdays).map(({ name, spec }) => [name, spec]));
  const schedules = new Map(files.flatMap((file) => file.schedules).map(({ scheduleId, spec }) => [scheduleId, spec]));
  const waitFindings = new WaitFindings({ schedules, workdays }, nowMs);
  for (const file of files) {
    for (const { place, settings } of [...file.queues, ...file.limits]) record(place, limitFindings(settings));
    for (const { place, spec } of file.notifications) {
      record(place, notificationFindings(spec, schedules.get(spec.schedule ?? '')));
    }
    for (const schedule of file.schedules) {
      const { place, spec } = schedule;
      const untilText = plainTime(place.at('until').text() ?? '');
      record(place, scheduleFindings(spec, { nowMs, untilText, workdays: workdays.get(spec.workdays ?? '') }));
      noticeScheduledJob(schedule, queues);
      for (const step of spec.job.workflow?.steps ?? []) {
        record(placeOfStep(step) ?? place.called(`step ${step.name}`), waitFindings.of(spec, step));
      }
    }
    noticeSubmittedJobs(file, queues);
  }
}

/** Returns a line for each schedule whose `until` has passed. */
export function endedSchedules(files: readonly JobFile[], nowMs: number): string[] {
  return files
    .flatMap((file) => file.schedules)
    .flatMap(({ place, spec }) => {
      const text = endedText(spec, nowMs);
      const until = place.inner(['until']);
      return text === undefined || until.ignoresNotices() ? [] : [`${String(until)} ${text}`];
    });
}

function queuesIgnoringKeys(files: readonly JobFile[]): Queues {
  const inLimits = new Set(files.flatMap((file) => file.limits).flatMap(({ settings }) => settings.queues));
  const defined = new Map(files.flatMap((file) => file.queues).map(({ queue, settings }) => [queue, settings]));
  const ignoring = [...defined].filter(
    ([queue, { maxRunningPerKey, ratePerKey, fair }]) =>
      !(maxRunningPerKey || ratePerKey || fair || inLimits.has(queue)),
  );
  return new Set(ignoring.map(([queue]) => queue));
}

function noticeScheduledJob({ place, spec }: ScheduleOfFile, queues: Queues): void {
  const { job, params = [], webhook } = spec;
  noticeDefaults(params);
  const origin = { ...originWith(params), isScheduled: true, hasWebhook: webhook !== undefined };
  noticeJob(job, placeOfScheduledJob(place), origin, queues);
}

function noticeSubmittedJobs({ jobs, places }: JobFile, queues: Queues): void {
  // The jobs of a file share the parameters that are declared beside them.
  noticeDefaults([...new Set(jobs.flatMap(({ params = [] }) => params))]);
  for (const [index, job] of jobs.entries()) {
    const place = places[index];
    if (place !== undefined) noticeJob(job, place, originWith(job.params ?? []), queues);
  }
}

function originWith(params: readonly Parameter[]): Origin {
  return { params, parameterVariables: params.map(({ name }) => parameterVariable(name)) };
}

function noticeDefaults(params: readonly Parameter[]): void {
  const instead = "write the value itself; a run's own day is in $SYNOD_DATE";
  for (const parameter of params) {
    const place = placeOfParameter([parameter], 'params[0]');
    if (place !== undefined) record(place, unexpanded(['default'], parameter.default?.toString(), instead));
  }
}

function noticeJob(job: JobSpec, place: FilePlace, origin: Origin, queues: Queues, outerQueue?: string): void {
  const queue = job.queue ?? outerQueue;
  record(place, [
    ...commandErrors(job),
    ...jobFindings(job, origin),
    ...limitKeyFindings(job, queue ?? DEFAULT_QUEUE, queues),
  ]);
  const inner = { ...origin, inheritedEnv: { ...origin.inheritedEnv, ...(job.workflow ?? job.exec)?.env } };
  if (job.onFailure !== undefined) {
    noticeJob(job.onFailure, placeOfOnFailure(place), { ...inner, isOnFailure: true }, queues);
  }
  if (job.workflow === undefined) return;
  const stepFindings = new StepFindings(job, origin.params);
  for (const step of job.workflow.steps) {
    const stepPlace = placeOfStep(step) ?? place.called(`step ${step.name}`);
    record(stepPlace, stepFindings.of(step));
    const isLoop = Boolean(step.forEach) || step.items !== undefined;
    noticeJob(step.job, stepPlace, originOfStep(step.job, { ...inner, isLoop }), queues, queue);
  }
}

/** A nested workflow has only its own parameters, and its steps don't get its item. */
function originOfStep({ workflow, params = [] }: JobSpec, origin: Origin): Origin {
  if (workflow === undefined) return origin;
  noticeDefaults(params);
  const { outerVariables = [], parameterVariables = [], isLoop } = origin;
  const ofParents = [...outerVariables, ...parameterVariables, ...(isLoop ? ITEM_VARIABLES : [])];
  return { ...origin, ...originWith(params), outerVariables: ofParents };
}

function limitKeyFindings({ limitKey, limitKeyFrom }: JobSpec, queue: string, queues: Queues): Finding[] {
  if (!(limitKey || limitKeyFrom) || !queues.has(queue)) return [];
  const field = limitKeyFrom ? 'limitKeyFrom' : 'limitKey';
  const advice = `give the queue ${queue} maxRunningPerKey, ratePerKey or fair, or put it in a named limit`;
  return [{ key: [field], text: `has a ${field}, which limits nothing: ${advice}` }];
}

function limitFindings({ maxRunning = 0, maxRunningPerKey = 0 }: QueueSettings | LimitSettings): Finding[] {
  if (maxRunning === 0 || maxRunningPerKey <= maxRunning) return [];
  const text = `has maxRunningPerKey ${maxRunningPerKey}, which no key reaches with maxRunning ${maxRunning}: lower it, or raise maxRunning`;
  return [{ key: ['maxRunningPerKey'], text }];
}
