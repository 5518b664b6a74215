import { spawnSync } from 'node:child_process';
import { flushOutput } from './standard-streams.js';

/** How long to wait for `prlimit`, and then for the kernel to enforce the limit. */
const WAIT_MS = 2_000;

/**
 * Ends this process with SIGKILL. No exit hook runs, and no further JavaScript. Log lines that still wait for their
 * reader get one second first.
 *
 * The first process of a PID namespace, such as a container without an init, can't do that with `kill`: the kernel
 * drops the signal. It does deliver its own SIGKILL to a process that is over its limit of CPU time, so that limit is
 * set to zero. `process.exit` is no alternative, because it runs hooks and waits for threads that may be stuck on a
 * disk.
 */
export function killSelf(): never {
  flushOutput();
  process.kill(process.pid, 'SIGKILL');
  const limits = ['--pid', String(process.pid), '--core=0', '--cpu=0'];
  const { status } = spawnSync('prlimit', limits, { stdio: 'ignore', timeout: WAIT_MS, killSignal: 'SIGKILL' });
  if (status === 0) {
    const untilMs = performance.now() + WAIT_MS;
    while (performance.now() < untilMs) {
      // The kernel checks the limit only while the process uses the CPU.
    }
  }
  // Without `prlimit`, crash. The kernel drops SIGABRT too, but the C library then executes an invalid instruction.
  return process.abort();
}
