import { readdirSync } from 'node:fs';
import { NO_TAILS, tailsIn, type Tails } from '../assignments/attempt-report.js';
import { attemptDirectory, readJsonFile, writeJsonFile, type DataDirectory } from './data-directory.js';
import type { AttemptEnding, AttemptProcess } from '../guard/guard-protocol.js';
import { errnoOf } from '../platform/platform.js';

/** Access to the files that the guard writes for each attempt. The files outlive the guard. */
export class AttemptFiles {
  constructor(readonly directory: DataDirectory) {}

  /** Returns the last bytes of the output, or empty tails on a read error, which must not block the end report. */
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
   * Writes the ending of an attempt whose guard died. If the disk is full, the next agent finds the attempt unfinished
   * and ends it again.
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
