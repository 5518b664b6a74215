import { readFileSync } from 'node:fs';

/** Whether the process has ended. A zombie, which its parent has not reaped yet, has ended too. */
export function hasEnded(pid: number): boolean {
  try {
    return /^State:\s+Z/m.test(readFileSync(`/proc/${String(pid)}/status`, 'utf8'));
  } catch {
    return true;
  }
}
