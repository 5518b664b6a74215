import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { parentOf } from '../platform/process-table.js';

/** Of open files. */
interface Limit {
  readonly soft: string;
  readonly hard: string;
}

/** What the search asks of the host. */
export interface LimitSources {
  /** Undefined when it can't be told. */
  limitOf(pid: number): Limit | undefined;
  parentOf(pid: number): number | undefined;
  /** Of the service that this process belongs to, as systemd set it; empty when there is none. */
  ofService(): Promise<string>;
}

/**
 * The soft limit of open files that this host gave to its agent; undefined: the one that this process has. Node raises its own to the hard
 * one, and what it starts inherits that; programs that walk over all descriptors below the limit take minutes then.
 *
 * Whoever started the agent still has the original, except other Node processes, such as `npx`. systemd sets it for each service.
 */
export async function givenFileLimit(pid = process.pid, sources: LimitSources = host): Promise<string | undefined> {
  const own = sources.limitOf(pid);
  let ancestor = sources.parentOf(pid);
  while (ancestor !== undefined && ancestor > 1) {
    const limit = sources.limitOf(ancestor);
    // Somebody has set another limit on the way here: that one was meant.
    if (limit === undefined || limit.hard !== own?.hard) return undefined;
    if (limit.soft !== limit.hard) return limit.soft;
    ancestor = sources.parentOf(ancestor);
  }
  const ofService = await sources.ofService();
  return /^\d+$/.test(ofService) && ofService !== own?.soft ? ofService : undefined;
}

const run = promisify(execFile);

const host: LimitSources = {
  limitOf: (pid) => {
    try {
      const [, soft, hard] = /^Max open files +(\S+) +(\S+)/m.exec(readFileSync(`/proc/${pid}/limits`, 'utf8')) ?? [];
      return soft === undefined || hard === undefined ? undefined : { soft, hard };
    } catch {
      return undefined;
    }
  },
  parentOf,
  ofService: async () => {
    try {
      const group = readFileSync('/proc/self/cgroup', 'utf8');
      const unit = /([^/\n]+\.service)(?:\/[^/\n]*)?$/m.exec(group)?.[1];
      if (unit === undefined) return '';
      const manager = group.includes('/user@') ? ['--user'] : [];
      const show = [...manager, 'show', '--property=LimitNOFILESoft', '--value', '--', unit];
      return (await run('systemctl', show, { timeout: 2_000 })).stdout.trim();
    } catch {
      return '';
    }
  },
};
