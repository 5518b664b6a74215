import { parseArgs } from 'node:util';

/**
 * The command-line arguments of the guard, the helper process that runs jobs for a worker agent. Only the agent passes
 * these arguments; users set the agent's options instead.
 */
export interface GuardArguments {
  readonly data: string;
  /** How many bytes to keep of each output stream of an attempt. */
  readonly streamBytes: number;
  readonly orphanGraceMs: number;
  /**
   * The Linux cgroup under which each attempt gets a cgroup of its own: a directory path, or `auto` to detect one. If
   * undefined, cgroups aren't used.
   */
  readonly cgroup?: string | undefined;
  /** The share of the memory limit above which a command is killed. If undefined, memory isn't monitored. */
  readonly maxMemoryPercent?: number | undefined;
}

export const DEFAULT_STREAM_BYTES = 64 * 1024 * 1024;
export const DEFAULT_ORPHAN_GRACE_MS = 2_000;

export function guardArguments(given: GuardArguments): string[] {
  return [
    `--data=${given.data}`,
    `--stream-bytes=${given.streamBytes}`,
    `--orphan-grace-ms=${given.orphanGraceMs}`,
    ...(given.cgroup === undefined ? [] : [`--cgroup=${given.cgroup}`]),
    ...(given.maxMemoryPercent === undefined ? [] : [`--max-memory-percent=${given.maxMemoryPercent}`]),
  ];
}

export function parseGuardArguments(argv: readonly string[]): GuardArguments {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      data: { type: 'string' },
      'stream-bytes': { type: 'string', default: String(DEFAULT_STREAM_BYTES) },
      cgroup: { type: 'string' },
      'max-memory-percent': { type: 'string' },
      'orphan-grace-ms': { type: 'string', default: String(DEFAULT_ORPHAN_GRACE_MS) },
    },
  });
  if (values.data === undefined)
    throw new TypeError('--data is missing: the guard is started by worker-agent, not by hand');
  return {
    data: values.data,
    streamBytes: Number(values['stream-bytes']),
    orphanGraceMs: Number(values['orphan-grace-ms']),
    cgroup: values.cgroup,
    maxMemoryPercent: values['max-memory-percent'] === undefined ? undefined : Number(values['max-memory-percent']),
  };
}
