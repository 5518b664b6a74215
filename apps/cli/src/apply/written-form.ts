import type { JobSpec, ScheduleSpec, ShownDefinition, StepSpec } from '@synod/client';
import { formatDuration } from '@synod/config';
import {
  fieldsOf,
  isFields,
  jobFields,
  limitFields,
  queueFields,
  scheduleFields,
  stepFields,
  type Fields,
} from '@synod/job-file';
import {
  BACKOFF_INITIAL_DEFAULT_MS,
  BACKOFF_JITTER_DEFAULT_PERCENT,
  BACKOFF_MAX_DEFAULT_MS,
  DEFAULT_QUEUE,
  KILL_GRACE_DEFAULT_MS,
  LOST_AFTER_DEFAULT_MS,
  LOST_ATTEMPTS_DEFAULT,
  REQUEST_TIMEOUT_DEFAULT_MS,
} from '@synod/wire';

// Turns a definition as the cluster stores it back into what its author would write. It starts from the exported form,
// so every field that can be exported is also shown in a diff.

const JOB_DEFAULTS: Fields = {
  mode: 'oneLiveHolder',
  lostAfter: formatDuration(LOST_AFTER_DEFAULT_MS),
  killGrace: formatDuration(KILL_GRACE_DEFAULT_MS),
  maxLostAttempts: LOST_ATTEMPTS_DEFAULT,
};
const RETRY_DEFAULTS: Fields = {
  backoff: 'exponential',
  initial: formatDuration(BACKOFF_INITIAL_DEFAULT_MS),
  max: formatDuration(BACKOFF_MAX_DEFAULT_MS),
  jitterPercent: BACKOFF_JITTER_DEFAULT_PERCENT,
};
const HTTP_DEFAULTS: Fields = { expectStatus: ['200-299'], requestTimeout: formatDuration(REQUEST_TIMEOUT_DEFAULT_MS) };
const WEEKDAYS = ['mon', 'tue', 'wed', 'thu', 'fri'];
const JOB_ALERTS = ['failed', 'late'];
const ALL_ALERTS = [...JOB_ALERTS, 'workerLost', 'cluster'];

/** How many hexadecimal digits of a bundle's hash are shown. */
const SHORT_HASH_LENGTH = 8;

/** Returns a definition in the keys of a job file, without defaults. A workflow's steps are keyed by their names. */
export function writtenForm({ set, schedule, queue, limit, workdays, notification }: ShownDefinition): Fields {
  const ofSet = set === undefined ? {} : { set };
  if (schedule !== undefined) return { ...ofSet, ...scheduleForm(schedule) };
  if (queue !== undefined) return { ...ofSet, ...queueFields(queue) };
  if (limit !== undefined) return { ...ofSet, ...limitFields(limit) };
  if (workdays !== undefined)
    return { ...ofSet, ...without({ weekdays: WEEKDAYS }, fieldsOf('WorkdaysSpec', workdays)) };
  const fields = fieldsOf('NotificationSpec', notification ?? {});
  const hasFilter = ['queue', 'schedule', 'labels'].some((key) => key in fields);
  return { ...ofSet, ...without({ on: hasFilter ? JOB_ALERTS : ALL_ALERTS }, fields) };
}

function scheduleForm(spec: ScheduleSpec): Fields {
  const { job: _, webhook, ...rules } = scheduleFields({ spec, paused: false });
  const queue = writtenQueue(spec.job);
  const { jobs: _steps, ...job } = jobForm(spec.job, {
    ...jobFields(spec.job),
    ...(queue !== spec.job.queue && { queue: undefined }),
  });
  return {
    ...without({ timeZone: 'UTC', ...('window' in rules && { catchUp: 'window' }) }, rules),
    // A webhook always has a key, which is masked. The plan says when that key changes.
    webhook: isFields(webhook) ? { ...webhook, key: undefined } : undefined,
    job,
    ...stepsForm(spec.job, queue),
  };
}

/** `queue` is the queue that the steps inherit. */
function stepsForm({ workflow }: JobSpec, queue: string): Fields {
  return workflow ? { jobs: new Map(workflow.steps.map((step) => [step.name, stepForm(step, queue)])) } : {};
}

/** A workflow without a queue is stored with the queue of its first step, which its other steps don't inherit. */
function writtenQueue({ queue = DEFAULT_QUEUE, workflow }: JobSpec): string {
  const queues = workflow?.steps.map(({ job }) => job.queue) ?? [];
  return queues[0] === queue && queues.includes(DEFAULT_QUEUE) ? DEFAULT_QUEUE : queue;
}

function stepForm(step: StepSpec, queue: string): Fields {
  const { name: _, needs = {}, jobs: _steps, ...fields } = stepFields(step);
  const innerQueue = writtenQueue(step.job);
  const outcomes = Object.entries(needs as Fields);
  const isList = outcomes.length > 0 && outcomes.every(([, outcome]) => outcome === 'succeeded');
  return {
    needs: isList ? outcomes.map(([name]) => name) : unlessEmpty(needs as Fields),
    ...without({ queue }, jobForm(step.job, { ...fields, queue: innerQueue })),
    ...stepsForm(step.job, innerQueue),
  };
}

function jobForm(job: JobSpec, { exec, http, retry, array, labels = {}, ...fields }: Fields): Fields {
  const implied = job.placementKey === undefined ? {} : { placement: 'consistentHash' };
  const { name, ...otherLabels } = labels as Fields;
  return {
    name,
    ...commandForm(exec),
    http: isFields(http) ? shortened('url', without(HTTP_DEFAULTS, http)) : http,
    ...without({ ...JOB_DEFAULTS, ...implied }, fields),
    labels: unlessEmpty(otherLabels),
    array: isFields(array) ? shortened('size', array) : array,
    ...filesForm(job),
    ...(isFields(retry) && retryForm(retry)),
    ...(job.onFailure && { onFailure: jobForm(job.onFailure, jobFields(job.onFailure)) }),
  };
}

/** Returns a mapping's value in place of the mapping if `key` is its only key, as in `array: 3`. */
function shortened(key: string, fields: Fields): unknown {
  return Object.keys(fields).join() === key ? fields[key] : fields;
}

/** Puts a command's settings beside the command, so that adding one doesn't change how the command is shown. */
function commandForm(exec: unknown): Fields {
  if (!isFields(exec)) return exec === undefined ? {} : { exec };
  const { command, args = [], ...settings } = exec as Fields & { command: string; args?: string[] };
  return { ...jobFields({ exec: { command, args } }), ...settings };
}

/** Shows each bundle with the beginning of its hash, because its content can change while its paths stay the same. */
function filesForm({ exec }: JobSpec): Fields {
  const bundles = exec?.files ?? [];
  if (bundles.length === 0) return {};
  const shown = bundles.map(({ paths = [], sha256 }) => `${paths.join(', ')} (${sha256.slice(0, SHORT_HASH_LENGTH)})`);
  return { files: shown.join(', ') };
}

function retryForm({ maxAttempts, ...policy }: Fields): Fields {
  return { retries: Number(maxAttempts) - 1, retry: unlessEmpty(without(RETRY_DEFAULTS, policy)) };
}

function unlessEmpty(fields: Fields): Fields | undefined {
  return Object.keys(fields).length === 0 ? undefined : fields;
}

function without(defaults: Fields, fields: Fields): Fields {
  return Object.fromEntries(
    Object.entries(fields).filter(([key, value]) => JSON.stringify(value) !== JSON.stringify(defaults[key])),
  );
}
