import { existsSync, mkdirSync, readdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger, Timers } from '@synod/base';
import type { ExecLimits } from '@synod/jobs';
import { messageOf } from '../platform/platform.js';
import { DAEMONS, membersOf, moveAll, prepareCgroupTree } from './cgroup-tree.js';
import { groupKillNote } from './memory-kills.js';

const POLL_MS = 20;
const CPU_PERIOD_US = 100_000;

/** The control group of one attempt. It holds every process that the attempt started, including daemons. */
export interface Containment {
  /** The directory of the attempt's control group. */
  readonly path: string;
  /**
   * Returns a note for the user if the kernel has killed a process for lack of memory. Call this before `end` or
   * `release`, which remove the control group.
   */
  memoryKill(): string | undefined;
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
  /** The limits of the attempts that have any, by the attempt's key. */
  readonly #limits = new Map<string, ExecLimits>();
  readonly #memoryKills = new Map<string, string | undefined>();

  private constructor(
    private readonly root: string,
    private readonly prepareTree: () => void,
    private readonly modules: { readonly timers: Timers; readonly log: Logger },
  ) {}

  /**
   * Opens the control group under which jobs will run, and kills any jobs that an earlier run left in it. The arguments
   * and errors are those of {@link prepareCgroupTree}.
   */
  static open(setting: string, data: string, modules: { readonly timers: Timers; readonly log: Logger }): Cgroups {
    const prepareTree = (): string => prepareCgroupTree(setting, data, modules.log);
    const root = prepareTree();
    const cgroups = new Cgroups(root, prepareTree, modules);
    for (const name of readdirSync(root, { withFileTypes: true })) {
      if (!name.isDirectory() || name.name === DAEMONS) continue;
      modules.log.warn({ attempt: name.name }, 'a control group of an earlier guard is ended');
      void cgroups.containment(name.name).end();
    }
    return cgroups;
  }

  /** Creates a group for the attempt and applies its limits. `missing` names the limits that could not be set. */
  create(key: string, limits: ExecLimits | undefined): { readonly group: Containment; readonly missing: string[] } {
    mkdirSync(join(this.root, key), { recursive: true });
    if (limits === undefined) return { group: this.containment(key), missing: [] };
    this.#limits.set(key, limits);
    return { group: this.containment(key), missing: this.#applyLimits(key, limits) };
  }

  /**
   * Repairs the groups after the agent's service was restarted. When the service stops, systemd removes its empty
   * groups, and the unit disables the controllers, which discards the limits of the attempts that keep running.
   */
  restore(): void {
    try {
      this.prepareTree();
    } catch (error) {
      this.modules.log.warn({ error: messageOf(error) }, 'the control groups could not be restored');
    }
    for (const [key, limits] of this.#limits) this.#applyLimits(key, limits);
  }

  /** Call this regularly, because a restart of the agent's service also resets the kernel's counts of kills. */
  rememberMemoryKills(): void {
    for (const key of this.#limits.keys()) this.#memoryKills.set(key, this.#memoryKill(key));
  }

  #memoryKill(key: string): string | undefined {
    return groupKillNote(join(this.root, key), this.#limits.get(key)?.memoryMaxBytes) ?? this.#memoryKills.get(key);
  }

  /** Returns the names of the limits that could not be set. */
  #applyLimits(key: string, limits: ExecLimits): string[] {
    const path = join(this.root, key);
    return cgroupLimits(limits).flatMap(({ name, file, value }) => {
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
  }

  private containment(key: string): Containment {
    const path = join(this.root, key);
    return {
      path,
      memoryKill: () => this.#memoryKill(key),
      kill: () => killCgroup(path),
      end: () => this.#remove(key, () => killCgroup(path)),
      release: () => void this.#remove(key, () => moveAll(path, join(this.root, DAEMONS))),
    };
  }

  /** Empties a control group and removes it. Retries until that works, because the processes in it may keep forking. */
  #remove(key: string, empty: () => void): Promise<void> {
    const path = join(this.root, key);
    this.#limits.delete(key);
    this.#memoryKills.delete(key);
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
