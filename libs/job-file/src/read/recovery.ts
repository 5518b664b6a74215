import { JobFileError } from '../job-file-error.js';
import type { Problem } from '../problems.js';
import { isFields } from './fields.js';
import type { FilePlace } from './file-place.js';

/**
 * Decides what happens when an entry of a job file, such as one job or one schedule, is malformed. With `report`, the
 * error is reported and the entry is skipped. Without it, the error is thrown.
 */
export class Recovery {
  /** Whether any entry has been skipped. */
  hasSkipped = false;

  constructor(private readonly report?: (problem: Problem) => void) {}

  /** Runs the code that parses one entry. Returns false if the entry was skipped. */
  entry(parse: () => unknown): boolean {
    try {
      parse();
      return true;
    } catch (error) {
      if (this.report === undefined || !(error instanceof JobFileError)) throw error;
      this.report(error.problem);
      this.hasSkipped = true;
      return false;
    }
  }

  /** Parses a section that maps names to definitions, such as `queues`, one entry at a time. */
  section<Entry>(section: unknown, place: FilePlace, parse: (section: unknown, place: FilePlace) => Entry[]): Entry[] {
    const parts = isFields(section) ? Object.entries(section).map(([name, fields]) => ({ [name]: fields })) : [section];
    const entries: Entry[] = [];
    for (const part of parts) this.entry(() => entries.push(...parse(part, place)));
    return entries;
  }
}
