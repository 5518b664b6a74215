import { readFileSync } from 'node:fs';
import type { Backoff, JobOptions, JobSpec, RetryPolicy } from '@synod/client';
import { decodeText, option, UsageError } from '@synod/config';
import { anyDelay, plainName, shellTask } from '@synod/job-file';
import {
  DELAY_MAX_MS,
  ignoresFailedLines,
  KEY_LIFETIME_MAX_MS,
  KILL_GRACE_MAX_MS,
  LOST_AFTER_MAX_MS,
  LOST_AFTER_MIN_MS,
  messageShape,
  PRIORITY_MAX,
  RETRY_ATTEMPTS_MAX,
  TIMEOUT_MAX_MS,
  ENUM_NAMES,
} from '@synod/wire';
import { Option, type Command } from 'commander';
import { CliError, EXIT } from '../errors/failure.js';
import { checked, keyValue } from '../flags/flags.js';
import { keyWithoutPlaceholder } from '../flags/key-flags.js';
import { timeFlag } from '../flags/time-flags.js';
import { addDemandFlags, demandOptions } from './array-and-resource-options.js';
import type { DemandFlags } from './array-and-resource-options.js';
import { addContainerFlags, type ContainerFlags } from './container-options.js';
import { addKeepFlag } from './keep-options.js';
import { addLimitFlags, type LimitFlags } from './limit-options.js';
import { addPollFlags, pollOptions, type PollFlags } from './poll-options.js';
import type { SecretFlags } from './secret-options.js';

/** The flags that tune a placement policy, as parsed by commander. */
export interface PlacementOptionFlags {
  readonly choices?: number;
  readonly loadFactor?: number;
  readonly spreadLabel?: string;
}

/**
 * The flags that `run` and `submit` share, as parsed by commander. Flags that {@link jobOptions} simply copies to the
 * job field of the same name aren't listed here.
 */
export interface JobFlags
  extends ContainerFlags, DemandFlags, LimitFlags, PlacementOptionFlags, PollFlags, SecretFlags {
  readonly env?: Record<string, string>;
  /** The text of the file that `--script` names. */
  readonly script?: string;
  readonly with?: readonly string[];
  readonly outputs?: readonly string[];
  readonly cwd?: string;
  readonly user?: string;
  readonly idempotencyKey?: string;
  readonly idempotencyKeyLifetime?: number;
  readonly retries?: number;
  readonly backoff?: Backoff;
  readonly retryInitial?: number;
  readonly retryMax?: number;
  readonly finalExit?: readonly number[];
}

const timeout = option.durationMs({ summary: '', minMs: 1, maxMs: TIMEOUT_MAX_MS });
export const lostAfter = option.durationMs({ summary: '', minMs: LOST_AFTER_MIN_MS, maxMs: LOST_AFTER_MAX_MS });
const count = option.integer({ summary: '', min: 1, max: 1_000, unit: 'count' });
const killGrace = option.durationMs({ summary: '', minMs: 0, maxMs: KILL_GRACE_MAX_MS });
const cleanUpTimeout = option.durationMs({ summary: '', minMs: 1, maxMs: DELAY_MAX_MS });
const keyLifetime = option.durationMs({ summary: '', minMs: 1, maxMs: KEY_LIFETIME_MAX_MS });

const GROUP = 'Job:';

/** Adds the flags of {@link JobFlags}. */
export function addJobFlags(command: Command): Command {
  const add = (
    flags: string,
    description: string,
    parse?: (text: string, previous: Record<string, string> | undefined) => unknown,
  ) => {
    const flag = new Option(flags, description).helpGroup(GROUP);
    if (parse !== undefined)
      flag.argParser<unknown>((text, previous) => parse(text, previous as Record<string, string> | undefined));
    command.addOption(flag);
  };
  add(
    '--script <file>',
    'send this local script and run it in place of a command; words after -- are its arguments',
    scriptText,
  );
  command.addOption(
    new Option('--with <path>', "send this local file or folder to the job's working directory; may be repeated")
      .argParser((path, paths: readonly string[] = []) => [...paths, path])
      .helpGroup(GROUP),
  );
  command.addOption(
    new Option(
      '--outputs <path>',
      'keep this file or folder that the command creates, for job download; may be repeated',
    )
      .argParser((path, paths: readonly string[] = []) => [...paths, path])
      .helpGroup(GROUP),
  );
  add('--queue <name>', 'queue to run the job in (default "default")');
  add('--label <key=value>', 'label of the job; may be repeated', keyValue('--label'));
  add('--worker-label <key=value>', 'run only on workers with this label; may be repeated', keyValue('--worker-label'));
  add('--env <key=value>', 'environment variable; may be repeated', keyValue('--env'));
  add('--cwd <dir>', 'working directory on the worker (default: a private directory for each attempt)');
  add(
    '--user <name>',
    "user to run the job as (default: the agent's --job-user; other users need an agent that runs as root)",
  );
  add('--timeout <duration>', 'maximum run time, such as 30s or 5m (default: no limit)', checked('--timeout', timeout));
  add(
    '--lost-after <duration>',
    'how long the worker may be unreachable before the job is rescheduled: 3s to 24h (default 10s)',
    checked('--lost-after', lostAfter),
  );
  add(
    '--kill-grace <duration>',
    'grace period between SIGTERM and SIGKILL when the job is stopped: up to 1h (default 5s)',
    checked('--kill-grace', killGrace),
  );
  add(
    '--clean-up-timeout <duration>',
    'how long a handler may run durable steps after its job is cancelled or times out (default: not at all)',
    checked('--clean-up-timeout', cleanUpTimeout),
  );
  command.addOption(
    new Option('--mode <mode>', "execution mode: what happens if the job's worker is lost (default oneLiveHolder)")
      .choices(Object.keys(ENUM_NAMES.ExecutionMode))
      .helpGroup(GROUP),
  );
  command.addOption(
    new Option('--placement <policy>', "how the worker is chosen (default: the queue's policy, otherwise leastLoaded)")
      .choices(Object.keys(ENUM_NAMES.PlacementPolicy))
      .helpGroup(GROUP),
  );
  add(
    '--placement-key <key>',
    'jobs with the same key run on the same worker, as long as it has room',
    keyWithoutPlaceholder('--placement-key'),
  );
  addCount(command, '--choices <count>', 'for powerOfChoices: number of workers to sample, 2 to 16 (default 2)');
  addCount(
    command,
    '--load-factor <percent>',
    'for boundedHash: maximum load of a worker, in percent of the mean, 101 to 1000 (default 125)',
  );
  add('--spread-label <name>', 'for spread: worker label to spread jobs over, such as zone');
  addTimingFlags(command);
  add(
    '--idempotency-key <key>',
    'submitting again with the same key returns the first job instead of creating another',
    keyWithoutPlaceholder('--idempotency-key'),
  );
  add(
    '--idempotency-key-lifetime <duration>',
    'how long the key is remembered: up to 7d (default 24h)',
    checked('--idempotency-key-lifetime', keyLifetime),
  );
  addKeepFlag(command);
  addPollFlags(command);
  addDemandFlags(command);
  addContainerFlags(command);
  return addLimitFlags(command);
}

/** Converts the idempotency flags to the options of a submit call. */
export function keyOptions(flags: {
  readonly idempotencyKey?: string | undefined;
  readonly idempotencyKeyLifetime?: number | undefined;
}): { readonly idempotencyKey?: string; readonly idempotencyKeyLifetimeMs?: number } {
  const { idempotencyKey, idempotencyKeyLifetime: idempotencyKeyLifetimeMs } = flags;
  if (idempotencyKey !== undefined) {
    return { idempotencyKey, ...(idempotencyKeyLifetimeMs === undefined ? {} : { idempotencyKeyLifetimeMs }) };
  }
  if (idempotencyKeyLifetimeMs === undefined) return {};
  const option = '--idempotency-key-lifetime';
  throw new UsageError({ code: 'invalidCombination', option }, `${option} needs --idempotency-key`);
}

function addCount(command: Command, flags: string, description: string): void {
  const name = flags.split(' ')[0] ?? flags;
  command.addOption(new Option(flags, description).argParser(checked(name, count)).helpGroup(GROUP));
}

export function placementOptions({
  choices,
  loadFactor,
  spreadLabel,
}: PlacementOptionFlags): Pick<JobOptions, 'placementOptions'> {
  if (choices === undefined && loadFactor === undefined && spreadLabel === undefined) return {};
  return {
    placementOptions: {
      ...(choices === undefined ? {} : { choices }),
      ...(loadFactor === undefined ? {} : { loadFactorPercent: loadFactor }),
      ...(spreadLabel === undefined ? {} : { spreadLabel }),
    },
  };
}

const priority = option.integer({ summary: '', min: -PRIORITY_MAX, max: PRIORITY_MAX, unit: 'higher is sooner' });
const retries = option.integer({ summary: '', min: 0, max: RETRY_ATTEMPTS_MAX - 1, unit: 'further attempts' });

/** Adds the flags for priority, start time, expiry and retries. */
function addTimingFlags(command: Command): void {
  const add = (flags: string, description: string, parse: (text: string) => unknown) => {
    command.addOption(new Option(flags, description).helpGroup('Timing and retries:').argParser(parse));
  };
  add('--priority <number>', 'priority; higher starts first (default 0)', checked('--priority', priority));
  add('--delay <duration>', 'delay before the job may start, such as 10m', checked('--delay', anyDelay));
  add('--run-at <time>', 'earliest start time, such as 2026-12-24T18:00:00Z', timeFlag('--run-at'));
  add('--expires-at <time>', 'expire the job if it has not started by this time', timeFlag('--expires-at'));
  add(
    '--start-within <duration>',
    'expire the job if it has not started within this duration, counted from now or from the end of its delay',
    checked('--start-within', anyDelay),
  );
  add('--retries <count>', 'number of retries after a failure (default 0)', checked('--retries', retries));
  command.addOption(
    new Option('--backoff <kind>', 'how the delay between retries grows (default exponential)')
      .choices(Object.keys(ENUM_NAMES.Backoff))
      .helpGroup('Timing and retries:'),
  );
  add('--retry-initial <duration>', 'delay before the first retry (default 1s)', checked('--retry-initial', anyDelay));
  add('--retry-max <duration>', 'maximum delay between retries (default 1h)', checked('--retry-max', anyDelay));
  add('--final-exit <codes>', 'exit statuses that are never retried, such as 2,64', exitCodes);
  add(
    '--limit-key <key>',
    "key, such as a customer, for the queue's --max-running-per-key, --rate-per-key and --fair",
    keyWithoutPlaceholder('--limit-key'),
  );
  add(
    '--on-failure <line>',
    'shell command to run, or URL to request, when the job has failed with no retries left',
    onFailure,
  );
}

/**
 * Converts the value of `--on-failure` to the job that runs when the main job fails. A URL becomes a job that sends an
 * HTTP request. Any other text becomes a shell command.
 */
function onFailure(text: string): JobSpec {
  if (/^https?:\/\//i.test(text)) return { http: { url: text } };
  const exec = shellTask(text);
  if (ignoresFailedLines(exec)) {
    const message =
      '--on-failure has several lines, and goes on after a line fails: begin with set -e to stop there, or with set +e to go on';
    throw new UsageError({ code: 'invalidValue', option: '--on-failure' }, message);
  }
  if (text.trim() !== '') return { exec };
  throw new UsageError(
    { code: 'invalidValue', option: '--on-failure' },
    '--on-failure must be a line for the shell, such as "./tell.sh", or a URL',
  );
}

function scriptText(path: string): string {
  const text = decodeText(readFlagFile('--script', path), path);
  if (text.trim() === '')
    throw new UsageError({ code: 'invalidValue', option: '--script' }, `--script: ${path} is empty`);
  return text;
}

function exitCodes(text: string): readonly number[] {
  const codes = text.split(',').map((code) => (code.trim() === '' ? Number.NaN : Number(code)));
  if (codes.every((code) => Number.isInteger(code))) return codes;
  throw new UsageError(
    { code: 'invalidValue', option: '--final-exit' },
    `--final-exit must be exit statuses such as 2,64, not ${JSON.stringify(text.slice(0, 80))}`,
  );
}

/** Converts the retry flags to the fields of a retry policy. `--retries 0` sets no field. */
export function retryFields(flags: JobFlags): Partial<RetryPolicy> {
  const { retries: further = 0, backoff, retryInitial, retryMax, finalExit } = flags;
  return {
    ...(further === 0 ? {} : { maxAttempts: further + 1 }),
    ...(backoff === undefined ? {} : { backoff }),
    ...(retryInitial === undefined ? {} : { initialMs: retryInitial }),
    ...(retryMax === undefined ? {} : { maxMs: retryMax }),
    ...(finalExit === undefined ? {} : { notRetriedExitCodes: finalExit }),
  };
}

/**
 * Validates a retry policy, and returns it. Returns undefined for an empty policy. Throws UsageError if the policy sets
 * other fields but lacks `maxAttempts`.
 */
export function retryPolicy(retry: Partial<RetryPolicy>): RetryPolicy | undefined {
  const { maxAttempts } = retry;
  if (maxAttempts !== undefined) return { ...retry, maxAttempts };
  if (Object.keys(retry).length === 0) return undefined;
  throw new UsageError(
    { code: 'invalidCombination', option: '--retries' },
    '--backoff, --retry-initial, --retry-max and --final-exit say how to retry: give --retries, too',
  );
}

/** Pairs each job field with the name of its flag: `timeout` for `startToCloseTimeoutMs`, `label` for `labels`. */
const FLAG_OF = messageShape('JobSpec')
  .fields.filter(({ kind, name }) => kind !== 'message' || name === 'onFailure' || name === 'keep')
  // `--description` describes a schedule, and not its job.
  .filter(({ name }) => name !== 'description')
  .map(({ name, isMap }) => [name, isMap ? plainName(name).replace(/s$/, '') : plainName(name)] as const);

/** Converts the flags to job options, which are everything in a job except its task. */
export function jobOptions(flags: JobFlags): JobOptions {
  const retry = retryPolicy(retryFields(flags));
  return { ...plainOptions(flags), ...(retry === undefined ? {} : { retry }) };
}

/** Like {@link jobOptions}, but without the retry policy. */
export function plainOptions(flags: JobFlags): JobOptions {
  const given = flags as Readonly<Record<string, unknown>>;
  const entries = FLAG_OF.filter(([, flag]) => given[flag] !== undefined).map(([field, flag]) => [field, given[flag]]);
  return {
    ...(Object.fromEntries(entries) as JobOptions),
    ...placementOptions(flags),
    ...pollOptions(flags),
    ...demandOptions(flags),
  };
}

/** Reads the file that a flag names. @throws CliError `fileUnreadable` */
export function readFlagFile(flag: string, path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    const why = (error as NodeJS.ErrnoException).code ?? String(error);
    throw new CliError('fileUnreadable', `${flag}: ${path} can't be read (${why})`, EXIT.usage);
  }
}
