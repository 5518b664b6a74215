import { readdirSync } from 'node:fs';
import { NO_TAILS, tailsIn, type Tails } from '../../shared/reports/attempt-report.js';
import {
  attemptDirectory,
  readJsonFile,
  writeJsonFile,
  type DataDirectory,
} from '../../shared/storage/data-directory.js';
import type { AttemptEnding, AttemptProcess } from '../../shared/protocol/guard-protocol.js';
import { errnoOf } from '../../shared/platform/platform.js';

/**
 * Reads the files that record each attempt's start, output and end. They are written by the helper process that runs
 * jobs (the guard), and remain after that process exits.
 */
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
   * Writes an attempt's outcome to disk. Normally the helper process that runs jobs (the guard) does that; this is for
   * when the guard died first. If the disk is full, nothing is written, and the agent handles the attempt again after
   * its next start.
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

  /**
   * Returns the attempts whose start is recorded on disk but whose end is not. Either they are still running, or the
   * helper process that ran them (the guard) died.
   */
  unfinished(): AttemptProcess[] {
    return this.keys().flatMap((key) => {
      const started = this.process(key);
      return started === null || this.ending(key) !== undefined ? [] : [started];
    });
  }

  /** Returns the key (job id plus attempt number) of every attempt that has a directory on disk. */
  keys(): string[] {
    try {
      return readdirSync(this.directory.attempts).map((name) => decodeURIComponent(name));
    } catch (error) {
      if (errnoOf(error) === 'ENOENT') return [];
      throw error;
    }
  }
}
