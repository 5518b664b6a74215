import type { ExecLimits } from '@synod/jobs';
import type { BindMount, ContainerOrder, EngineKind } from '../protocol/container-order.js';
import { LEASE_TARGET } from './container-record.js';

const CPU_PERIOD_US = 100_000;
const MIN_CPU_QUOTA_US = 1_000;

/** Everything about a container that is decided when it is created. All paths have been checked. */
export interface ContainerDefinition {
  readonly name: string;
  readonly imageId: string;
  /** The program and its arguments. They replace the image's `ENTRYPOINT` and `CMD`. */
  readonly command: readonly string[];
  readonly workDirectory: string;
  /** `uid:gid`. If undefined, the image's user applies. */
  readonly user: string | undefined;
  /** The directories of the attempt itself. */
  readonly ownMounts: readonly BindMount[];
  readonly jobMounts: readonly BindMount[];
  /** The names of the variables that the client copies from its own environment. The others come from its stdin. */
  readonly carriedNames: readonly string[];
  readonly hasStdin: boolean;
  readonly limits: ExecLimits | undefined;
}

/**
 * Returns the arguments of `podman create` or `docker create`. Each flag is joined to its value, and `--` precedes the
 * image and the command, so that nothing that a job chose can become a flag.
 */
export function createArguments(
  order: Pick<ContainerOrder, 'engine' | 'labels' | 'network' | 'gpus'>,
  container: ContainerDefinition,
): string[] {
  const { kind } = order.engine;
  return [
    `--name=${container.name}`,
    ...Object.entries(order.labels).map(([name, value]) => `--label=${name}=${value}`),
    '--pull=never',
    // The kernel drops SIGTERM for a first process that has no handler, so the command must not be the first process.
    '--init',
    // An engine that shuts down stops its containers. After a SIGTERM, a half-done command could exit with status 0.
    '--stop-signal=SIGKILL',
    '--stop-timeout=0',
    '--no-healthcheck',
    // The engine's own log would keep the output without masking its secrets.
    '--log-driver=none',
    // A device file in the attempt's directories would be a device of the host.
    '--cap-drop=MKNOD',
    // Without this, a setuid program in the job's image would undo the choice of the user.
    ...(container.user === undefined ? [] : [`--user=${container.user}`, '--security-opt=no-new-privileges']),
    ...(order.network === undefined ? [] : [`--network=${order.network}`]),
    ...container.ownMounts.map((mount) => ownMountFlag(mount, order.engine)),
    ...container.jobMounts.map(mountFlag),
    `--workdir=${container.workDirectory}`,
    '--env-file=/dev/stdin',
    ...container.carriedNames.map((name) => `--env=${name}`),
    ...(container.hasStdin ? ['--interactive'] : []),
    ...limitFlags(container.limits, order.engine.limits),
    ...gpuFlags(kind, order.gpus),
    '--entrypoint=',
    '--',
    container.imageId,
    ...container.command,
  ];
}

/** On a host with SELinux, the engine must label the attempt's files before the container may use them. */
function ownMountFlag(mount: BindMount, { kind, selinux }: ContainerOrder['engine']): string {
  if (kind === 'podman') return `${mountFlag(mount)},relabel=private`;
  // Docker labels only a `--volume`, but also creates its source if that is missing. A start must fail without the
  // lease directory, and the container never reads that directory, so it stays a `--mount`.
  if (selinux !== true || mount.target === LEASE_TARGET) return mountFlag(mount);
  return `--volume=${mount.source}:${mount.target}:${mount.readOnly ? 'ro' : 'rw'},Z`;
}

function mountFlag({ source, target, readOnly }: BindMount): string {
  return `--mount=type=bind,source=${source},target=${target}${readOnly ? ',readonly' : ''}`;
}

function limitFlags(limits: ExecLimits | undefined, supported: readonly string[]): string[] {
  if (limits === undefined) return [];
  const { memoryMaxBytes, cpuMaxPercent, pidsMax, ulimits } = limits;
  // The container's shell sets the limit `as`, which the engines don't know.
  const flags = ulimits
    .filter(({ name }) => name !== 'as')
    .map(({ name, soft, hard }) => `--ulimit=${name}=${Math.max(soft, -1)}:${Math.max(hard, -1)}`);
  if (memoryMaxBytes > 0 && supported.includes('memory')) {
    // The second limit covers memory and swap together, so the job can't swap.
    flags.push(`--memory=${memoryMaxBytes}`, `--memory-swap=${memoryMaxBytes}`);
  }
  if (cpuMaxPercent > 0 && supported.includes('cpu')) {
    const quota = Math.max(MIN_CPU_QUOTA_US, Math.round((cpuMaxPercent * CPU_PERIOD_US) / 100));
    flags.push(`--cpu-period=${CPU_PERIOD_US}`, `--cpu-quota=${quota}`);
  }
  if (pidsMax > 0 && supported.includes('pids')) flags.push(`--pids-limit=${pidsMax}`);
  return flags;
}

function gpuFlags(kind: EngineKind, gpus: readonly string[]): string[] {
  if (kind === 'podman') return gpus.map((name) => `--device=nvidia.com/gpu=${name}`);
  // Docker reads the value as comma-separated settings, so a list of devices needs quotes.
  return gpus.length === 0 ? [] : [`--gpus="device=${gpus.join()}"`];
}
