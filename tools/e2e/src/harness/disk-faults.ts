import { execFileSync, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, statfsSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { killOnExit, onProcessExit } from './leftovers.js';

/** A small in-memory file system that a test can fill up. It needs permission to mount. */
export class SmallDisk {
  private readonly forget: () => void;

  private constructor(readonly directory: string) {
    this.forget = onProcessExit(() => this.unmount());
  }

  static mount(directory: string, sizeMib: number): SmallDisk {
    mkdirSync(directory, { recursive: true });
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${String(sizeMib)}m`, 'synod-e2e', directory], { stdio: 'pipe' });
    return new SmallDisk(directory);
  }

  get freeBytes(): number {
    const { bsize, bfree } = statfsSync(this.directory);
    return bsize * bfree;
  }

  /** Grows or shrinks a filler file so that `bytes` are free, or as close to that as the filler allows. */
  leaveFree(bytes: number): void {
    const filler = join(this.directory, 'filler');
    const present = existsSync(filler) ? statSync(filler).size : 0;
    const wanted = Math.max(0, present + this.freeBytes - bytes);
    if (wanted < present) return truncateSync(filler, wanted);
    try {
      writeFileSync(filler, Buffer.alloc(wanted - present, 1), { flag: 'a' });
    } catch (error) {
      // ENOSPC is fine: another process took the remaining space.
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    }
  }

  unmount(): void {
    this.forget();
    try {
      execFileSync('umount', ['--lazy', this.directory], { stdio: 'pipe' });
    } catch {
      // The disk is already unmounted.
    }
  }
}

/** Returns the reason why this machine can't mount a file system, or undefined if it can. */
export function mountMissing(): string | undefined {
  const directory = mkdtempSync(join(tmpdir(), 'synod-mount-'));
  try {
    const disk = SmallDisk.mount(directory, 1);
    disk.unmount();
    return undefined;
  } catch (error) {
    return `a file system can't be mounted (${error instanceof Error ? (error.message.split('\n')[0] ?? '') : ''})`;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The fault to inject into a process's flushes: an I/O error or a delay. */
export type FlushFaultKind = { readonly fails: 'EIO' } | { readonly delayMs: number };

/** A commit of the log is a `pwrite64` on a descriptor with O_DSYNC. */
const FLUSHES = 'fdatasync,fsync,pwrite64';

/** Uses strace to fail or delay every flush of a running process. */
export class FlushFault {
  /** Whether the fault has hit a flush of the log. It is final once `end` has resolved. */
  hasHitLog = false;
  private readonly closed: Promise<unknown>;

  private constructor(private readonly tracer: ChildProcess) {
    this.closed = new Promise((resolve) => tracer.once('close', resolve));
  }

  /** Resolves when strace has attached to all threads of the process. */
  static async inject(pid: number, kind: FlushFaultKind): Promise<FlushFault> {
    const what = 'fails' in kind ? `error=${kind.fails}` : `delay_enter=${String(kind.delayMs * 1000)}`;
    // With -y, strace prints the path of each file descriptor.
    const args = ['-f', '-y', '-p', String(pid), '-e', `trace=${FLUSHES}`, '-e', `inject=${FLUSHES}:${what}`];
    const tracer = spawn('strace', args, { stdio: ['ignore', 'ignore', 'pipe'] });
    killOnExit(tracer);
    const fault = new FlushFault(tracer);
    let straceOutput = '';
    await new Promise<void>((resolve, reject) => {
      tracer.stderr.on('data', (data: Buffer) => {
        straceOutput += data.toString();
        fault.hasHitLog ||= straceOutput.includes('.segment>');
        if (straceOutput.includes('attached')) resolve();
      });
      tracer.once('error', reject);
      tracer.once('exit', () => {
        reject(new Error(`strace did not attach: ${straceOutput}`));
      });
    });
    return fault;
  }

  /** Ends the fault, also for flushes in progress. It is safe to call after the process has exited. */
  async end(): Promise<void> {
    // During an injected delay, strace reacts to no signal but SIGKILL. Its exit releases the traced threads.
    this.tracer.kill('SIGKILL');
    await this.closed;
  }
}

/** Returns the reason why flush faults can't be injected on this machine, or undefined if they can. */
export function straceMissing(): string | undefined {
  try {
    execFileSync('strace', ['-V'], { stdio: 'ignore' });
    return undefined;
  } catch {
    return 'strace is not installed';
  }
}
