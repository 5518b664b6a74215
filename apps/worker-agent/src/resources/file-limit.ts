import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { parentOf } from '../platform/process-table.js';

/** A process's limit of open files. */
interface Limit {
  readonly soft: string;
  readonly hard: string;
}

/** The host queries that {@link givenFileLimit} needs. */
export interface LimitSources {
  /** Returns undefined if the process's limit can't be read. */
  limitOf(pid: number): Limit | undefined;
  parentOf(pid: number): number | undefined;
  /** The soft limit that systemd set for this process's service, or an empty string outside a service. */
  serviceLimit(): Promise<string>;
}

/**
 * Finds the soft limit of open files that the agent was started with, so that jobs can be given that limit. Node raises
 * its own soft limit to the hard limit. If jobs inherited that, programs that loop over all possible descriptors would
 * take minutes.
 *
 * The value comes from the nearest ancestor process that didn't raise its limit, or else from the systemd service.
 * Returns undefined if jobs should keep this process's limit.
 */
export async function givenFileLimit(pid = process.pid, sources: LimitSources = host): Promise<string | undefined> {
  const own = sources.limitOf(pid);
  let ancestor = sources.parentOf(pid);
  while (ancestor !== undefined && ancestor > 1) {
    const limit = sources.limitOf(ancestor);
    // If the ancestor's hard limit differs, someone changed the limits on purpose since. Keep this process's limit.
    if (limit === undefined || limit.hard !== own?.hard) return undefined;
    if (limit.soft !== limit.hard) return limit.soft;
    ancestor = sources.parentOf(ancestor);
  }
  const serviceLimit = await sources.serviceLimit();
  return /^\d+$/.test(serviceLimit) && serviceLimit !== own?.soft ? serviceLimit : undefined;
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
  serviceLimit: async () => {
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
