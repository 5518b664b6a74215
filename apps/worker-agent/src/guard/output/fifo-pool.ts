import { execFile } from 'node:child_process';
import { rmSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from '@synod/base';
import { errnoOf, messageOf } from '../../shared/platform/platform.js';
import { ReusableFifos, type PipeEnds } from './reusable-fifos.js';

/** How many named pipes one run of `mkfifo` creates. Creating many at once avoids starting a process per job. */
const BATCH = 64;

/**
 * Provides real pipes for the stdout and stderr of jobs. By default, Node connects a child process through Unix
 * sockets. A socket can't be reopened by path, so `echo oops > /dev/stderr` would fail in every job. Node has no API to
 * create a pipe, so this class runs `mkfifo` to create named pipes in batches. It unlinks each named pipe as soon as
 * both ends are open, and reuses the pipes of finished commands where it can.
 *
 * On macOS, jobs keep the sockets. `/dev/stderr` works with a socket there, and Node would never see the end of a named
 * pipe.
 */
export class FifoPool {
  readonly #reusable = new ReusableFifos();
  #names: string[] = [];
  #created = 0;
  #refill: Promise<void> | undefined;
  #unavailable = process.platform === 'darwin';

  constructor(
    readonly directory: string,
    readonly modules: { readonly log: Logger },
    readonly program = 'mkfifo',
  ) {}

  /**
   * Opens a pipe. Returns undefined on macOS or without `mkfifo`; the caller then uses a socket instead. Throws if the
   * host has run out of a resource, such as disk space.
   */
  async take(): Promise<PipeEnds | undefined> {
    const reused = this.#reusable.take();
    if (reused !== undefined) return reused;
    while (this.#names.length === 0 && !this.#unavailable) {
      this.#refill ??= this.#createBatch().finally(() => (this.#refill = undefined));
      await this.#refill;
    }
    const name = this.#names.pop();
    if (name === undefined) return undefined;
    try {
      return this.#reusable.open(name);
    } finally {
      unlinkSync(name);
    }
  }

  dispose(): void {
    this.#reusable.dispose();
    for (const name of this.#names.splice(0)) rmSync(name, { force: true });
  }

  #createBatch(): Promise<void> {
    const names = Array.from({ length: BATCH }, () => join(this.directory, `fifo.${process.pid}.${this.#created++}`));
    for (const name of names) rmSync(name, { force: true });
    return new Promise((resolve, reject) => {
      execFile(this.program, ['-m', '600', ...names], (error) => {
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

  /**
   * Finds out why `mkfifo` failed. Returns an error if the host is out of a resource, such as disk space. Returns
   * undefined if the host simply has no `mkfifo` or doesn't support named pipes.
   */
  #shortage(error: Error): Error | undefined {
    // An error from spawning `mkfifo` has an error code, which gives the cause. A `mkfifo` that ran and then failed
    // gives no code. In that case, find the cause by trying to create an ordinary file in the same directory.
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
