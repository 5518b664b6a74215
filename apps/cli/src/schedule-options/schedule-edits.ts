import type { JobOptions, JobSpec, RetryPolicy, ScheduleSpec, WebhookSpec } from '@synod/client';
import { UsageError } from '@synod/config';
import { plainName } from '@synod/job-file';
import { execFields } from '../job-options/exec-options.js';
import { httpFields, methodFor, type HttpFlags } from '../job-options/http-options.js';
import { plainOptions, retryFields, retryPolicy, type JobFlags } from '../job-options/job-options.js';
import { handlerSecrets, secretFiles } from '../job-options/secret-options.js';
import type { CliSession } from '../session/session.js';
import { payloadOf, type PayloadFlags } from '../values/payload-flags.js';
import { isMapping, SECRET_NAMES } from './removed-settings.js';
import { rulesOf, timingFieldsOf, type RulesFlags, type TimingFlags } from './schedule-options.js';
import { editedWebhook, webhookFields, type WebhookFlags } from './webhook-options.js';

/** Flags that define a schedule. */
export interface DefinitionFlags extends JobFlags, HttpFlags, TimingFlags, RulesFlags, WebhookFlags, PayloadFlags {
  readonly handler?: string;
}

type Fields = Readonly<Record<string, unknown>>;

/** For each kind of task: its required field, and the way to give that field on the command line. */
const TASKS = {
  exec: ['command', 'a command behind --'],
  http: ['url', '--http'],
  handler: ['handler', '--handler'],
} as const;
type TaskKind = keyof typeof TASKS;
const KINDS = Object.keys(TASKS) as TaskKind[];

/** The changes that `schedule edit` applies to an existing schedule. */
export interface Edits {
  readonly flags: DefinitionFlags;
  readonly options: JobOptions;
  readonly retry: Partial<RetryPolicy>;
  readonly webhook: Partial<WebhookSpec>;
  readonly tasks: Readonly<Record<TaskKind, Fields>>;
}

export async function editsOf(session: CliSession, words: readonly string[], flags: DefinitionFlags): Promise<Edits> {
  const { handler } = flags;
  const payload = await payloadOf(session.io, flags);
  const tasks = {
    exec: await execFields(words, flags, undefined),
    http: await httpFields(session, flags),
    handler: {
      ...(handler === undefined ? {} : { handler }),
      // A new payload also replaces a stored one.
      ...(payload === undefined ? {} : { payload, payloadRef: undefined }),
      ...(flags.secretPayload ? { secretPayload: true } : {}),
    },
  };
  const webhook = await webhookFields(session.io, flags);
  return { flags, options: plainOptions(flags), retry: retryFields(flags), webhook, tasks };
}

/**
 * Returns the schedule with the edits applied and everything else unchanged.
 * @throws UsageError if a flag conflicts with a setting that isn't being edited
 */
export function edited({ timeZone, ...before }: ScheduleSpec, edits: Edits): ScheduleSpec {
  // The time zone of a schedule without a timing also suits a cron expression, but not an interval.
  const keptZone = timeZone === undefined || edits.flags.every !== undefined ? {} : { timeZone };
  const timingFields = timingFieldsOf({ ...keptZone, ...timingFlags(before.timing, edits.flags) });
  const rules = rulesOf(edits.flags);
  const { catchUpWindowMs: _, ...others } = before;
  const kept = (rules.catchUp ?? 'window') === 'window' ? before : others;
  return {
    ...kept,
    ...rules,
    ...editedWebhook(before.webhook, edits.webhook),
    ...timingFields,
    job: editedJob(before.job, edits),
  };
}

/**
 * Combines the schedule's existing cron expression or interval (`before`) with the flags that edit it. Switching from
 * cron to an interval, or back, discards the settings of the old kind, such as the cron time zone.
 */
function timingFlags(before: ScheduleSpec['timing'], { cron, every, timeZone, dst, offset }: TimingFlags): TimingFlags {
  const given = Object.fromEntries(
    Object.entries({ cron, every, timeZone, dst, offset }).filter(([, value]) => value !== undefined),
  );
  if ('cron' in before) return every === undefined ? { ...before, ...given } : given;
  // The schedule has no interval either if it runs on request, or if `--unset` has removed its timing.
  if (!('everyMs' in before)) return given;
  return cron === undefined ? { every: before.everyMs, offset: before.offsetMs ?? 0, ...given } : given;
}

function editedJob(before: JobSpec, { options, retry, tasks, flags }: Edits): JobSpec {
  const { exec, http, handler, workflow, retry: retryBefore, placementOptions, ...kept } = before;
  const policy = retryPolicy({ ...retryBefore, ...retry });
  // If the placement policy changes, drop the old `placementOptions`. The cluster refuses options that belong to
  // another policy.
  const isPlacementChanged = options.placement !== undefined && options.placement !== before.placement;
  return {
    ...(merged({ ...kept, ...(isPlacementChanged ? {} : filled({ placementOptions })) }, options) as JobOptions),
    ...filled({ retry: policy }),
    ...editedTask(filled({ exec, http, handler, workflow }), tasks, flags),
  } as JobSpec;
}

function editedTask(before: Fields, tasks: Edits['tasks'], flags: DefinitionFlags): Fields {
  const named = KINDS.filter((kind) => tasks[kind][TASKS[kind][0]] !== undefined);
  if (named.length > 1) throw conflict(`${named.map((kind) => TASKS[kind][1]).join(' and ')} exclude each other`);
  if (before['workflow'] !== undefined && named.length === 0) {
    if (KINDS.every((it) => Object.keys(tasks[it]).length === 0)) return before;
    throw conflict('this schedule runs a workflow: change its steps in its file, and submit that');
  }
  const kind = named[0] ?? KINDS.find((it) => before[it] !== undefined) ?? 'exec';
  const stray = KINDS.find((it) => it !== kind && Object.keys(tasks[it]).length > 0);
  if (stray !== undefined) {
    const what = plainName(Object.keys(tasks[stray])[0] ?? '');
    throw conflict(`${what} goes with ${TASKS[stray][1]}, which this schedule doesn't have: give that, too`);
  }
  const isSame = before[kind] !== undefined;
  const given = { ...tasks[kind], ...(kind === 'handler' ? handlerSecrets(flags) : secretFiles(flags)) };
  // A new command or script replaces the old script.
  const { script: _script, ...withoutScript } = (before[kind] ?? {}) as Fields;
  const task = isSame ? merged(named.length > 0 ? withoutScript : before[kind], given) : given;
  return { [kind]: kind === 'http' && !isSame ? { method: methodFor(tasks.http), ...(task as Fields) } : task };
}

/**
 * Merges the edited settings (`given`) into the existing ones. Objects are merged key by key, and other values are
 * replaced. There are two exceptions. The `onFailure` job is replaced as a whole. Lists of secret names are combined,
 * so that an edit never exposes a value that was secret.
 */
function merged(before: unknown, given: unknown): unknown {
  if (!isMapping(before) || !isMapping(given)) return given;
  const parts = Object.entries(given).map(([key, value]) => {
    const had = before[key];
    if (SECRET_NAMES.has(key) && Array.isArray(had)) return [key, [...new Set([had, value].flat())]] as const;
    return [key, key === 'onFailure' ? value : merged(had, value)] as const;
  });
  return { ...before, ...Object.fromEntries(parts) };
}

function filled(fields: Fields): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

function conflict(message: string): UsageError {
  return new UsageError({ code: 'invalidCombination' }, message);
}
