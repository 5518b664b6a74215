import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LocalCluster } from './cluster.js';

/** Returns the pid of an agent's guard, which is the helper process that runs the agent's jobs. */
export function guardPidOf(cluster: LocalCluster, agentId: string): number {
  const lock = readFileSync(join(cluster.dataOf(agentId), 'guard', 'guard.lock'), 'utf8');
  return (JSON.parse(lock) as { pid: number }).pid;
}

/** Sets how many files each of these running processes may have open. */
export function limitOpenFiles(pids: readonly number[], most: number): void {
  for (const pid of pids) execFileSync('prlimit', ['--pid', String(pid), `--nofile=${String(most)}:`]);
}
