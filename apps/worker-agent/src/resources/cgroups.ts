import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Logger, Timers } from '@synod/base';
import type { ExecLimits } from '@synod/jobs';
import { messageOf } from '../platform/platform.js';
import { GuardError } from '../guard/errors.js';

const POLL_MS = 20;
const CPU_PERIOD_US = 100_000;
/**
 * The name of the control group in which systemd should start the agent (`DelegateSubgroup=`). The agent can't run
 * directly in its service's group: Linux forbids processes in a group that sets limits for its child groups.
 */
const AGENT_SUBGROUP = 'agent';
/** The name of the control group that receives background processes which are still running when their job ends. */
const DAEMONS = 'daemons';
const CONTROLLERS = ['memory', 'cpu', 'pids'] as const;

/** The control group of one attempt. It holds every process that the attempt started, including daemons. */
export interface Containment {
  /** The directory of the attempt's control group. */
  readonly path: string;
  /** Sends SIGKILL to all processes in the group. */
  kill(): void;
  /** Kills the remaining processes. Resolves when the group is empty and removed. */
  end(): Promise<void>;
  /**
   * Removes the attempt's control group without killing anything. Processes that are still running move to a group
   * without limits.
   */
  release(): void;
}

/** Manages the attempts' control groups (v2), below a group that is delegated to this agent. */
export class Cgroups {
  private constructor(
    private readonly root: string,
    private readonly modules: { readonly timers: Timers; readonly log: Logger },
  ) {}

  /**
   * Opens the control group under which jobs will run, and kills any jobs that an earlier run left in it. Throws
   * `cgroupUnusable`.
   *
   * `setting` is the group's directory, or `auto` for the group in which this agent runs. If the agent runs in a
   * subgroup named `agent`, `auto` selects the parent of that subgroup.
   */
  static open(setting: string, data: string, modules: { readonly timers: Timers; readonly log: Logger }): Cgroups {
    const base = setting === 'auto' ? ownCgroup() : setting;
    if (base === undefined || !existsSync(join(base, 'cgroup.procs'))) {
      throw new GuardError(
        { code: 'cgroupUnusable', path: base ?? '' },
        `${base ?? 'auto'} is not a control group (v2)`,
      );
    }
    const root = join(base, `synod-${createHash('sha1').update(data).digest('hex').slice(0, 12)}`);
    try {
      enableControllers(base, modules.log);
      mkdirSync(join(root, DAEMONS), { recursive: true });
      enableControllers(root, modules.log);
    } catch (error) {
      throw new GuardError(
        { code: 'cgroupUnusable', path: base },
        `the control group ${base} can't be used: ${messageOf(error)}; delegate one to the agent`,
      );
    }
    const cgroups = new Cgroups(root, modules);
    for (const name of readdirSync(root, { withFileTypes: true })) {
      if (!name.isDirectory() || name.name === DAEMONS) continue;
      modules.log.warn({ attempt: name.name }, 'a control group of an earlier guard is ended');
      void cgroups.containment(name.name).end();
    }
    return cgroups;
  }

  /** Creates a group for the attempt and applies its limits. `missing` names the limits that could not be set. */
  create(key: string, limits: ExecLimits | undefined): { readonly group: Containment; readonly missing: string[] } {
    const path = join(this.root, key);
    mkdirSync(path, { recursive: true });
    const missing = cgroupLimits(limits).flatMap(({ name, file, value }) => {
      try {
        // Check that the limit's file exists. Otherwise the write could create an ordinary file that enforces nothing.
        if (!existsSync(join(path, file))) return [name];
        writeFileSync(join(path, file), value);
        if (name === 'memory') forbidSwap(path);
        return [];
      } catch (error) {
        this.modules.log.warn({ key, limit: name, error: messageOf(error) }, 'a limit could not be set');
        return [name];
      }
    });
    return { group: this.containment(key), missing };
  }

  private containment(key: string): Containment {
    const path = join(this.root, key);
    return {
      path,
      kill: () => killCgroup(path),
      end: () => this.#remove(path, () => killCgroup(path)),
      release: () => void this.#remove(path, () => moveAll(path, join(this.root, DAEMONS))),
    };
  }

  /** Empties a control group and removes it. Retries until that works, because the processes in it may keep forking. */
  #remove(path: string, empty: () => void): Promise<void> {
    return new Promise((resolve) => {
      const tryRemove = (): void => {
        empty();
        if (removed(path)) resolve();
        else this.modules.timers.after(POLL_MS, tryRemove);
      };
      tryRemove();
    });
  }
}

/** Sends SIGKILL to all processes in this group and its subgroups. A missing group is not an error. */
export function killCgroup(path: string): void {
  try {
    if (existsSync(join(path, 'cgroup.kill'))) return writeFileSync(join(path, 'cgroup.kill'), '1');
    // Linux before 5.14 has no `cgroup.kill`.
    for (const pid of membersOf(path)) process.kill(Number(pid), 'SIGKILL');
  } catch {
    // A process or the whole group has disappeared meanwhile. The caller retries.
  }
}

function moveAll(from: string, to: string): void {
  try {
    for (const pid of membersOf(from)) writeFileSync(join(to, 'cgroup.procs'), pid);
  } catch {
    // A process or the whole group has disappeared meanwhile. The caller retries.
  }
}

function membersOf(path: string): string[] {
  return readFileSync(join(path, 'cgroup.procs'), 'utf8').split('\n').filter(Boolean);
}

/**
 * Disables swap for the group, so that a job can't exceed its memory limit by swapping. Does nothing on a kernel
 * without swap accounting.
 */
function forbidSwap(path: string): void {
  const file = join(path, 'memory.swap.max');
  if (existsSync(file)) writeFileSync(file, '0');
}

/** Translates the requested limits into control group files and their values. */
export function cgroupLimits(limits: ExecLimits | undefined): { name: string; file: string; value: string }[] {
  if (limits === undefined) return [];
  const { memoryMaxBytes, cpuMaxPercent, pidsMax } = limits;
  const quota = Math.max(1_000, Math.round((cpuMaxPercent * CPU_PERIOD_US) / 100));
  return [
    ...(memoryMaxBytes > 0 ? [{ name: 'memory', file: 'memory.max', value: String(memoryMaxBytes) }] : []),
    ...(cpuMaxPercent > 0 ? [{ name: 'cpu', file: 'cpu.max', value: `${quota} ${CPU_PERIOD_US}` }] : []),
    ...(pidsMax > 0 ? [{ name: 'pids', file: 'pids.max', value: String(pidsMax) }] : []),
  ];
}

function removed(path: string): boolean {
  try {
    for (const entry of readdirSync(path, { withFileTypes: true })) {
      if (entry.isDirectory()) removed(join(path, entry.name));
    }
    rmdirSync(path);
    return true;
  } catch {
    return !existsSync(path);
  }
}

/**
 * Enables the cgroup controllers (memory, cpu, pids) for the child groups of `path`. A controller that the host lacks
 * is skipped here, and reported later if a job needs it.
 */
function enableControllers(path: string, log: Logger): void {
  const available = readFileSync(join(path, 'cgroup.controllers'), 'utf8').trim().split(' ');
  for (const controller of CONTROLLERS.filter((name) => available.includes(name))) {
    try {
      writeFileSync(join(path, 'cgroup.subtree_control'), `+${controller}`);
    } catch (error) {
      log.warn(
        { path, controller, error: messageOf(error) },
        'a controller could not be enabled: its limits are unavailable',
      );
    }
  }
}

function ownCgroup(): string | undefined {
  try {
    const mounts = readFileSync('/proc/self/mountinfo', 'utf8').split('\n');
    const mount = mounts.find((line) => line.includes(' - cgroup2 '))?.split(' ')[4];
    const own = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
    if (mount === undefined || own === undefined) return undefined;
    const path = join(mount, own);
    return basename(path) === AGENT_SUBGROUP ? dirname(path) : path;
  } catch {
    return undefined;
  }
}
