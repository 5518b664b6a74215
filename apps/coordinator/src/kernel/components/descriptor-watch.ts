import { readdir, readFile } from 'node:fs/promises';
import type { CancelTimer, Timers } from '@synod/base';
import type { Component } from './component.js';

/** The component that is degraded while the process is short of file descriptors. */
export const DESCRIPTORS_COMPONENT = 'fileDescriptors';
export const DESCRIPTORS_REMEDY =
  'raise its limit of open files (ulimit -n, or LimitNOFILE), or find what holds so many connections';

const CHECK_INTERVAL_MS = 1_000;
/** The shortage is reported before the limit is reached, while the coordinator can still be asked about it. */
const SHORT_FROM_SHARE = 0.9;
/** The report ends only below a lower share, so that it doesn't come and go with each connection. */
const SHORT_UNTIL_SHARE = 0.8;
const WORK = 'too many open files';

export interface DescriptorUse {
  readonly open: number;
  readonly limit: number;
}

export interface DescriptorWatchModules {
  readonly timers: Timers;
  readonly component: Component;
  readonly measure: () => Promise<DescriptorUse>;
}

/**
 * Notices when the process runs out of file descriptors. Nothing else would: Node then closes each new connection
 * without an error, and the connections to the other members keep working.
 */
export class DescriptorWatch {
  private isChecking = false;
  private cancel: CancelTimer | undefined;

  constructor(private readonly modules: DescriptorWatchModules) {}

  start(): void {
    this.cancel = this.modules.timers.every(CHECK_INTERVAL_MS, () => void this.check());
  }

  stop(): void {
    this.cancel?.();
  }

  async check(): Promise<void> {
    if (this.isChecking) return;
    this.isChecking = true;
    const shortage = await this.findShortage();
    this.isChecking = false;
    const { component } = this.modules;
    if (shortage === undefined) component.succeed(WORK);
    else component.fail(`${shortage}; ${DESCRIPTORS_REMEDY}`, WORK);
  }

  private async findShortage(): Promise<string | undefined> {
    const { component, measure } = this.modules;
    try {
      const { open, limit } = await measure();
      const share = component.degradation === undefined ? SHORT_FROM_SHARE : SHORT_UNTIL_SHARE;
      return open >= share * limit ? `${open} of ${limit} file descriptors are in use` : undefined;
    } catch (error) {
      // Measuring needs a descriptor too. Any other error means that this system has no /proc.
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'EMFILE') return 'the process is out of file descriptors (EMFILE)';
      return code === 'ENFILE' ? 'the host is out of file descriptors (ENFILE, see fs.file-max)' : undefined;
    }
  }
}

/** Reads the limit each time, because an operator can raise it with `prlimit` while the process runs. */
export async function measureDescriptors(): Promise<DescriptorUse> {
  const limits = await readFile('/proc/self/limits', 'utf8');
  const [, limit = Infinity] = /^Max open files +(\d+)/m.exec(limits) ?? [];
  const descriptors = await readdir('/proc/self/fd');
  return { open: descriptors.length, limit: Number(limit) };
}
