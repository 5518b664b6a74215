import { spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import type { Timers } from '@synod/base';

const CHECK_INTERVAL_MS = 200;
/** If a daemon keeps writing to the pipe, stop recording its output after this many checks (one second). */
const MAX_CHECKS = 5;
/** The capacity of the largest pipe. */
const PIPE_BYTES = 1024 * 1024;

/**
 * Reads the rest of a pipe after the attempt's processes have exited, without waiting for a daemon that may hold it
 * open forever. The exited processes' output is complete in two cases: reading went on unpaused for a whole check
 * interval, or more bytes arrived than a pipe can hold. A timeout alone would not be safe: the disk may be slow, or the
 * guard may have been frozen.
 */
export function drainPipe(source: Readable, timers: Timers): void {
  let bytesLeft = PIPE_BYTES + source.readableLength;
  let checks = 0;
  let sinceLastCheck = { wasPaused: source.isPaused(), hasData: false };
  const check = (): void => {
    const { wasPaused, hasData } = sinceLastCheck;
    sinceLastCheck = { wasPaused: source.isPaused(), hasData: false };
    if (wasPaused) return;
    checks += 1;
    if (!hasData || checks >= MAX_CHECKS) leaveToCat(source);
  };
  // Node reads pipes after its timers, and before `setImmediate`.
  const stopChecking = timers.every(CHECK_INTERVAL_MS, () => void setImmediate(check));
  source.on('close', stopChecking);
  source.on('pause', () => (sinceLastCheck.wasPaused = true));
  source.on('data', (chunk: Buffer) => {
    sinceLastCheck.hasData = true;
    bytesLeft -= chunk.length;
    if (bytesLeft <= 0) leaveToCat(source);
  });
}

/**
 * Hands the pipe to a `cat` that discards further output. Without a reader, a daemon's next write would kill it with
 * SIGPIPE. `cat` outlives the guard and exits with the last writer. If `cat` can't be started, the pipe is simply
 * closed.
 */
function leaveToCat(source: Readable): void {
  if (source.destroyed) return;
  try {
    const cat = spawn('cat', { stdio: [source, 'ignore', 'ignore'], detached: true });
    cat.on('error', () => undefined);
    cat.unref();
  } catch {
    // `spawn` throws some errors, such as ENOMEM, and emits the others as events. Both are ignored.
  }
  source.destroy();
}
