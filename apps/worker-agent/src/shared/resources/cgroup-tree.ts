// The control groups (v2) that an agent keeps below the group that is delegated to it:
//
//   DELEGATED
//     agent            the agent, its guard and its watchdog, if they were started in DELEGATED
//     synod-HASH
//       daemons        background processes that outlived their job
//       JOB.ATTEMPT    one group for each attempt
//
// Linux forbids processes in a group that enables controllers for its children, so all processes are in the leaves.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Logger } from '@synod/base';
import { readText } from '@synod/observability';
import { GuardError } from '../platform/errors.js';
import { messageOf } from '../platform/platform.js';

const AGENT_SUBGROUP = 'agent';
export const DAEMONS = 'daemons';
const CONTROLLERS = ['memory', 'cpu', 'pids'] as const;
/** How often the delegated group's processes are moved. A process may fork between being listed and being moved. */
const MAX_MOVE_ROUNDS = 10;

/**
 * Creates whatever is missing of the tree and enables its controllers. Returns the directory that holds the attempts'
 * groups. Throws `cgroupUnusable`.
 *
 * `setting` is the delegated group's directory, or `auto` for the group in which this process was started. `data` is
 * the agent's data directory, which keeps apart the jobs of agents that share a group.
 */
export function prepareCgroupTree(setting: string, data: string, log: Logger): string {
  const own = ownCgroup();
  const base = setting === 'auto' ? own : setting;
  if (base === undefined || !existsSync(join(base, 'cgroup.procs'))) {
    throw new GuardError({ code: 'cgroupUnusable', path: base ?? '' }, `${base ?? 'auto'} is not a control group (v2)`);
  }
  const root = join(base, `synod-${createHash('sha1').update(data).digest('hex').slice(0, 12)}`);
  try {
    if (realpathSync(base) === own) moveToLeaf(base);
    // Linux would accept the cpu and pids controllers in a group with processes, but would then let no job join the
    // groups below it.
    if (needsEmptying(base))
      log.warn({ path: base }, 'the control group holds other processes: limits are unavailable');
    else enableControllers(base, log);
    mkdirSync(join(root, DAEMONS), { recursive: true });
    enableControllers(root, log);
  } catch (error) {
    throw new GuardError(
      { code: 'cgroupUnusable', path: base },
      `the control group ${base} can't be used: ${messageOf(error)}; delegate one to the agent`,
    );
  }
  return root;
}

/** Moves the processes of one group to another. Some may stay behind, so the caller checks and retries. */
export function moveAll(from: string, to: string): void {
  for (const pid of membersOf(from)) {
    try {
      writeFileSync(join(to, 'cgroup.procs'), pid);
    } catch {
      // The process has exited meanwhile, or the destination is gone.
    }
  }
}

/** Lists the ids of a group's processes. A missing group has none. */
export function membersOf(path: string): string[] {
  return readText(join(path, 'cgroup.procs')).split('\n').filter(Boolean);
}

/** Moves all processes of the agent's group to a leaf, including those that started the agent, such as an init. */
function moveToLeaf(base: string): void {
  const leaf = join(base, AGENT_SUBGROUP);
  for (let round = 0; round < MAX_MOVE_ROUNDS && needsEmptying(base); round += 1) {
    mkdirSync(leaf, { recursive: true });
    moveAll(base, leaf);
  }
}

/** The host's root group may have both processes and controllers. It is the only group without `cgroup.type`. */
function needsEmptying(path: string): boolean {
  return existsSync(join(path, 'cgroup.type')) && membersOf(path).length > 0;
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

/** Returns the group in which this process was started, also after the process has moved to the leaf `agent`. */
function ownCgroup(): string | undefined {
  const mounts = readText('/proc/self/mountinfo').split('\n');
  const mount = mounts.find((line) => line.includes(' - cgroup2 '))?.split(' ')[4];
  const own = /^0::(.*)$/m.exec(readText('/proc/self/cgroup'))?.[1];
  if (mount === undefined || own === undefined) return undefined;
  const path = resolve(mount, `.${own}`);
  return basename(path) === AGENT_SUBGROUP ? dirname(path) : path;
}
