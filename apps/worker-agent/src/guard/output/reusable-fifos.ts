import { closeSync, constants, existsSync, fstatSync, openSync } from 'node:fs';
import { errnoOf } from '../../shared/platform/platform.js';

/** The file descriptors of a pipe. `writeFd` is passed to a child process. `readFd` is non-blocking. */
export interface PipeEnds {
  readonly readFd: number;
  readonly writeFd: number;
  /**
   * Call it once, after closing both descriptors. Pass true if the pipe was read to its end, which proves that no
   * process has it open for writing. Only then may another command get the pipe.
   */
  release(wasReadToEnd: boolean): void;
}

/** The most pipes that are kept for reuse, including those in use. Each takes one more file descriptor. */
export const MAX_REUSABLE_FIFOS = 64;

/** The Linux flag for a descriptor that refers to a file without opening it. Node has no constant for it. */
const O_PATH = 0o10000000;

const PERMISSION_BITS = 0o777;

/**
 * Keeps the named pipes of finished commands for later commands, because creating and deleting a file for each stream
 * is slow. A pipe is kept by an `O_PATH` descriptor, its handle, and is opened again through /proc. So it needs no name
 * by which an earlier command could find it. Without /proc, no pipe is reused.
 */
export class ReusableFifos {
  readonly #idleHandles: number[] = [];
  #handleCount = 0;
  #isEnabled = process.platform === 'linux' && existsSync('/proc/self/fd');

  /** Opens a new named pipe, which the caller may unlink afterwards. Throws if the pipe can't be opened. */
  open(path: string): PipeEnds {
    if (!this.#isEnabled || this.#handleCount >= MAX_REUSABLE_FIFOS) return openEnds(path, () => undefined);
    const handle = openSync(path, O_PATH);
    this.#handleCount += 1;
    try {
      return openEnds(path, (wasReadToEnd) => this.#release(handle, wasReadToEnd));
    } catch (error) {
      this.#discard(handle);
      throw error;
    }
  }

  /** Opens a pipe that was released earlier. Returns undefined if there is none. Never throws. */
  take(): PipeEnds | undefined {
    const handle = this.#idleHandles.pop();
    if (handle === undefined) return undefined;
    const path = `/proc/self/fd/${handle}`;
    try {
      if (isPrivate(handle) && !hasReader(path)) {
        return openEnds(path, (wasReadToEnd) => this.#release(handle, wasReadToEnd));
      }
    } catch {
      // The caller opens a new pipe instead. If the host is out of file descriptors, that reports the error.
    }
    this.#discard(handle);
    return undefined;
  }

  dispose(): void {
    this.#isEnabled = false;
    for (const handle of this.#idleHandles.splice(0)) this.#discard(handle);
  }

  #release(handle: number, wasReadToEnd: boolean): void {
    if (wasReadToEnd && this.#isEnabled) this.#idleHandles.push(handle);
    else this.#discard(handle);
  }

  #discard(handle: number): void {
    this.#handleCount -= 1;
    closeSync(handle);
  }
}

function openEnds(path: string, release: PipeEnds['release']): PipeEnds {
  // Open the reading end first and non-blocking. With a reader present, opening the writing end doesn't block.
  const readFd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    return { readFd, writeFd: openSync(path, constants.O_WRONLY), release };
  } catch (error) {
    closeSync(readFd);
    throw error;
  }
}

/**
 * Whether only this process's user can open the pipe. The pipe of a job that runs as another user belongs to that user.
 */
function isPrivate(handle: number): boolean {
  const { uid, mode } = fstatSync(handle);
  return uid === process.geteuid?.() && (mode & PERMISSION_BITS) === 0o600;
}

/** Whether a process has the pipe open for reading. Such a daemon would take away the next command's output. */
function hasReader(path: string): boolean {
  try {
    closeSync(openSync(path, constants.O_WRONLY | constants.O_NONBLOCK));
    return true;
  } catch (error) {
    if (errnoOf(error) === 'ENXIO') return false;
    throw error;
  }
}
