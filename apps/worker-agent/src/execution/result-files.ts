import { closeSync, constants, fstatSync, lstatSync, openSync, readSync, rmSync } from 'node:fs';
import { chown, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { RESULT_MAX_BYTES } from '@synod/wire/limits';
import { errnoOf } from '../platform/platform.js';
import { isShortage } from '../guard/errors.js';
import { masked } from '../secrets/masker.js';

/**
 * The result that a job's command wrote to its result file, in base64, or else the reason why the file can't be read.
 * `byHost` is true if the worker's machine caused the problem, not the job.
 */
export type LeftResult = { readonly result: string } | { readonly problem: string; readonly byHost?: true };

interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/** Manages an attempt's `$SYNOD_RESULT` file, `$SYNOD_RESULTS` directory and `$SYNOD_WEBHOOK_BODY` file. */
export class ResultFiles {
  private readonly own: string;
  private readonly earlier: string;
  private hasEarlier = false;
  private webhookBody: string | undefined;

  /**
   * `directory` is private to the attempt and writable by its command. `owner` is the user that the command runs as. It
   * is undefined if the command runs as the same user as this process.
   */
  constructor(
    private readonly directory: string,
    private readonly owner: Owner | undefined,
  ) {
    this.own = join(directory, 'result');
    this.earlier = join(directory, 'results');
  }

  get variables(): Readonly<Record<string, string>> {
    return {
      SYNOD_RESULT: this.own,
      ...(this.hasEarlier ? { SYNOD_RESULTS: this.earlier } : {}),
      ...(this.webhookBody === undefined ? {} : { SYNOD_WEBHOOK_BODY: this.webhookBody }),
    };
  }

  /**
   * Writes the results of earlier workflow steps to files for the command to read. Call it before the command starts,
   * while no job process can tamper with the directory.
   */
  async provide(results: Readonly<Record<string, string>>): Promise<void> {
    this.hasEarlier = true;
    await mkdir(this.earlier, { recursive: true, mode: 0o700 });
    for (const [name, text] of Object.entries(results)) {
      const path = join(this.earlier, encodeURIComponent(name));
      await writeFile(path, text, { mode: 0o600 });
      await this.handOver(path);
    }
    await this.handOver(this.earlier);
  }

  /** Writes a webhook's body to a file for the command to read. Like `provide`, call it before the command starts. */
  async provideWebhookBody(body: Buffer): Promise<void> {
    this.webhookBody = join(this.directory, 'webhook-body');
    await writeFile(this.webhookBody, body, { mode: 0o600 });
    await this.handOver(this.webhookBody);
  }

  /**
   * Reads the result file after the command has exited. This process may run as root, so a job could trick it into
   * reading a protected file. It therefore refuses symlinks, pipes and files of other users. Never throws.
   */
  take(hidden: readonly Buffer[]): LeftResult {
    let fd: number | undefined;
    try {
      // Most commands write no result file. Check for that with `lstat`, which works even if file descriptors have run
      // out.
      if (lstatSync(this.own, { throwIfNoEntry: false }) === undefined) return { result: '' };
      fd = openSync(this.own, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
      const stat = fstatSync(fd);
      if (!stat.isFile() || stat.uid !== (this.owner?.uid ?? stat.uid)) return { problem: NO_FILE };
      const bytes = Buffer.alloc(Math.min(stat.size, RESULT_MAX_BYTES));
      const result = masked(bytes.subarray(0, readSync(fd, bytes)), hidden);
      const size = Math.max(stat.size, result.length);
      // If the job has secrets, delete its result file. The secrets are masked in the result that this method returns,
      // but the file may still contain them in plain text.
      if (hidden.length > 0) rmSync(this.own);
      if (size <= RESULT_MAX_BYTES) return { result: result.toString('base64') };
      return {
        problem: `its result has ${size} bytes, more than ${RESULT_MAX_BYTES}: store it elsewhere, and write its location to $SYNOD_RESULT`,
      };
    } catch (error) {
      if (isShortage(error)) return { problem: `the host could not read its result (${errnoOf(error)})`, byHost: true };
      return errnoOf(error) === 'ENOENT' ? { result: '' } : { problem: `${NO_FILE} (${errnoOf(error)})` };
    } finally {
      if (fd !== undefined) closeSync(fd);
    }
  }

  private async handOver(path: string): Promise<void> {
    if (this.owner !== undefined) await chown(path, this.owner.uid, this.owner.gid);
  }
}

const NO_FILE = '$SYNOD_RESULT is not a regular file owned by the command: write the result into it';
