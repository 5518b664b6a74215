import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { readText } from '@synod/observability';
import { parentOf } from '../../shared/platform/process-table.js';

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
 * Returns the soft limit of open files to give to jobs, or undefined if they should inherit this process's limit.
 *
 * At startup, Node raises its own soft limit to the hard limit. Jobs shouldn't inherit that, because a program that
 * loops over all possible file descriptors would take minutes. So this finds the original limit: that of the nearest
 * ancestor process that didn't raise it, or else that of the systemd service.
 */
export async function givenFileLimit(pid = process.pid, sources: LimitSources = host): Promise<string | undefined> {
  const own = sources.limitOf(pid);
  let ancestor = sources.parentOf(pid);
  while (ancestor !== undefined && ancestor > 1) {
    const limit = sources.limitOf(ancestor);
    // Node never changes the hard limit. So a hard limit that differs from the ancestor's was set on purpose, and jobs
    // should inherit this process's limits.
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
    const [, soft, hard] = /^Max open files +(\S+) +(\S+)/m.exec(readText(`/proc/${pid}/limits`)) ?? [];
    return soft === undefined || hard === undefined ? undefined : { soft, hard };
  },
  parentOf,
  serviceLimit: async () => {
    try {
      const group = readText('/proc/self/cgroup');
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
