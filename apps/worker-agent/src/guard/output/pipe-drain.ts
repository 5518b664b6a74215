import { spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import type { Timers } from '@synod/base';

const CHECK_INTERVAL_MS = 200;
/**
 * Limits how long an attempt's output pipe is read after the attempt has ended, in case a daemon keeps writing to it.
 * The limit is a number of `CHECK_INTERVAL_MS` periods, one second in total. Later output is discarded.
 */
const MAX_CHECKS = 5;
/** The most bytes that an operating system pipe can buffer. */
const PIPE_BYTES = 1024 * 1024;

/**
 * Reads the output that is left in a pipe after the attempt's processes have exited. It can't wait for the pipe to
 * close, because a daemon may hold it open forever.
 *
 * Reading stops once all output of the exited processes must have arrived. That is certain if the pipe was read without
 * a pause for a whole check interval, or if more bytes arrived than a pipe can hold. A plain timeout could lose output,
 * because a slow disk or a freeze of this process can hold up the reading.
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
  // Node's event loop runs timers, then reads pipes, then runs `setImmediate` callbacks. Deferring the check with
  // `setImmediate` therefore lets pending data be read first.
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
 * Hands the pipe to a `cat` process that discards all further output. A daemon may still be writing to the pipe, and
 * would be killed by SIGPIPE if the pipe had no reader. `cat` outlives this process, and exits when the last writer
 * closes the pipe. If `cat` can't be started, the pipe is simply closed.
 */
function leaveToCat(source: Readable): void {
  if (source.destroyed) return;
  try {
    const cat = spawn('cat', { stdio: [source, 'ignore', 'ignore'], detached: true });
    cat.on('error', () => undefined);
    cat.unref();
  } catch {
    // `cat` could not be started, so just close the pipe. `spawn` throws some errors, such as ENOMEM, and emits the
    // others as events, which the listener above ignores.
  }
  source.destroy();
}
