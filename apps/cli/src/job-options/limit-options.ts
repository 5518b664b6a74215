import type { ExecLimits, LimitsPolicy, Ulimit } from '@synod/client';
import { decodeSize, option } from '@synod/config';
import { PIDS_MAX, UMASK_MAX, ENUM_NAMES } from '@synod/wire';
import { Option, type Command } from 'commander';
import { checked, flagParser, InvalidValue } from '../flags/flags.js';

/** The flags that limit a job's process, as parsed by commander. */
export interface LimitFlags {
  readonly umask?: number;
  readonly ulimit?: readonly Ulimit[];
  readonly memory?: number;
  readonly cpus?: number;
  readonly pids?: number;
  readonly limitsPolicy?: LimitsPolicy;
}

const GROUP = 'Process limits:';
const pids = option.integer({ summary: '', min: 1, max: PIDS_MAX, unit: 'processes' });

/** Adds the flags of {@link LimitFlags}. */
export function addLimitFlags(command: Command): Command {
  const add = (flags: string, description: string, parse: (text: string, previous: unknown) => unknown) =>
    command.addOption(new Option(flags, description).argParser(parse).helpGroup(GROUP));
  add('--umask <octal>', 'file mode bits to clear, such as 027', flagParser('--umask', parseUmask));
  add(
    '--ulimit <name=soft[:hard]>',
    "POSIX resource limit in the kernel's unit, such as nofile=1024 or core=0:unlimited; may be repeated",
    (text, previous) => [
      ...((previous as readonly Ulimit[] | undefined) ?? []),
      flagParser('--ulimit', parseUlimit)(text),
    ],
  );
  add('--memory <size>', 'memory limit, such as 512m or 2g (needs cgroups)', flagParser('--memory', parseSize));
  add('--cpus <number>', 'CPU limit, such as 0.5 or 2 (needs cgroups)', flagParser('--cpus', parseCpus));
  add('--pids <number>', 'limit on processes and threads (needs cgroups)', checked('--pids', pids));
  return command.addOption(
    new Option(
      '--limits-policy <policy>',
      'on a host without cgroups: require fails the attempt (default), prefer runs it without the limits',
    )
      .choices(Object.keys(ENUM_NAMES.LimitsPolicy))
      .helpGroup(GROUP),
  );
}

/** Converts the limit flags to exec limits. Returns undefined if none is given. */
export function limitsOf(flags: LimitFlags): ExecLimits | undefined {
  const { umask, ulimit, memory, cpus, pids: pidsMax, limitsPolicy } = flags;
  const limits: ExecLimits = {
    ...(umask === undefined ? {} : { umask }),
    ...(ulimit === undefined ? {} : { ulimits: ulimit }),
    ...(memory === undefined ? {} : { memoryMaxBytes: memory }),
    ...(cpus === undefined ? {} : { cpuMaxPercent: percentOf(cpus) }),
    ...(pidsMax === undefined ? {} : { pidsMax }),
    ...(limitsPolicy === undefined ? {} : { policy: limitsPolicy }),
  };
  return Object.keys(limits).length === 0 ? undefined : limits;
}

/** Parses an octal umask. @throws InvalidValue */
export function parseUmask(text: string): number {
  if (!/^[0-7]{1,4}$/.test(text) || parseInt(text, 8) > UMASK_MAX) throw new InvalidValue('octal, from 0 to 777');
  return parseInt(text, 8);
}

export const ULIMITS = ['as', 'core', 'cpu', 'fsize', 'nofile', 'nproc', 'stack'];

/** Parses `name=soft[:hard]`. @throws InvalidValue */
export function parseUlimit(text: string): Ulimit {
  const match = /^([a-z]+)=(\d+|-1|unlimited)(?::(\d+|-1|unlimited))?$/.exec(text);
  const [, name = '', soft = '', hard = soft] = match ?? [];
  if (match === null || !ULIMITS.includes(name))
    throw new InvalidValue(
      `NAME=SOFT or NAME=SOFT:HARD, where the name is one of ${ULIMITS.join(', ')} and a limit is a number or unlimited`,
    );
  return { name, soft: limitNumber(soft), hard: limitNumber(hard) };
}

function limitNumber(text: string): number {
  const value = text === 'unlimited' ? -1 : Number(text);
  if (!Number.isSafeInteger(value)) throw new InvalidValue('a limit below 2^53, or unlimited');
  return value;
}

/** Parses a size such as `1048576`, `512Mi` or `2GiB` into bytes. @throws InvalidValue */
export function parseSize(text: string): number {
  const bytes = decodeSize(text);
  if (typeof bytes !== 'number' || bytes < 1) throw new InvalidValue('a size, such as 512Mi or 2g');
  return bytes;
}

/** Parses a number of CPUs, which may be fractional. @throws InvalidValue */
export function parseCpus(text: string): number {
  const cpus = /^\d+(?:\.\d+)?$/.test(text) ? Number(text) : NaN;
  if (!(cpus >= 0.01 && cpus <= 10_000))
    throw new InvalidValue('a number of processors from 0.01 on, such as 0.5 or 2');
  return cpus;
}

export function percentOf(cpus: number): number {
  return Math.round(cpus * 100);
}
