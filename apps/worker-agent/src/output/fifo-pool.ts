import { execFile } from 'node:child_process';
import { closeSync, constants, openSync, rmSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from '@synod/base';
import { errnoOf, messageOf } from '../platform/platform.js';

/** Both ends of a pipe. The writing end is for a child; the reading end doesn't block. */
export interface PipeEnds {
  readonly readFd: number;
  readonly writeFd: number;
}

/** Pipes created per run of `mkfifo`: enough for 32 attempts, since each run costs a process start. */
const BATCH = 64;

/**
 * Provides real pipes for the commands' output. Node gives its children unix sockets instead, and a socket can't be
 * opened by name, so `echo oops > /dev/stderr` would fail in every job. Node can't create pipes itself, so `mkfifo`
 * creates named pipes in batches. Each name is removed as soon as both ends are open.
 */
export class FifoPool {
  #names: string[] = [];
  #created = 0;
  #refill: Promise<void> | undefined;
  #unavailable = false;

  constructor(
    readonly directory: string,
    readonly modules: { readonly log: Logger },
  ) {}

  /**
   * Opens a pipe. Returns undefined if the host has no `mkfifo`, and the caller falls back to sockets. Throws if the
   * host is out of a resource.
   */
  async take(): Promise<PipeEnds | undefined> {
    while (this.#names.length === 0 && !this.#unavailable) {
      this.#refill ??= this.#createBatch().finally(() => (this.#refill = undefined));
      await this.#refill;
    }
    const name = this.#names.pop();
    if (name === undefined) return undefined;
    let readFd: number | undefined;
    try {
      // Open the reading end first and non-blocking. With a reader present, opening the writing end doesn't block.
      readFd = openSync(name, constants.O_RDONLY | constants.O_NONBLOCK);
      return { readFd, writeFd: openSync(name, constants.O_WRONLY) };
    } catch (error) {
      if (readFd !== undefined) closeSync(readFd);
      throw error;
    } finally {
      unlinkSync(name);
    }
  }

  dispose(): void {
    for (const name of this.#names.splice(0)) rmSync(name, { force: true });
  }

  #createBatch(): Promise<void> {
    const names = Array.from({ length: BATCH }, () => join(this.directory, `fifo.${process.pid}.${this.#created++}`));
    for (const name of names) rmSync(name, { force: true });
    return new Promise((resolve, reject) => {
      execFile('mkfifo', ['-m', '600', ...names], (error) => {
        if (error === null) {
          this.#names.push(...names);
          return resolve();
        }
        for (const name of names) rmSync(name, { force: true });
        const shortage = this.#shortage(error);
        if (shortage !== undefined) return reject(shortage);
        this.#unavailable = true;
        this.modules.log.warn({ error: messageOf(error) }, 'no mkfifo: jobs get sockets as stdout and stderr');
        resolve();
      });
    });
  }

  /** Returns the resource shortage that made `mkfifo` fail, or undefined if `mkfifo` or named pipes are unsupported. */
  #shortage(error: Error): Error | undefined {
    // A failed spawn has an errno. A failed run doesn't, so write a probe file, which fails for the same reason.
    if (errnoOf(error) !== '') return errnoOf(error) === 'ENOENT' ? undefined : error;
    const name = join(this.directory, `probe.${process.pid}`);
    try {
      writeFileSync(name, '-');
      return undefined;
    } catch (cause) {
      return cause as Error;
    } finally {
      rmSync(name, { force: true });
    }
  }
}
