import { readdirSync } from 'node:fs';
import { NO_TAILS, tailsIn, type Tails } from '../assignments/attempt-report.js';
import { attemptDirectory, readJsonFile, writeJsonFile, type DataDirectory } from './data-directory.js';
import type { AttemptEnding, AttemptProcess } from '../guard/guard-protocol.js';
import { errnoOf } from '../platform/platform.js';

/** What guards have written of attempts; it outlives them. */
export class AttemptFiles {
  constructor(readonly directory: DataDirectory) {}

  /** The last part of the output; nothing when it can't be read, for that is no reason to keep the end itself from the cluster. */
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

  /** Marks an attempt as ended whose guard could not. Without room for that the next agent finds it, and ends it once more. */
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

  /** Attempts that were started and of which no end is written: they run, or their guard died. */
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
