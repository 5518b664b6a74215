import { createReadStream, existsSync } from 'node:fs';
import { rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock, Logger } from '@synod/base';
import { attemptRefToWire } from '@synod/contracts';
import type { AttemptRef, Output, ValueRef } from '@synod/jobs';
import { SourceChangedError, sourceOfBytes, ValueTransferError } from '@synod/rpc';
import type { AttemptValues, ValueSource } from '@synod/rpc';
import type { ReportedEnding } from '../../shared/reports/attempt-report.js';
import { outsideDirectory } from '../../shared/execution/work-directory.js';
import type { AttemptEnding, ValuesToStore } from '../../shared/protocol/guard-protocol.js';
import { appendNote, joinMessages } from '../../shared/output/append-note.js';
import { messageOf } from '../../shared/platform/platform.js';
import {
  attemptDirectory,
  attemptKey,
  type AttemptDirectory,
  type DataDirectory,
} from '../../shared/storage/data-directory.js';
import { outputChanged, ValueError } from './errors.js';
import { findOutputs, type OutputPlace } from './output-sources.js';

export interface ValueStorerModules {
  readonly values: Pick<AttemptValues, 'uploadUntilStored'>;
  readonly clock: Clock;
  readonly log: Logger;
  /** Called with the size of the outputs that an attempt leaves in its directory. */
  onStored(bytes: number): void;
}

type Upload = (source: ValueSource) => Promise<ValueRef>;

/** Uploads the outputs and the large result of an attempt that has succeeded. */
export class ValueStorer {
  constructor(
    readonly directory: DataDirectory,
    readonly modules: ValueStorerModules,
  ) {}

  /**
   * Resolves with the ending to report. It waits for as long as the store is unavailable or full, because giving up
   * would repeat the job's effects. Never rejects. After an abort, the result means nothing.
   */
  async store(
    ref: AttemptRef,
    pending: AttemptEnding,
    toStore: ValuesToStore,
    signal: AbortSignal,
  ): Promise<ReportedEnding> {
    const key = attemptKey(ref.jobId, ref.attempt);
    const files = attemptDirectory(this.directory, key);
    const { clock, log } = this.modules;
    const { result, ...ending } = pending;
    try {
      const upload = this.#uploader(ref, files, signal);
      const outputs = await this.#storeOutputs(files, toStore, upload, signal);
      const stored = toStore.storesResult
        ? { resultRef: await upload(await resultSource(files, result)), ...(toStore.copiesResult && { result }) }
        : { result };
      await rm(files.largeResultFile, { force: true });
      const success = { outcome: 'succeeded', message: toStore.message, finishedAtMs: clock.wallMs() } as const;
      return { ...ending, ...success, ...stored, ...(outputs.length === 0 ? {} : { outputs }) };
    } catch (error) {
      if (!signal.aborted) log.warn({ key, error: messageOf(error) }, 'the values of an attempt were not stored');
      const failure = failureOf(error);
      const message = joinMessages(failure.message, toStore.message);
      return { ...ending, ...failure, exitCode: null, finishedAtMs: clock.wallMs(), message };
    }
  }

  #uploader(ref: AttemptRef, files: AttemptDirectory, signal: AbortSignal): Upload {
    const { values, clock, log } = this.modules;
    let noting: Promise<void> | undefined;
    const noteWait = ({ message }: Error): Promise<void> => {
      log.warn({ key: attemptKey(ref.jobId, ref.attempt), error: message }, 'an attempt waits for the value store');
      const note = `synod: the job has succeeded, and waits to store its outputs or result: ${message}\n`;
      // A note that can't be written is no reason to give up the attempt.
      return appendNote(files.root, note, clock.wallMs()).catch(() => undefined);
    };
    return async (source) => {
      const onWait = (cause: Error): void => void (noting ??= noteWait(cause));
      const value = await values.uploadUntilStored(attemptRefToWire(ref), source, signal, onWait);
      await noting;
      return value;
    };
  }

  async #storeOutputs(
    files: AttemptDirectory,
    toStore: ValuesToStore,
    upload: Upload,
    signal: AbortSignal,
  ): Promise<Output[]> {
    if (toStore.outputs.length === 0) return [];
    // The mark lets the pruner delete the outputs before any logs. Without it they only stay longer.
    await writeFile(files.preparedFile, '').catch(() => undefined);
    const sources = await findOutputs(placeOf(files, toStore), toStore.outputs, signal);
    const outputs: Output[] = [];
    for (const source of sources) {
      const value = await upload(source).catch((error: unknown) => {
        throw error instanceof SourceChangedError ? outputChanged(source.output.path) : error;
      });
      outputs.push({ ...source.output, value });
    }
    this.modules.onStored(outputs.reduce((sum, { value }) => sum + value.sizeBytes, 0));
    return outputs;
  }
}

function placeOf(files: AttemptDirectory, { cwd, subdirectory = '', user }: ValuesToStore): OutputPlace {
  if (cwd !== undefined) return { directory: cwd, isChosenByJob: true, user };
  const outside = outsideDirectory(files);
  const isOutside = outside !== undefined && existsSync(join(outside, 'work'));
  return { directory: isOutside ? join(outside, 'work') : files.work, subdirectory, isChosenByJob: false, user };
}

async function resultSource({ largeResultFile }: AttemptDirectory, inline: string | undefined): Promise<ValueSource> {
  if (inline !== undefined) return sourceOfBytes(Buffer.from(inline, 'base64'));
  return { sizeBytes: (await stat(largeResultFile)).size, open: () => createReadStream(largeResultFile) };
}

/** An attempt fails if its job is at fault. Otherwise it is lost, so that the job runs again. */
function failureOf(error: unknown): Pick<ReportedEnding, 'outcome' | 'message' | 'errorType'> {
  if (error instanceof ValueError) {
    const type = error.code === 'outputMissing' ? ({ errorType: 'outputMissing' } as const) : {};
    return { outcome: 'failed', message: error.message, ...type };
  }
  const isRefused = error instanceof ValueTransferError && error.code === 'refused';
  const message = `its outputs or result could not be stored: ${messageOf(error)}`;
  return { outcome: isRefused ? 'failed' : 'lost', message };
}
