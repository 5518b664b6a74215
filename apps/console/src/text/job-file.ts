import { stringify } from 'yaml';
import type { JobSpec, Queue, Schedule } from '../api/types.js';
import { exactly } from './durations.js';
import { decoded } from './format.js';

// Converts API messages to the YAML job files that `synod submit` reads. Fields without special handling keep their
// names, so a newly added field is never dropped.

type Fields = Record<string, unknown>;

const NAMES: Readonly<Record<string, string>> = {
  startToCloseTimeoutMs: 'timeout',
  scheduleToStartTimeoutMs: 'startWithin',
  expression: 'cron',
  startAtMs: 'from',
  endAtMs: 'until',
  catchUpWindowMs: 'window',
  loadFactorPercent: 'loadFactor',
};
/**
 * The fields that are written to the job file even when they are 0, because omitting them would mean something else.
 */
const ZERO_COUNTS = ['killGraceMs', 'initialMs', 'jitterPercent', 'maxPriority'];
/** The start of the year 10000. Job files can't express later times as dates, so those are written as numbers. */
const LAST_TIME_MS = Date.UTC(10_000, 0);

export function scheduleFile({ scheduleId, spec, paused }: Schedule): string {
  const { timing, job, params, ...rules } = spec ?? {};
  const fields = fieldsOf({
    ...timing?.cron,
    ...timing?.interval,
    ...rules,
    params: parameterFields(params),
    paused,
    job: job && jobFields(job),
  });
  return yamlOf({ schedules: { [scheduleId]: fields } });
}

export function queueFile({ queue, settings, paused }: Queue): string {
  const { rate, ratePerKey, placementOptions } = settings ?? {};
  const fields = fieldsOf({
    ...settings,
    rate: rateText(rate),
    ratePerKey: rateText(ratePerKey),
    placementOptions: fieldsOf(placementOptions),
    paused,
  });
  return yamlOf({ queues: { [queue]: fields } });
}

function rateText(rate: NonNullable<Queue['settings']>['rate']): string | undefined {
  return rate && `${rate.tokens}/${exactly(rate.perMs)}${rate.burst === 0 ? '' : `/${rate.burst}`}`;
}

export function jobFile(spec: JobSpec): string {
  return yamlOf({ jobs: [jobFields(spec)] });
}

function yamlOf(document: Fields): string {
  return stringify(document, { customTags: ['binary'], lineWidth: 0, aliasDuplicateObjects: false });
}

function jobFields({
  exec,
  http,
  handler,
  workflow,
  wait,
  array,
  retry,
  placementOptions,
  onFailure,
  params,
  paramValues,
  ...others
}: JobSpec): Fields {
  return {
    ...(exec?.script ? { script: exec.script, ...execFields(exec) } : fieldsOf({ exec: exec && execFields(exec) })),
    ...fieldsOf({ http: http && httpFields(http) }),
    ...fieldsOf(handler && { ...handler, payload: decoded(handler.payload) }),
    ...fieldsOf({ ...others, array: fieldsOf(array), placementOptions: fieldsOf(placementOptions) }),
    ...fieldsOf({ params: parameterFields(params, paramValues) }),
    ...(wait && { wait: fieldsOf(wait) }),
    ...(workflow && { jobs: workflow.steps.map(stepFields) }),
    ...(retry && { retry: fieldsOf(retry) }),
    ...(onFailure && { onFailure: jobFields(onFailure) }),
  };
}

/** Converts declarations to a mapping by name. A job's values become the defaults, so the file runs with them again. */
function parameterFields(params: JobSpec['params'] = [], values: JobSpec['paramValues'] = {}): Fields {
  return Object.fromEntries(
    params.map(({ name, default: declared, ...others }) => {
      const fallback = Object.hasOwn(values, name) ? values[name] : declared;
      return [name, { ...fieldsOf(others), ...(fallback === undefined ? {} : { default: fallback }) }];
    }),
  );
}

function stepFields({ job, items, forEach, ...step }: NonNullable<JobSpec['workflow']>['steps'][number]): Fields {
  return { ...fieldsOf({ ...step, forEach: forEach || items }), ...(job && jobFields(job)) };
}

function execFields({ limits, stdin, fetch, ...others }: NonNullable<JobSpec['exec']>): Fields {
  const bound = (value: string) => (value === '-1' ? 'unlimited' : value);
  return fieldsOf({
    ...others,
    stdin: decoded(stdin),
    fetch: fetch.map((file) => fieldsOf(file)),
    ...(limits && {
      umask: limits.umask?.toString(8).padStart(3, '0'),
      ulimits: Object.fromEntries(
        limits.ulimits.map(({ name, soft, hard }) => [name, `${bound(soft)}:${bound(hard)}`]),
      ),
      memory: Number(limits.memoryMaxBytes),
      cpus: limits.cpuMaxPercent / 100,
      pids: limits.pidsMax,
      limitsPolicy: limits.policy,
    }),
  });
}

function httpFields({ expectedStatuses, body, ...others }: NonNullable<JobSpec['http']>): Fields {
  const expectStatus = expectedStatuses.map(({ from, to }) => (to === 0 || to === from ? from : `${from}-${to}`));
  return fieldsOf({ ...others, body: decoded(body), expectStatus });
}

/** Drops a message's empty fields, and converts the rest to the names and units of job files. */
function fieldsOf(message: object = {}): Fields {
  const present = Object.entries(message as Fields).filter(([name, value]) => {
    if (typeof value === 'object' && value !== null) return Object.keys(value).length > 0;
    return ZERO_COUNTS.includes(name) || Boolean(name.endsWith('Ms') ? Number(value) : value);
  });
  return Object.fromEntries(
    present.map(([name, value]) => [NAMES[name] ?? name.replace(/Ms$/, ''), valueOf(name, value)]),
  );
}

function valueOf(name: string, value: unknown): unknown {
  if (name.endsWith('AtMs')) return Number(value) < LAST_TIME_MS ? new Date(Number(value)).toISOString() : value;
  return name.endsWith('Ms') ? exactly(Number(value)) : value;
}
