// Finds out whether the kernel has killed a process of an attempt for lack of memory, and words the note that says so.
import { join } from 'node:path';
import { readText } from '@synod/observability';

const KILLS = /^oom_kill [1-9]/m;
/** Matches a process's memory group if it is named after a container's id. */
const MEMORY_GROUP = /^\d+:(memory)?:(.*[\da-f]{64}.*)$/m;

/**
 * Returns the note for a command's control group (v2), or undefined if no process was killed. The kernel counts
 * `oom_kill` in the group of the killed process, but `oom` in the group whose limit was reached.
 */
export function groupKillNote(path: string, limitBytes = 0): string | undefined {
  const events = readText(join(path, 'memory.events'));
  if (!KILLS.test(events)) return undefined;
  return limitBytes > 0 && /^oom [1-9]/m.test(events)
    ? `out of memory: a process was killed at the job's memory limit of ${mebibytes(limitBytes)}`
    : "out of memory: a process was killed because the host or the agent's service ran short";
}

/** An engine doesn't say whose limit was reached, so a container's note states the job's limit without blaming it. */
export function containerKillNote(limitBytes = 0): string {
  const limit = limitBytes > 0 ? `a memory limit of ${mebibytes(limitBytes)}` : 'no memory limit';
  return `out of memory: a process was killed in the job's container, which has ${limit}`;
}

/** Whether a process was killed in the container of the process `pid`, according to its control group (v1 or v2). */
export function hasKillInContainer(pid: number): boolean {
  const [line, version1, path] = MEMORY_GROUP.exec(readText(`/proc/${pid}/cgroup`)) ?? [];
  // A rootless container may stay in the agent's own group, whose kills are not the job's.
  if (line === undefined || readText('/proc/self/cgroup').includes(line)) return false;
  const file = version1 === undefined ? `${path}/memory.events` : `memory${path}/memory.oom_control`;
  return KILLS.test(readText(join('/sys/fs/cgroup', file)));
}

function mebibytes(bytes: number): string {
  return `${Number((bytes / 2 ** 20).toFixed(2))} MiB`;
}
