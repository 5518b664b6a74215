import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { AttemptRef, ExecTask } from '@synod/jobs';
import type { AttemptValues } from '@synod/rpc';
import { requireRoom } from '@synod/storage';
import type { ReportedEnding } from '../../shared/reports/attempt-report.js';
import type { WorkerRules } from '../config/worker-rules.js';
import { NOT_EXECUTABLE } from '../../shared/execution/executable.js';
import { INPUTS_DIRECTORY } from '../../shared/execution/result-files.js';
import { findUser, type HostUser } from '../../shared/platform/user.js';
import {
  createOutsideWorkDirectory,
  HANDED_DIRECTORY,
  removeInputs,
  removeWorkDirectory,
} from '../../shared/execution/work-directory.js';
import { GuardError } from '../../shared/platform/errors.js';
import { messageOf } from '../../shared/platform/platform.js';
import { attemptDirectory, attemptKey } from '../../shared/storage/data-directory.js';
import type { AttemptDirectory, DataDirectory } from '../../shared/storage/data-directory.js';
import { ValueError } from '../values/errors.js';
import { InputFiles } from '../values/input-files.js';
import type { StoredInputs } from '../values/stored-inputs.js';
import type { BundleSource } from './bundle-download.js';
import { changeOwner, forbidExecution, placeBundle, placeFile } from './directory-contents.js';
import type { Download, DownloadCache } from './download-cache.js';
import { PreparationError } from './errors.js';
import { UrlDownload, type UrlDownloadModules } from './url-download.js';

export interface DirectoryPreparerOptions {
  readonly directory: DataDirectory;
  readonly rules: WorkerRules;
  /** The size of the largest file that a job may fetch. */
  readonly maxFetchBytes: number;
}

export interface DirectoryPreparerModules extends UrlDownloadModules {
  readonly cache: DownloadCache;
  readonly bundles: BundleSource;
  readonly values: Pick<AttemptValues, 'download'>;
  /** Called with the size of the files that an attempt has been given. */
  onPrepared(bytes: number): void;
}

/** Why an attempt ends before its command starts. */
export type PreparationFailure = Pick<
  ReportedEnding,
  'outcome' | 'message' | 'exitCode' | 'errorType' | 'isFinal' | 'waitsForValueStore'
>;

/**
 * Creates the directories of an attempt that has `files`, `fetch` or stored inputs, and fills them. It starts nothing:
 * the guard later opens the directories to the job's user, and runs the command there.
 */
export class DirectoryPreparer {
  /** The latest unfinished work on each attempt's directory, by key. */
  readonly #latestWork = new Map<string, Promise<unknown>>();

  constructor(
    readonly options: DirectoryPreparerOptions,
    readonly modules: DirectoryPreparerModules,
  ) {}

  /**
   * Resolves with undefined when the directory is ready. After a failure or an abort it removes the directory, and
   * resolves with the cause. Never rejects.
   */
  prepare(
    ref: AttemptRef,
    task: ExecTask,
    signal: AbortSignal,
    inputs?: StoredInputs,
  ): Promise<PreparationFailure | undefined> {
    return this.#inTurn(attemptKey(ref.jobId, ref.attempt), () => this.#prepare(ref, task, signal, inputs));
  }

  async #prepare(
    ref: AttemptRef,
    task: ExecTask,
    signal: AbortSignal,
    inputs?: StoredInputs,
  ): Promise<PreparationFailure | undefined> {
    const key = attemptKey(ref.jobId, ref.attempt);
    const files = attemptDirectory(this.options.directory, key);
    try {
      // A container mounts the directory wherever it is, and the guard hands it over to the container's user.
      const isPlain = task.image === undefined;
      const owner = isPlain ? await otherUser(task.user || this.options.rules.jobUser) : undefined;
      const work = await this.#createDirectory(files, owner);
      // Otherwise an allowed program that calls another by name could be led to one of these files.
      const forbidsExecution = isPlain && this.options.rules.allowCommands !== undefined;
      const bytes = await this.#fill(work, ref, task, signal);
      if (forbidsExecution) await forbidExecution(work);
      if (owner !== undefined) await changeOwner(work, owner);
      if (inputs !== undefined) {
        // This is the directory in which the guard puts the attempt's result files.
        const handed = isPlain && owner === undefined ? files.root : join(dirname(work), HANDED_DIRECTORY);
        await new InputFiles(handed, ref, this.modules.values, signal).place(inputs);
        if (forbidsExecution) await forbidExecution(join(handed, INPUTS_DIRECTORY));
        if (owner !== undefined) await changeOwner(handed, owner);
      }
      this.modules.onPrepared(bytes);
      return undefined;
    } catch (error) {
      const { log } = this.modules;
      if (!signal.aborted) log.warn({ key, error: messageOf(error) }, 'the files of an attempt were not prepared');
      // The pruner removes whatever is left after an error.
      await removeWorkDirectory(files).catch(() => undefined);
      return failureOf(error);
    }
  }

  /** Deletes the inputs of an attempt that has ended. Never rejects. */
  async removeInputs(key: string): Promise<void> {
    await this.#inTurn(key, () => removeInputs(attemptDirectory(this.options.directory, key))).catch(
      (error: unknown) => {
        this.modules.log.warn({ key, error: messageOf(error) }, 'the inputs of an attempt were not removed');
      },
    );
  }

  /**
   * Runs `work` after all earlier work on the same directory. A recalled attempt shares its directory with the job's next
   * attempt, whose files its clean-up must not remove.
   */
  async #inTurn<Result>(key: string, work: () => Promise<Result>): Promise<Result> {
    const result = this.#latestWork.get(key)?.then(work, work) ?? work();
    this.#latestWork.set(key, result);
    try {
      return await result;
    } finally {
      if (this.#latestWork.get(key) === result) this.#latestWork.delete(key);
    }
  }

  async #createDirectory(files: AttemptDirectory, owner: HostUser | undefined): Promise<string> {
    // An attempt number is used again after a recall, and by a cluster that was restored from a backup.
    await removeWorkDirectory(files);
    await mkdir(files.work, { recursive: true, mode: 0o700 });
    await writeFile(files.preparedFile, '');
    return owner === undefined ? files.work : createOutsideWorkDirectory(files, this.options.rules.workDirectory);
  }

  /** Places the bundles and then the fetched files, each on top of the earlier ones. Returns their total size. */
  async #fill(work: string, ref: AttemptRef, task: ExecTask, signal: AbortSignal): Promise<number> {
    const { rules, maxFetchBytes } = this.options;
    let bytes = 0;
    for (const { sha256 } of task.files ?? []) bytes += await this.#addBundle(work, ref, sha256, signal);
    for (const file of task.fetch ?? []) {
      const download = new UrlDownload(file, { rules: rules.http, maxBytes: maxFetchBytes }, this.modules);
      bytes += await this.modules.cache.use(download, signal, (cached) => placeFile(cached, file, work, signal));
    }
    signal.throwIfAborted();
    return bytes;
  }

  async #addBundle(work: string, ref: AttemptRef, sha256: string, signal: AbortSignal): Promise<number> {
    const { cache, bundles } = this.modules;
    const download: Download = {
      name: `bundle-${sha256}`,
      writeTo: async (path, shared) => {
        const archive = await bundles(sha256, ref, shared);
        await requireRoom(dirname(path), archive.length, 'working');
        await writeFile(path, archive, { mode: 0o600 });
      },
    };
    for (;;) {
      try {
        return await cache.use(download, signal, (cached) => placeBundle(cached, sha256, work));
      } catch (error) {
        // A shared download is made in the name of the first attempt that asked. If that one has ended, ask again.
        if (!isRefusalOfOther(error, ref)) throw error;
      }
    }
  }
}

/** Returns the job's user if that user can't enter the agent's data directory. Throws GuardError. */
async function otherUser(name: string | undefined): Promise<HostUser | undefined> {
  if (name === undefined) return undefined;
  const user = await findUser(name);
  return process.getuid?.() === 0 && user.uid !== 0 ? user : undefined;
}

function isRefusalOfOther(error: unknown, ref: AttemptRef): boolean {
  if (!(error instanceof PreparationError)) return false;
  return error.facts.code === 'attemptNotHeld' && !isDeepStrictEqual(error.facts.ref, ref);
}

/** An attempt fails if its job is at fault. Otherwise it is lost, so that the job runs again, perhaps elsewhere. */
function failureOf(error: unknown): PreparationFailure {
  const message = messageOf(error);
  if (error instanceof GuardError) return { outcome: 'failed', message, exitCode: NOT_EXECUTABLE };
  if (error instanceof PreparationError && error.code === 'fetchFailed') {
    return { outcome: 'failed', message, exitCode: null };
  }
  if (error instanceof ValueError) return failureOfInput(error);
  const cause = `its files could not be prepared: ${message}`;
  return { outcome: 'lost', message: cause, exitCode: null, errorType: 'notStarted' };
}

function failureOfInput({ facts: { code }, message }: ValueError): PreparationFailure {
  const failure = { outcome: 'failed', message, exitCode: null } as const;
  if (code === 'storeUnavailable') return { ...failure, waitsForValueStore: true };
  const isLost = code === 'valueMissing' || code === 'valueDamaged' || code === 'valueExpired';
  return { ...failure, isFinal: true, ...(isLost ? { errorType: code } : {}) };
}
