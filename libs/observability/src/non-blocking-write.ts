import { constants, fstatSync, openSync, writeSync } from 'node:fs';
import { isatty } from 'node:tty';

/** Writes what fits without waiting, and returns the number of bytes written. Throws `EAGAIN` if nothing fits. */
export type NonBlockingWrite = (bytes: Uint8Array) => number;

/** Node's streams have no public way to choose between blocking and non-blocking writes. */
interface StreamWithHandle {
  readonly _handle?: { setBlocking?(isBlocking: boolean): void };
}

/**
 * Returns a function that writes to stdout (1) or stderr (2) and never waits for the reader.
 *
 * The flag O_NONBLOCK is shared by all processes that have inherited the descriptor. Setting it can break their writes,
 * and they can clear it at any time, as every Node process does when it exits. So a pipe or a terminal is opened a
 * second time, which gives this process a flag of its own. A regular file has no reader to wait for.
 */
export function nonBlockingWrite(fd: 1 | 2): NonBlockingWrite {
  const stats = fstatSync(fd);
  const isTerminal = isatty(fd);
  const hasReader = isTerminal || stats.isFIFO() || stats.isSocket();
  if (!hasReader || process.platform === 'win32') return (bytes) => writeSync(fd, bytes);
  try {
    const ownFd = openSync(`/proc/self/fd/${fd}`, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
    return (bytes) => writeSync(ownFd, bytes);
  } catch {
    return writeToShared(fd, isTerminal);
  }
}

/** Sets the shared flag before each write. This is for what can't be opened again: a socket, or another user's pipe. */
function writeToShared(fd: 1 | 2, isTerminal: boolean): NonBlockingWrite {
  const { _handle: handle } = (fd === 1 ? process.stdout : process.stderr) as StreamWithHandle;
  return (bytes) => {
    handle?.setBlocking?.(false);
    try {
      return writeSync(fd, bytes);
    } finally {
      // The shell and its other programs expect their terminal to block.
      if (isTerminal) handle?.setBlocking?.(true);
    }
  };
}
