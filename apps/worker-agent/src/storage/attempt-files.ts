import { readdirSync } from 'node:fs';
import { NO_TAILS, tailsIn, type Tails } from '../assignments/attempt-report.js';
import { attemptDirectory, readJsonFile, writeJsonFile, type DataDirectory } from './data-directory.js';
import type { AttemptEnding, AttemptProcess } from '../guard/guard-protocol.js';
import { errnoOf } from '../platform/platform.js';

/** Access to the files that the guard writes for each attempt. The files outlive the guard. */
export class AttemptFiles {
  constructor(readonly directory: DataDirectory) {}

  /**
   * Returns the last bytes of an attempt's stdout and stderr. A read error gives empty results instead of throwing, so
   * that the attempt's end can still be reported.
   */
  tails(key: string): Tails {
    try {
      return tailsIn(attemptDirectory(this.directory, key).root);
    } catch {
      return NO_TAILS;
    }
  }

  ending(key: string): AttemptEnding | undefined {
    return readJsonFile(attemptDirectory(this.directory, key).endedFile) as AttemptEnding | undefined;
  }

  /**
   * Records on disk how an attempt ended, when the guard process that ran it died before doing so. If the disk is full,
   * nothing is recorded, and the next agent process ends the attempt again.
   */
  keepEnding(key: string, ending: AttemptEnding): void {
    const files = attemptDirectory(this.directory, key);
    try {
      if (readJsonFile(files.startedFile) !== undefined) writeJsonFile(files.endedFile, ending);
    } catch (error) {
      if (errnoOf(error) === '') throw error;
    }
  }

  process(key: string): AttemptProcess | null {
    return (readJsonFile(attemptDirectory(this.directory, key).startedFile) as AttemptProcess | undefined) ?? null;
  }

  /** Attempts that have a start file but no end file: they are still running, or their guard died. */
  unfinished(): AttemptProcess[] {
    return this.keys().flatMap((key) => {
      const started = this.process(key);
      return started === null || this.ending(key) !== undefined ? [] : [started];
    });
  }

  /** Keys of all attempts that have a directory. */
  keys(): string[] {
    try {
      return readdirSync(this.directory.attempts).map((name) => decodeURIComponent(name));
    } catch (error) {
      if (errnoOf(error) === 'ENOENT') return [];
      throw error;
    }
  }
}
