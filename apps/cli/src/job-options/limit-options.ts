import type { ExecLimits, LimitsPolicy, Ulimit } from '@synod/client';
import { option } from '@synod/config';
import { parseCpus, parseSize, parseUlimit, parseUmask, percentOf } from '@synod/job-file';
import { ENUM_NAMES, PIDS_MAX } from '@synod/wire';
import { Option, type Command } from 'commander';
import { checked, flagParser } from '../flags/flags.js';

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
