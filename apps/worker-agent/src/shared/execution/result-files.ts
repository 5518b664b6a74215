import {
  closeSync,
  constants,
  createReadStream,
  fstatSync,
  lstatSync,
  openSync,
  readSync,
  rmSync,
  type ReadStream,
} from 'node:fs';
import { chown, mkdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { RESULT_MAX_BYTES, VALUE_MAX_BYTES } from '@synod/wire/limits';
import { errnoOf } from '../platform/platform.js';
import { isShortage } from '../platform/errors.js';
import { masked, Masker } from '../secrets/masker.js';

/**
 * The result that a job's command wrote to its result file, in base64, or else the reason why the file can't be read.
 * `byHost` is true if the worker's machine caused the problem, not the job. With `isLarge`, the result is in the
 * attempt's `largeResultFile` instead. `resultMasked` is set if the job has secrets, and says whether any was in the result.
 */
export type LeftResult =
  | { readonly result: string; readonly isLarge?: true; readonly resultMasked?: boolean }
  | { readonly problem: string; readonly byHost?: true };

/** The names of the directories `$SYNOD_RESULTS` and `$SYNOD_INPUTS`. */
export const RESULTS_DIRECTORY = 'results';
export const INPUTS_DIRECTORY = 'inputs';

interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/** Manages an attempt's `$SYNOD_RESULT`, `$SYNOD_RESULTS`, `$SYNOD_INPUTS` and `$SYNOD_WEBHOOK_BODY`. */
export class ResultFiles {
  private readonly own: string;
  private readonly earlier: string;
  private hasEarlier = false;
  private inputs: string | undefined;
  private webhookBody: string | undefined;

  /**
   * `directory` is private to the attempt and writable by its command. `owner` is the user that the command runs as. It
   * is undefined if the command runs as the same user as this process. `largeResultFile` is set if the cluster has a
   * value store.
   */
  constructor(
    private readonly directory: string,
    private readonly owner: Owner | undefined,
    private readonly largeResultFile?: string,
  ) {
    this.own = join(directory, 'result');
    this.earlier = join(directory, RESULTS_DIRECTORY);
  }

  get variables(): Readonly<Record<string, string>> {
    return {
      SYNOD_RESULT: this.own,
      ...(this.hasEarlier ? { SYNOD_RESULTS: this.earlier } : {}),
      ...(this.inputs === undefined ? {} : { SYNOD_INPUTS: this.inputs }),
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
    if (this.largeResultFile === undefined) return;
    // A step without inputs gets the directory too, or `$SYNOD_INPUTS/STEP` would name a path in the root directory.
    this.inputs = join(this.directory, INPUTS_DIRECTORY);
    await mkdir(this.inputs, { recursive: true, mode: 0o700 });
    await this.handOver(this.inputs);
  }

  /** Writes a webhook's body to a file for the command to read. Like `provide`, call it before the command starts. */
  async provideWebhookBody(body: Buffer): Promise<void> {
    this.webhookBody = join(this.directory, 'webhook-body');
    await writeFile(this.webhookBody, body, { mode: 0o600 });
    await this.handOver(this.webhookBody);
  }

  /**
   * Reads the result file after the command has exited. This process may run as root, so a job could trick it into
   * reading a protected file. It therefore refuses symlinks, pipes and files of other users. Never throws. The
   * directory may be moved as soon as this method returns, even if it returns a promise.
   */
  take(hidden: readonly Buffer[]): LeftResult | Promise<LeftResult> {
    let fd: number | undefined;
    try {
      // Most commands write no result file. Check for that with `lstat`, which works even if file descriptors have run
      // out.
      if (lstatSync(this.own, { throwIfNoEntry: false }) === undefined) return { result: '' };
      fd = openSync(this.own, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
      const found = fstatSync(fd);
      if (!found.isFile() || found.uid !== (this.owner?.uid ?? found.uid)) return { problem: NO_FILE };
      const bytes = Buffer.alloc(Math.min(found.size, RESULT_MAX_BYTES));
      const written = bytes.subarray(0, readSync(fd, bytes));
      const result = masked(written, hidden);
      const size = Math.max(found.size, result.length);
      // If the job has secrets, delete its result file. The secrets are masked in the result that this method returns,
      // but the file may still contain them in plain text.
      if (hidden.length > 0) rmSync(this.own);
      if (size <= RESULT_MAX_BYTES) {
        return {
          result: result.toString('base64'),
          ...(hidden.length > 0 && { resultMasked: !result.equals(written) }),
        };
      }
      if (this.largeResultFile === undefined) return { problem: `${tooLarge(size, RESULT_MAX_BYTES)}: ${NEEDS_STORE}` };
      if (size > VALUE_MAX_BYTES) return { problem: `${tooLarge(size, VALUE_MAX_BYTES)}: ${USE_OUTPUTS}` };
      rmSync(this.own, { force: true });
      const source = createReadStream('', { fd, start: 0, end: found.size - 1 });
      fd = undefined;
      return keepLargeResult(source, this.largeResultFile, hidden);
    } catch (error) {
      return errnoOf(error) === 'ENOENT' ? { result: '' } : problemOf(error);
    } finally {
      if (fd !== undefined) closeSync(fd);
    }
  }

  private async handOver(path: string): Promise<void> {
    if (this.owner !== undefined) await chown(path, this.owner.uid, this.owner.gid);
  }
}

const NO_FILE = '$SYNOD_RESULT is not a regular file owned by the command: write the result into it';
const NEEDS_STORE = 'give the coordinators a --value-store, or write only the location of the data to $SYNOD_RESULT';
const USE_OUTPUTS = "write the data to a file, and name that in the command's outputs";

function tooLarge(sizeBytes: number, maxBytes: number): string {
  return `its result has ${sizeBytes} bytes, more than ${maxBytes}`;
}

function problemOf(error: unknown): LeftResult {
  if (isShortage(error)) return { problem: `the host could not read its result (${errnoOf(error)})`, byHost: true };
  return { problem: `${NO_FILE} (${errnoOf(error)})` };
}

/** Copies a result to `target` with its secrets masked, a chunk at a time. Closes `source`. Never rejects. */
async function keepLargeResult(source: ReadStream, target: string, hidden: readonly Buffer[]): Promise<LeftResult> {
  const masker = new Masker(hidden);
  async function* content(): AsyncGenerator<Buffer> {
    for await (const chunk of source) yield masker.push(chunk as Buffer);
    yield masker.end();
  }
  try {
    await rm(target, { force: true });
    await writeFile(target, content(), { flag: 'wx', mode: 0o600 });
    const { size } = await stat(target);
    if (size > VALUE_MAX_BYTES) return { problem: `${tooLarge(size, VALUE_MAX_BYTES)}: ${USE_OUTPUTS}` };
    return { result: '', isLarge: true, ...(hidden.length > 0 && { resultMasked: masker.hasMasked }) };
  } catch (error) {
    return problemOf(error);
  } finally {
    source.destroy();
  }
}
