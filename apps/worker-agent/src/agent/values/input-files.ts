import { isUtf8 } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { appendFile, chmod, mkdir, open, readFile, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { BundleError, normalizeRelativePath, writeOutput } from '@synod/bundles';
import { attemptRefToWire } from '@synod/contracts';
import { asJson, membersOf } from '@synod/jobs';
import type { AttemptRef, Output, ValueRef } from '@synod/jobs';
import { ValueTransferError, type AttemptValues } from '@synod/rpc';
import { requireRoom, whileRoomLasts } from '@synod/storage';
import { INPUTS_DIRECTORY, RESULTS_DIRECTORY } from '../../shared/execution/result-files.js';
import { ValueError } from './errors.js';
import type { Origin, StoredInputs } from './stored-inputs.js';

/**
 * Fills `$SYNOD_INPUTS` and `$SYNOD_RESULTS` of one attempt from the value store. No job can enter these directories yet,
 * and no link is ever created in them.
 */
export class InputFiles {
  /** Holds a download until its hash has been checked. */
  readonly #temporary: string;

  constructor(
    /** The parent of both directories. */
    readonly directory: string,
    readonly ref: AttemptRef,
    readonly values: Pick<AttemptValues, 'download'>,
    readonly signal: AbortSignal,
  ) {
    this.#temporary = join(directory, 'download');
  }

  /** Throws {@link ValueError}, or an error of the file system. */
  async place({ outputs, results, resultLists }: StoredInputs): Promise<void> {
    for (const name of [INPUTS_DIRECTORY, RESULTS_DIRECTORY]) {
      await mkdir(join(this.directory, name), { recursive: true, mode: 0o700 });
    }
    try {
      for (const { output, ...origin } of outputs) await this.#placeOutput(output, origin);
      for (const { value, ...origin } of results) {
        if (origin.index !== undefined) continue;
        await this.#download(value, `the result of ${nameOf(origin)}`);
        await rename(this.#temporary, this.#resultFile(origin.step));
      }
      for (const [step, list] of Object.entries(resultLists)) await this.#placeList(step, list, results);
    } finally {
      await rm(this.#temporary, { force: true });
    }
  }

  async #placeOutput(output: Output, origin: Origin): Promise<void> {
    const what = `the output ${JSON.stringify(output.path)} of ${nameOf(origin)}`;
    const folder = join(this.directory, INPUTS_DIRECTORY, encodeURIComponent(origin.step), String(origin.index ?? ''));
    await this.#download(output.value, what);
    try {
      const target = join(folder, normalizeRelativePath(output.path));
      if (output.isDirectory) {
        const archive = whileRoomLasts(this.directory, createReadStream(this.#temporary), 'working');
        return await writeOutput(output, archive, target);
      }
      await mkdir(dirname(target), { recursive: true });
      await chmod(this.#temporary, output.executable ? 0o755 : 0o644);
      await rename(this.#temporary, target);
    } catch (error) {
      if (!(error instanceof BundleError)) throw error;
      throw new ValueError({ code: 'valueDamaged' }, `${what} (${output.value.sha256}) is damaged: ${error.message}`);
    }
  }

  /** Writes the list of a step's results, with one stored item in memory at a time. */
  async #placeList(step: string, list: string, results: StoredInputs['results']): Promise<void> {
    const stored = new Map(results.filter((it) => it.step === step).map(({ index, value }) => [index, value]));
    let text = '[';
    for (const [index, inline] of membersOf(list).entries()) {
      const value = stored.get(index);
      text += (index === 0 ? '' : ',') + (value === undefined ? inline : await this.#jsonOf(value, { step, index }));
      if (value === undefined) continue;
      await requireRoom(this.directory, value.sizeBytes, 'working');
      await appendFile(this.#resultFile(step), text, { mode: 0o600 });
      text = '';
    }
    await appendFile(this.#resultFile(step), `${text}]`, { mode: 0o600 });
  }

  async #jsonOf(value: ValueRef, origin: Origin): Promise<string> {
    const what = `the result of ${nameOf(origin)}`;
    await this.#download(value, what);
    const bytes = await readFile(this.#temporary);
    if (isUtf8(bytes)) return asJson(bytes.toString());
    throw new ValueError({ code: 'valueUnusable' }, `${what} is not UTF-8: a list of results takes text or JSON`);
  }

  #resultFile(step: string): string {
    return join(this.directory, RESULTS_DIRECTORY, encodeURIComponent(step));
  }

  async #download(value: ValueRef, what: string): Promise<void> {
    const file = await open(this.#temporary, 'a', 0o600);
    try {
      const sink = {
        start: () => file.truncate(),
        write: async (data: Uint8Array) => {
          await requireRoom(this.directory, data.length, 'working');
          await file.appendFile(data);
        },
      };
      await this.values.download(attemptRefToWire(this.ref), value, sink, this.signal);
    } catch (error) {
      throw error instanceof ValueTransferError ? downloadFailure(error, `${what} (${value.sha256})`) : error;
    } finally {
      await file.close();
    }
  }
}

function nameOf({ step, index }: Origin): string {
  return index === undefined ? `step ${step}` : `item ${index} of step ${step}`;
}

function downloadFailure(cause: ValueTransferError, what: string): Error {
  const { code } = cause.facts;
  const message = `${what} could not be downloaded: ${cause.message}`;
  if (code === 'unavailable') return new ValueError({ code: 'storeUnavailable' }, message, { cause });
  const isLost = code === 'valueMissing' || code === 'valueDamaged' || code === 'valueExpired';
  return isLost ? new ValueError({ code }, message, { cause }) : new Error(message, { cause });
}
