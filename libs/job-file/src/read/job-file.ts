import type { JobOptions, JobSpec } from '@synod/client';
import { readYaml } from '@synod/config';
import { SUBMIT_MAX_JOBS } from '@synod/wire';
import { readAt } from '../job-file-error.js';
import { withOwnContainer } from './containers.js';
import { contentOf } from './documents.js';
import { ENVIRONMENT_KEYS, inEnvironment, inOwnEnvironment, parseEnvironment } from './environment.js';
import { withOwnFetch } from './fetch.js';
import { parseHandler } from './handlers.js';
import {
  duration,
  isFields,
  malformed,
  messageOf,
  needsOne,
  placementOptions,
  refuseUnknown,
  scalar,
  withoutExtensions,
} from './fields.js';
import type { Fields } from './fields.js';
import { FilePlace } from './file-place.js';
import { refuseKeysOfJobs, refuseMisplaced } from './foreign-keys.js';
import { IncludedFiles, type IncludeReader } from './included-files.js';
import {
  IDEMPOTENCY_KEYS,
  JOB_KEYS,
  keysFor,
  SECTION_KEYS,
  TASK_KEYS,
  WORKFLOW_KEYS,
  type JobRole,
} from './job-keys.js';
import { parseLimits, type LimitOfFile } from './limits.js';
import { Nesting } from './nesting.js';
import { withOwnOutputs } from './outputs.js';
import { Notices } from './notices.js';
import { parseNotifications } from './notifications.js';
import type { NotificationOfFile } from './notifications.js';
import { parseParameters, withParameters, withPlainValues } from './parameters.js';
import { withPlainConditions } from './plain-conditions.js';
import { parseKeep } from './keep.js';
import { parsePoll } from './poll.js';
import { parseQueues } from './queues.js';
import type { QueueOfFile } from './queues.js';
import { Recovery } from './recovery.js';
import { parseRetries } from './retries.js';
import { parseSchedules } from './schedules.js';
import type { ScheduleOfFile } from './schedules.js';
import { isShownSchedule, parseShownSchedule } from './shown-schedule.js';
import { DEMAND_READERS, isWorkflow, listedJobs, parseWorkflow } from './steps.js';
import type { ListedJob } from './steps.js';
import { parseEntrypoint, parseExec, parseHttp, parseScript, PROCESS_KEYS } from './tasks.js';
import { parseWait } from './wait.js';
import { parseWorkdays } from './workdays.js';
import type { WorkdaysOfFile } from './workdays.js';

/** A first argument that matches this pattern is treated as a job file, not as a command. */
export const FILE_NAME = /\.(ya?ml|json)$/i;

/** The top-level keys that introduce a section of a job file. A document with none of them is read as a single job. */
export const WHOLE_KEYS = [...SECTION_KEYS, 'jobs'] as const;

/** The parsed contents of a job file. */
export interface JobFile {
  readonly queues: readonly QueueOfFile[];
  readonly limits: readonly LimitOfFile[];
  readonly schedules: readonly ScheduleOfFile[];
  readonly notifications: readonly NotificationOfFile[];
  readonly workdays: readonly WorkdaysOfFile[];
  readonly jobs: readonly JobSpec[];
  /** Where each job is defined in the file, for error messages. An example is `jobs.yaml:7: job 2`. */
  readonly places: readonly FilePlace[];
  /** One idempotency key that covers the submission of all jobs in the file. */
  readonly idempotencyKey: string | undefined;
  readonly idempotencyKeyLifetimeMs: number | undefined;
  /** The document that has the idempotency key. */
  readonly placeOfKey?: FilePlace;
  /** Lines to print about parts of the file that are valid, but probably don't do what the author expects. */
  readonly notices: readonly string[];
}

/**
 * Parses a YAML or JSON job file. Each document is a job, a list of jobs, or a mapping with any of `queues`,
 * `limits`, `schedules`, `notifications`, `workdays`, `jobs` and an `idempotencyKey` for the whole file. The output of
 * `schedule show` is accepted too. Files that are submitted together share `notices`. `recovery` decides whether
 * parsing goes on after a malformed entry. `name` is the file's path, to which the paths in it are relative. Without
 * `readIncluded`, a step can't name another file. @throws JobFileError
 */
export function parseJobFile(
  text: string,
  name: string,
  notices = new Notices(),
  recovery = new Recovery(),
  readIncluded?: IncludeReader,
): JobFile {
  const nesting = new Nesting(new IncludedFiles(notices, readIncluded));
  const queues: QueueOfFile[] = [];
  const limits: LimitOfFile[] = [];
  const schedules: ScheduleOfFile[] = [];
  const notifications: NotificationOfFile[] = [];
  const workdays: WorkdaysOfFile[] = [];
  const jobs: JobSpec[] = [];
  const places: FilePlace[] = [];
  let malformedJobs = 0;
  let key: Pick<JobFile, (typeof IDEMPOTENCY_KEYS)[0] | 'idempotencyKeyLifetimeMs' | 'placeOfKey'> | undefined;
  refuseTooMany(jobsInJson(text), name);
  notices.readComments(name, text);
  for (const document of readAt(name, () => readYaml(text, name, ['binary']))) {
    const value = contentOf(document.value);
    if (value === null) continue;
    const place = new FilePlace(name, document, notices);
    const isWhole = isFields(value) && hasSections(value);
    const listed = isWhole ? listedJobs(value['jobs'] ?? [], place.at('jobs', '')) : bareJobs(value, place);
    const areSteps = isWorkflow(listed);
    if (isWhole) checkTopLevel(value, place, listed);
    const environment = isWhole ? parseEnvironment(value, place) : {};
    if (isWhole && IDEMPOTENCY_KEYS.some((field) => value[field] !== undefined)) {
      if (key !== undefined)
        throw malformed(place.at(IDEMPOTENCY_KEYS[0], ''), 'has a second idempotencyKey: one is for all of its jobs');
      key = keyOf(value, place);
    }
    if (isWhole && value['queues'] !== undefined)
      queues.push(...recovery.section(value['queues'], place.at('queues'), parseQueues));
    if (isWhole && value['limits'] !== undefined)
      limits.push(...recovery.section(value['limits'], place.at('limits'), parseLimits));
    if (isWhole && value['notifications'] !== undefined)
      notifications.push(...recovery.section(value['notifications'], place.at('notifications'), parseNotifications));
    if (isWhole && value['workdays'] !== undefined)
      workdays.push(...recovery.section(value['workdays'], place.at('workdays'), parseWorkdays));
    if (isWhole && value['schedules'] !== undefined)
      schedules.push(
        ...recovery.section(value['schedules'], place.at('schedules'), (entries, at) =>
          parseSchedules(entries, at, (job, placeOfJob, role) => parseJob(job, placeOfJob, role, nesting)),
        ),
      );
    if (areSteps) {
      recovery.entry(() => {
        const workflow = { ...environment, ...parseWorkflow(listed, place, parseJob, nesting) };
        jobs.push(withPlainConditions({ ...parseOptions(isWhole ? value : {}, place, nesting), workflow }));
        places.push(place);
      });
      continue;
    }
    refuseTooMany(jobs.length + listed.length, name);
    const params = isWhole && 'params' in value ? parseParameters(value['params'], place.at('params')) : [];
    const described = isWhole ? parseDescription(value, place) : {};
    for (const { fields: job, place: at } of listed) {
      if (isShownSchedule(job)) {
        recovery.entry(() => schedules.push(parseShownSchedule(job, at)));
        continue;
      }
      const placeOfJob = at.called(`job ${jobs.length + malformedJobs + 1}`);
      const isParsed = recovery.entry(() => {
        const spec = withParameters(
          inEnvironment({ ...described, ...parseJob(job, placeOfJob, 'submitted', nesting) }, environment),
          params,
        );
        jobs.push(withPlainConditions(withPlainValues(spec)));
      });
      if (isParsed) places.push(placeOfJob);
      else malformedJobs += 1;
    }
  }
  const isEmpty = [jobs, queues, limits, schedules, notifications, workdays].every(({ length }) => length === 0);
  if (isEmpty && !recovery.hasSkipped) throw malformed(name, 'holds no job, no schedule and no queue');
  return {
    queues,
    limits,
    schedules,
    notifications,
    workdays,
    jobs,
    places,
    notices: notices.lines(),
    idempotencyKey: undefined,
    idempotencyKeyLifetimeMs: undefined,
    ...key,
  };
}

/** Beside a task, `limits` is a mistaken attempt at the limits of a command, which is reported as a job's unknown key. */
function hasSections(document: Fields): boolean {
  const isJob = TASK_KEYS.some((key) => key in document);
  return WHOLE_KEYS.some((key) => key in document && !(isJob && key === 'limits'));
}

/** Checks the keys of a document that has sections. Some are allowed only beside jobs, or only beside steps. */
function checkTopLevel(document: Fields, place: FilePlace, jobs: readonly ListedJob[]): void {
  const hasJobs = jobs.length > 0;
  if (!hasJobs && 'files' in document)
    throw malformed(place.at('files', ''), 'has files, but no jobs: write files in each schedule that needs them');
  if (!hasJobs && 'params' in document)
    throw malformed(place.at('params', ''), 'has params but no jobs: a schedule declares its own, beside its job');
  const known = [
    ...WHOLE_KEYS,
    ...IDEMPOTENCY_KEYS,
    'description',
    ...(hasJobs ? [...ENVIRONMENT_KEYS, 'params'] : []),
    ...(isWorkflow(jobs) ? WORKFLOW_KEYS : []),
  ];
  refuseKeysOfJobs(document, known, place, 'file');
  refuseUnknown(document, known, place);
}

/** A file that is no workflow lends its description to the jobs that have none. Without jobs, it is only a comment. */
function parseDescription({ description }: Fields, place: FilePlace): Pick<JobOptions, 'description'> {
  return description === undefined ? {} : { description: scalar(description, place.at('description')) };
}

/** Lists the jobs of a YAML document that is just one job or a list of jobs, without a top-level key such as `jobs`. */
function bareJobs(value: unknown, place: FilePlace): readonly ListedJob[] {
  return Array.isArray(value) ? listedJobs(value, place) : [{ fields: value, place }];
}

function keyOf({ idempotencyKey, idempotencyKeyLifetime }: Fields, place: FilePlace) {
  if (idempotencyKey === undefined) throw malformed(place, 'has an idempotencyKeyLifetime without an idempotencyKey');
  return {
    placeOfKey: place,
    idempotencyKey: scalar(idempotencyKey, place.at('idempotencyKey')),
    idempotencyKeyLifetimeMs:
      idempotencyKeyLifetime === undefined
        ? undefined
        : duration(idempotencyKeyLifetime, place.at('idempotencyKeyLifetime')),
  };
}

function parseJob(given: unknown, place: FilePlace, role: JobRole, nesting: Nesting): JobSpec {
  if (!isFields(given)) throw malformed(place, 'is not a mapping with a key exec, script, http or handler');
  const job = withoutExtensions(given);
  refuseMisplaced(job, place, role);
  if ('script' in job) {
    refuseUnknownInJob(job, [...JOB_KEYS, ...PROCESS_KEYS], place, role);
    return { ...parseOptions(job, place, nesting), ...parseTask(job, place, nesting) };
  }
  if ('image' in job && !TASK_KEYS.some((key) => key in job)) {
    refuseUnknownInJob(job, [...JOB_KEYS, ...PROCESS_KEYS], place, role);
    return { ...parseOptions(job, place, nesting), exec: parseEntrypoint(job, place) };
  }
  refuseUnknownInJob(job, JOB_KEYS, place, role);
  const spec = withOwnFetch({ ...parseOptions(job, place, nesting), ...parseTask(job, place, nesting) }, job, place);
  return inOwnEnvironment(withOwnContainer(withOwnOutputs(spec, job, place), job, place), job, place);
}

function refuseUnknownInJob(job: Fields, known: readonly string[], place: FilePlace, role: JobRole): void {
  const unknown = Object.keys(job).find((key) => !known.includes(key));
  if (unknown === undefined) return;
  if ('exec' in job && PROCESS_KEYS.includes(unknown)) {
    const advice = `write it inside exec, as in exec: {command: PROGRAM, ${unknown}: …}, or write script: in place of exec:`;
    throw malformed(place.at(unknown, ''), `has the key ${unknown}: ${advice}`);
  }
  refuseUnknown(job, known, place, keysFor(role, known));
}

/**
 * Parses a job's options, which are all of its fields except the task (`exec`, `http` or `handler`). The field `name`
 * is stored as a label on the job, except for workflow steps.
 */
function parseOptions(job: Fields, place: FilePlace, nesting: Nesting): JobOptions {
  const { exec: _exec, http: _http, handler: _handler, wait: _wait, retry: _retry, ...options } = job;
  const own = {
    placementOptions,
    onFailure: (value: unknown, at: FilePlace) => parseJob(value, at, 'onFailure', nesting),
    params: parseParameters,
    poll: parsePoll,
    keep: parseKeep,
    ...DEMAND_READERS,
  };
  const read = { ...messageOf<JobOptions>('JobSpec', options, place, own), ...parseRetries(job, place) };
  if (job['name'] === undefined) return read;
  return { ...read, labels: { name: scalar(job['name'], place.at('name')), ...read.labels } };
}

function parseTask(job: Fields, place: FilePlace, nesting: Nesting): JobSpec {
  const { exec, http, handler } = job;
  if (job['wait'] !== undefined) {
    needsOne(job, ['exec', 'script', 'http', 'handler', 'jobs', 'wait'], place);
    return { wait: parseWait(job['wait'], place.at('wait')) };
  }
  if (job['jobs'] !== undefined) {
    needsOne(job, ['exec', 'script', 'http', 'handler', 'jobs'], place);
    return { workflow: parseWorkflow(listedJobs(job['jobs'], place.at('jobs', '')), place, parseJob, nesting) };
  }
  needsOne(job, ['exec', 'script', 'http', 'handler'], place);
  if (handler !== undefined) return { handler: parseHandler(job, place) };
  const ofHandler = ['payloadFile', 'payloadRef', 'secretPayload'].find((key) => job[key] !== undefined);
  if (ofHandler !== undefined) throw malformed(place.at(ofHandler), 'belongs to a handler');
  if (job['script'] !== undefined) return { exec: parseScript(job, place) };
  return http === undefined ? { exec: parseExec(exec, place) } : { http: parseHttp(http, place) };
}

function refuseTooMany(count: number, name: string): void {
  if (count > SUBMIT_MAX_JOBS)
    throw malformed(name, `has ${count} jobs; at most ${SUBMIT_MAX_JOBS} are submitted together: make several files`);
}

/**
 * Counts the jobs in a JSON job file, or returns 0 if the text isn't JSON. The count lets the CLI reject a file with
 * too many jobs quickly. The YAML parser would take seconds to read such a file.
 */
function jobsInJson(text: string): number {
  try {
    const value: unknown = JSON.parse(text);
    const jobs = isFields(value) ? value['jobs'] : value;
    return Array.isArray(jobs) ? jobs.length : 0;
  } catch {
    return 0;
  }
}
