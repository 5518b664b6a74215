import { readText } from '@synod/observability';
import type { GuardedWork } from '../execution/guarded-work.js';
import { familyMark, ProcessSnapshot } from '../../shared/execution/process-family.js';
import type { CommandMemory } from './memory-monitor.js';

/** Adds up the memory of each command's processes, including its daemons. Throws if /proc can't be listed. */
export function commandMemory(attempts: readonly GuardedWork[]): CommandMemory[] {
  if (attempts.length === 0) return [];
  const snapshot = new ProcessSnapshot();
  return attempts.map((attempt) => {
    const leader = attempt.snapshot().process?.pid ?? 0;
    const family = snapshot.familyOf({ leader, mark: familyMark(attempt.files.root) });
    return { attempt, usedBytes: family.reduce((sum, { pid }) => sum + residentBytes(pid), 0) };
  });
}

/** The resident memory of a process, without mapped files, which the kernel can reclaim. */
function residentBytes(pid: number): number {
  const lines = [...readText(`/proc/${pid}/status`).matchAll(/^Rss(?:Anon|Shmem):\s*(\d+) kB$/gm)];
  return lines.reduce((sum, [, kibibytes]) => sum + Number(kibibytes) * 1024, 0);
}
