import { renameSync, rmSync, writeFileSync } from 'node:fs';
import type { Logger } from '@synod/base';
import type { LeaseWatch, WatchedLease } from '../guard/watchdog.js';
import { messageOf } from '../shared/platform/platform.js';
import { POD_ROOT } from '../shared/pods/pod-layout.js';

const LEASE_FILE = `${POD_ROOT}/lease`;
/** The guard gets this long to stop the attempt first, because it can also report why. */
const DELAY_MS = 200;

/** Tells the container's first process when the lease lapses. It then ends the container: see `pod-scripts/init.sh`. */
export class LeaseFile implements LeaseWatch {
  constructor(private readonly log: Logger) {}

  add(lease: WatchedLease): void {
    this.watch([lease]);
  }

  watch([lease]: readonly WatchedLease[]): void {
    if (lease === undefined) return rmSync(LEASE_FILE, { force: true });
    try {
      writeFileSync(`${LEASE_FILE}.new`, `${Math.ceil((lease.untilMs + DELAY_MS) / 10)}\n`);
      renameSync(`${LEASE_FILE}.new`, LEASE_FILE);
    } catch (error) {
      // The old deadline would end an attempt whose lease has been extended.
      rmSync(LEASE_FILE, { force: true });
      this.log.warn({ error: messageOf(error) }, 'no watchdog: the lease is kept by the runtime alone');
    }
  }
}
