import { problemAt, type Problem } from '../problems.js';
import { counted } from './counted.js';
import type { FilePlace } from './file-place.js';

interface Occurrences {
  readonly first: FilePlace;
  count: number;
}

/** The comment with which an author says that a line is meant as it stands. */
const IGNORE_COMMENT = /\s# *synod-ignore\b/;

/**
 * Collects what a cluster would accept in job files, but what probably doesn't do what the author expects. A notice is
 * only printed, and an error makes the file invalid. The author can turn off both for a line.
 */
export class Notices {
  private readonly byText = new Map<string, Occurrences>();
  private readonly errorsByLine = new Map<string, Problem>();
  private readonly ignoredLines = new Map<string, ReadonlySet<number>>();

  /** Finds the lines of a file that have the comment `# synod-ignore`, and so get no notices or errors. */
  readComments(file: string, text: string): void {
    if (!IGNORE_COMMENT.test(text)) return;
    const lines = text.split('\n').flatMap((line, index) => (IGNORE_COMMENT.test(line) ? [index + 1] : []));
    this.ignoredLines.set(file, new Set(lines));
  }

  ignores(place: FilePlace): boolean {
    return this.ignoredLines.get(place.file)?.has(place.line()) ?? false;
  }

  add(place: FilePlace, text: string): void {
    if (this.ignores(place)) return;
    const known = this.byText.get(text);
    if (known === undefined) this.byText.set(text, { first: place, count: 1 });
    else known.count += 1;
  }

  /** A line that several jobs inherit is reported once. */
  addError(place: FilePlace, text: string): void {
    const key = `${place.position()} ${text}`;
    if (this.ignores(place) || this.errorsByLine.has(key)) return;
    this.errorsByLine.set(key, problemAt(place, `${String(place)} ${text}`));
  }

  errors(): Problem[] {
    return [...this.errorsByLine.values()];
  }

  /** Returns one line for each distinct text, however many jobs it applies to. The line names the first location. */
  lines(): string[] {
    return [...this.byText].map(([text, { first, count }]) => {
      const others = count === 1 ? '' : ` (also in ${counted(count - 1, 'other place', 'other places')})`;
      return `${String(first)} ${text}${others}`;
    });
  }
}
