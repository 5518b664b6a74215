import { spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import type { Timers } from '@synod/base';

const LOOK_EACH_MS = 200;
/** Output from a daemon that keeps writing is kept for this many checks, which is one second. */
const MAX_LOOKS = 5;
/** The capacity of the largest pipe. */
const PIPE_BYTES = 1024 * 1024;

/**
 * Reads the rest of a pipe after the attempt's processes have exited, without waiting for a daemon that may hold it
 * open forever. Their output is complete once the pipe was read without a pause between two checks, or once more bytes
 * arrived than a pipe can hold. A timeout alone would not be safe: the disk may be slow, or the guard may have been
 * frozen.
 */
export function drainPipe(source: Readable, timers: Timers): void {
  let bytesLeft = PIPE_BYTES + source.readableLength;
  let looks = 0;
  let sinceLastLook = { wasPaused: source.isPaused(), hasCome: false };
  const look = (): void => {
    const { wasPaused, hasCome } = sinceLastLook;
    sinceLastLook = { wasPaused: source.isPaused(), hasCome: false };
    if (wasPaused) return;
    looks += 1;
    if (!hasCome || looks >= MAX_LOOKS) leaveToCat(source);
  };
  // Node reads pipes after its timers, and before `setImmediate`.
  const stopLooking = timers.every(LOOK_EACH_MS, () => void setImmediate(look));
  source.on('close', stopLooking);
  source.on('pause', () => (sinceLastLook.wasPaused = true));
  source.on('data', (chunk: Buffer) => {
    sinceLastLook.hasCome = true;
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
