import { spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import type { Timers } from '@synod/base';

const LOOK_EACH_MS = 200;
/** A daemon that keeps talking is heard for so many looks: a second. */
const MAX_LOOKS = 5;
/** What the largest pipe holds. */
const PIPE_BYTES = 1024 * 1024;

/**
 * Ends the reading of a pipe whose attempt's processes have gone; a daemon may hold it open for ever. What they wrote is in the pipe. It has
 * been read when the pipe was once read without a pause from one look to the next, or when more came than the pipe can hold. Time alone
 * proves nothing: the disk may be slow, and this process may have stood still.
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
 * Has somebody else read on what nobody keeps any more. A daemon that still writes to the pipe would be killed by its next line if
 * there were no reader. `cat` ends with the last writer, and outlives the guard. Where it can't be started the daemon is on its own.
 */
function leaveToCat(source: Readable): void {
  if (source.destroyed) return;
  try {
    const cat = spawn('cat', { stdio: [source, 'ignore', 'ignore'], detached: true });
    cat.on('error', () => undefined);
    cat.unref();
  } catch {
    // Node throws for some reasons, such as no memory, and tells of others by the event.
  }
  source.destroy();
}
