import type {
  JobSpec,
  Limit,
  LimitSettings,
  Parameter,
  Queue,
  QueueSettings,
  RateLimit,
  Schedule,
  ScheduleSpec,
  StepSpec,
  WorkdaySet,
} from '@synod/client';
import { formatDuration } from '@synod/config/duration';
import { messageShape, StepOrder, type FieldShape } from '@synod/wire/browser';
import { definitionOf } from '../notices/schedule-errors.js';
import { plainName } from '../plain-name.js';
import type { InSet } from '../read/applied-set.js';
import type { Fields } from '../read/fields.js';
import { taskFields } from './exported-tasks.js';
import { literalKeysOfSchedule } from './literal-keys.js';
import { yamlText } from './yaml-text.js';

interface ExportedSchedule extends Pick<Schedule, 'scheduleId' | 'paused' | 'set'> {
  readonly spec: ScheduleSpec;
}

/**
 * Serializes queues, schedules, sets of working days and named limits as a job file that `parseJobFile` reads back
 * unchanged. Queues without settings are omitted. Returns undefined if the format is JSON and a job contains binary data.
 */
export function exportedFile(
  queues: readonly (Pick<Queue, 'queue' | 'settings' | 'paused'> & InSet)[],
  schedules: readonly ExportedSchedule[],
  format: 'yaml' | 'json' = 'yaml',
  workdays: readonly WorkdaySet[] = [],
  limits: readonly (Pick<Limit, 'name' | 'settings' | 'paused'> & InSet)[] = [],
): string | undefined {
  const ofQueues = queues
    .map(
      (queue) => [queue.queue, { ...setField(queue), ...pauseField(queue), ...queueFields(queue.settings) }] as const,
    )
    .filter(([, fields]) => Object.keys(fields).length > 0);
  const ofLimits = limits.map(
    (limit) => [limit.name, { ...setField(limit), ...pauseField(limit), ...limitFields(limit.settings) }] as const,
  );
  const ofWorkdays = workdays.map(
    ({ name, spec, set }) => [name, { ...setField({ set }), ...fieldsOf('WorkdaysSpec', spec) }] as const,
  );
  const document = {
    queues: Object.fromEntries(ofQueues),
    ...(ofLimits.length === 0 ? {} : { limits: Object.fromEntries(ofLimits) }),
    ...(ofWorkdays.length === 0 ? {} : { workdays: Object.fromEntries(ofWorkdays) }),
    schedules: Object.fromEntries(
      schedules.map((schedule) => [
        schedule.scheduleId,
        { ...scheduleFields(schedule), ...literalKeysOfSchedule(definitionOf(schedule.spec)) },
      ]),
    ),
  };
  if (format === 'json') return hasBytes(document) ? undefined : `${JSON.stringify(document, null, 2)}\n`;
  return yamlText(document, ['binary']);
}

function hasBytes(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return value instanceof Uint8Array || Object.values(value).some(hasBytes);
}

function setField({ set }: InSet): Fields {
  return set === undefined ? {} : { set };
}

export function pauseField({ paused }: Pick<Queue, 'paused'>): Fields {
  return paused ? { paused } : {};
}

export function queueFields(settings: QueueSettings): Fields {
  return fieldsOf('QueueSettings', settings, {
    rate: writeRate,
    ratePerKey: writeRate,
    defaultRate: writeRate,
    placementOptions: (options) => fieldsOf('PlacementOptions', options as object),
  });
}

export function limitFields(settings: LimitSettings): Fields {
  return fieldsOf('LimitSettings', settings, { rate: writeRate, ratePerKey: writeRate });
}

function writeRate(rate: unknown): string {
  return formatRate(rate as RateLimit);
}

/** Formats a rate limit as `parseRate` reads it. */
export function formatRate({ tokens, perMs, burst, fixedWindow }: RateLimit): string {
  const rate = `${tokens}/${formatDuration(perMs)}`;
  if (fixedWindow) return `${rate}/window`;
  return burst && burst !== tokens ? `${rate}/${burst}` : rate;
}

export function scheduleFields({ spec, ...schedule }: Omit<ExportedSchedule, 'scheduleId'>): Fields {
  const { description, timing, job, overlap, catchUp, ...rules } = spec;
  return {
    ...(description && { description }),
    ...setField(schedule),
    ...timingFields(timing),
    ...(overlap === ('onRequest' in timing ? 'allowAll' : 'skip') ? {} : { overlap }),
    ...(catchUp === 'latest' ? {} : { catchUp }),
    ...fieldsOf('ScheduleSpec', rules, {
      params: (params) => parameterFields(params as readonly Parameter[]),
      webhook: (webhook) => fieldsOf('WebhookSpec', webhook as object),
    }),
    ...pauseField(schedule),
    job: jobFields(job),
  };
}

function timingFields(timing: ScheduleSpec['timing']): Fields {
  if ('onRequest' in timing) return {};
  if ('cron' in timing) {
    const { cron, timeZone, dst } = timing;
    return { cron, timeZone, ...(dst === 'cron' ? {} : { dst }) };
  }
  const { everyMs, offsetMs = 0 } = timing;
  return { every: formatDuration(everyMs), ...(offsetMs === 0 ? {} : { offset: formatDuration(offsetMs) }) };
}

export function jobFields(job: JobSpec): Fields {
  const { exec: _exec, http: _http, handler: _handler, wait: _wait, workflow, queue, ...options } = job;
  const own = {
    placementOptions: (value: unknown) => fieldsOf('PlacementOptions', value as object),
    retry: (value: unknown) => fieldsOf('RetryPolicy', value as object),
    keep: (value: unknown) =>
      fieldsOf('KeepPolicy', value as object, { succeeded: keepRule, failed: keepRule, cancelled: keepRule }),
    poll: (value: unknown) => fieldsOf('PollPolicy', value as object),
    onFailure: (value: unknown) => jobFields(value as JobSpec),
  };
  // A workflow that names no queue gets the queue of its first step.
  const impliedQueue = workflow?.steps[0]?.job.queue ?? 'default';
  const where = queue === undefined || (queue === 'default' && impliedQueue === 'default') ? {} : { queue };
  return {
    ...(workflow === undefined ? taskFields(job) : { jobs: stepList(workflow.steps) }),
    ...fieldsOf('JobSpec', { ...where, ...options }, own),
  };
}

/** The cluster doesn't store empty `needs`, with which a job file says that a step with `always` runs first. */
function stepList(steps: readonly StepSpec[]): Fields[] {
  const order = new StepOrder(steps);
  return steps.map((step) => ({ ...stepFields(step), ...(order.stepsOvertakenBy(step).length > 0 && { needs: [] }) }));
}

/**
 * Serializes a workflow step. Its queue is written even if it is `default`, because the step would otherwise inherit
 * the workflow's queue.
 */
export function stepFields({ job, items, ...step }: StepSpec): Fields {
  const { params: _params, paramValues: _values, ...options } = job;
  return {
    ...step,
    ...(items && { forEach: items }),
    ...nestingFields(job),
    ...jobFields(options),
    ...(job.queue && { queue: job.queue }),
  };
}

/** Returns the keys by which data goes into a step that is a workflow, and comes out of it. */
function nestingFields({ workflow, params = [], paramValues = {} }: JobSpec): Fields {
  const constants = Object.entries(paramValues).map(([name, value]) => [name, { value }] as const);
  const sources = { ...workflow?.paramPaths, ...Object.fromEntries(constants) };
  return {
    ...(params.length > 0 && { params: parameterFields(params) }),
    ...(Object.keys(sources).length > 0 && { with: sources }),
    ...(workflow?.result && { result: workflow.result }),
  };
}

type Writer = (value: unknown) => unknown;

/**
 * Converts an API message to job-file form: each field that is set is written under its job-file key. `own` supplies
 * custom writers for individual fields.
 */
export function fieldsOf(message: string, value: object, own: Readonly<Record<string, Writer>> = {}): Fields {
  const given = value as Fields;
  const present = messageShape(message).fields.filter((field) => isSet(field, given[field.name]));
  return Object.fromEntries(
    present.map((field) => [plainName(field.name), (own[field.name] ?? writerOf(field))(given[field.name])]),
  );
}

function isSet({ optional, type }: FieldShape, value: unknown): boolean {
  if (value === undefined || value === '') return false;
  // An empty policy makes its queue count the job, and an empty rule overrides the worker's.
  if (type === 'KeepPolicy' || type === 'KeepRule') return true;
  if (typeof value === 'object' && value !== null) return Object.keys(value).length > 0;
  return optional || value !== 0;
}

function writerOf({ name, type }: FieldShape): Writer {
  if (!name.endsWith('Ms')) return (value) => value;
  return type === 'int64' ? (value) => timeText(value as number) : (value) => formatDuration(value as number);
}

/** Formats a time as ISO 8601. Job files have no date syntax for years after 9999, so those stay Unix milliseconds. */
function timeText(timeMs: number): string {
  return timeMs < Date.UTC(10_000, 0) ? new Date(timeMs).toISOString() : String(timeMs);
}

/** Converts declarations to the mapping that `parseParameters` reads, without the default type. */
export function parameterFields(params: readonly Parameter[]): Fields {
  return Object.fromEntries(
    params.map(({ name, type = 'string', ...others }) => [name, type === 'string' ? others : { type, ...others }]),
  );
}

function keepRule(rule: unknown) {
  return fieldsOf('KeepRule', rule as object);
}
