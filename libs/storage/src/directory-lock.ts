/**
 * A lock that lets only one process at a time use a data directory. It is released when its holder dies, even by
 * SIGKILL.
 *
 * The lock is a kernel flock(2) lock, for which Node has no API. So this process opens the lock file and passes the
 * descriptor to the `flock` program, which locks it and exits. The lock belongs to the open file, so it stays held
 * until this process closes the descriptor.
 *
 * Where the `flock` program is missing (macOS), the lock file's contents identify the holder: its pid, start time and
 * boot id. This fallback is weaker. It can't see a holder in another container, and two processes may both take over
 * from a dead holder at the same instant.
 */
import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, ftruncateSync, mkdirSync, openSync, readSync, realpathSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { BOOT_ID, processLookup } from '@synod/observability';
import { directoryLocked } from './storage-error.js';

export interface DirectoryLock {
  /** Releases the lock. Safe to call more than once. */
  release(): void;
}

export interface LockDirectoryOptions {
  /** The program that takes the kernel lock. Default: `flock`. Tests set a nonexistent one to simulate its absence. */
  readonly flockProgram?: string;
}

interface Holder {
  readonly pid: number;
  /** The start time of the process, which tells it from a later one with the same pid. Empty if it is unknown. */
  readonly startTime: string;
  readonly bootId: string;
  /**
   * True if the process that holds the directory also holds a kernel lock (flock) on it. The kernel lock then keeps
   * others out, and this record only tells them which process is the holder.
   */
  readonly kernelLock: boolean;
}

const LOCK_FILE = 'lock';
/** The exit status of flock(1) when another process holds the lock. BusyBox has no option to change it. */
const HELD = 1;

const heldHere = new Set<string>();

/** Locks `directory` for this process, creating it if needed. Throws `directoryLocked` with the holder's pid. */
export function lockDirectory(directory: string, options: LockDirectoryOptions = {}): DirectoryLock {
  mkdirSync(directory, { recursive: true });
  const path = realpathSync(directory);
  if (heldHere.has(path)) throw directoryLocked(directory, process.pid);
  const descriptor = openSync(join(path, LOCK_FILE), 'a+');
  const holder = readHolder(descriptor);
  const kernel = takeKernelLock(descriptor, '-x', options.flockProgram);
  if (isHeld(kernel, holder)) {
    closeSync(descriptor);
    throw directoryLocked(directory, holder?.pid);
  }
  try {
    writeHolder(descriptor, kernel === 'taken');
  } catch (error) {
    // Writing the lock file can fail, for example on a full disk. Close the file, or it would stay locked.
    closeSync(descriptor);
    throw error;
  }
  heldHere.add(path);
  return { release: () => release(path, descriptor) };
}

/**
 * Takes a shared lock that keeps writers out while a directory is read. It writes nothing, so it works on a read-only
 * disk. Throws `directoryLocked` with the holder's pid.
 */
export function lockToRead(directory: string, options: LockDirectoryOptions = {}): DirectoryLock {
  if (heldHere.has(realpathSync(directory))) throw directoryLocked(directory, process.pid);
  const file = join(directory, LOCK_FILE);
  // A copied directory may have no lock file.
  if (!existsSync(file)) return { release: () => undefined };
  let descriptor: number | undefined = openSync(file, 'r');
  const holder = readHolder(descriptor);
  const release = (): void => {
    if (descriptor !== undefined) closeSync(descriptor);
    descriptor = undefined;
  };
  if (isHeld(takeKernelLock(descriptor, '-s', options.flockProgram), holder)) {
    release();
    throw directoryLocked(directory, holder?.pid);
  }
  return { release };
}

function isHeld(kernel: KernelLock, holder: Holder | undefined): boolean {
  if (kernel === 'held') return true;
  return holder !== undefined && (kernel === 'unavailable' || !holder.kernelLock) && isAlive(holder);
}

function release(path: string, descriptor: number): void {
  if (!heldHere.delete(path)) return;
  ftruncateSync(descriptor);
  closeSync(descriptor);
}

type KernelLock = 'taken' | 'held' | 'unavailable';

/** Locks the descriptor: `-x` for an exclusive lock, `-s` for a shared one. */
function takeKernelLock(descriptor: number, kind: '-x' | '-s', program = 'flock'): KernelLock {
  const run = spawnSync(program, [kind, '-n', '3'], {
    stdio: ['ignore', 'ignore', 'ignore', descriptor],
  });
  if (run.status === 0) return 'taken';
  return run.status === HELD ? 'held' : 'unavailable';
}

function readHolder(descriptor: number): Holder | undefined {
  const bytes = Buffer.alloc(1024);
  const length = readSync(descriptor, bytes, 0, bytes.length, 0);
  try {
    return JSON.parse(bytes.toString('utf8', 0, length)) as Holder;
  } catch {
    return undefined;
  }
}

function writeHolder(descriptor: number, kernelLock: boolean): void {
  const startTime = processLookup.startTime(process.pid) ?? '';
  const holder: Holder = { pid: process.pid, startTime, bootId: BOOT_ID, kernelLock };
  ftruncateSync(descriptor);
  writeSync(descriptor, JSON.stringify(holder));
}

function isAlive(holder: Holder): boolean {
  if (holder.bootId !== BOOT_ID) return false;
  if (holder.startTime !== '') return processLookup.startTime(holder.pid) === holder.startTime;
  try {
    process.kill(holder.pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
