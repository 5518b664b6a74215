import { readText } from '@synod/observability';
import { livingProcesses, parentOf, type ProcessFacts } from '../platform/process-table.js';
import { LEASE_TARGET } from './container-record.js';

/** Matches the line of a mount table that mounts a lease directory. The kernel marks a removed directory. */
const LEASE_MOUNT = new RegExp(`/([^/ ]+)(?://deleted)? ${LEASE_TARGET} `);

/**
 * Returns the live processes among `pids` that run in one of the named containers. The engine is not asked: a process
 * id from an engine in a virtual machine or in another namespace would name an unrelated process here.
 */
export function containerProcesses(names: readonly string[], pids: readonly number[]): ProcessFacts[] {
  return livingProcesses(pids.filter((pid) => names.includes(containerOf(pid) ?? '')));
}

/** Returns the name of the container that a process runs in, if that is a container of an attempt. */
export function containerOf(pid: number): string | undefined {
  return LEASE_MOUNT.exec(readText(`/proc/${pid}/mountinfo`))?.[1];
}

/**
 * Returns the first process of the container that `member` runs in. When it dies, the kernel kills all the others.
 *
 * A search can't rely on finding that process first. The mount may appear after the search has passed it, and the next
 * ids belong to its children, or to threads of the runtime that vanish when the command starts.
 */
export function initOf(member: number, isInContainer: (pid: number) => boolean): number | undefined {
  let init = processOfThread(member);
  while (init !== undefined) {
    const parent = parentOf(init);
    if (parent === undefined) return undefined;
    if (!isInContainer(parent)) return init;
    init = parent;
  }
  return undefined;
}

function processOfThread(id: number): number | undefined {
  const [, pid] = /^Tgid:\s+(\d+)$/m.exec(readText(`/proc/${id}/status`)) ?? [];
  return pid === undefined ? undefined : Number(pid);
}

export function descendantsOf(ancestor: number): number[] {
  const living = livingProcesses();
  const family = new Set([ancestor]);
  for (const parent of family) for (const it of living) if (it.parent === parent) family.add(it.pid);
  return [...family].slice(1);
}

/** Returns false if the process is gone, or belongs to a user whom this process may not signal. */
export function signalProcess(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}
