import { counted } from './counted.js';
import type { FilePlace } from './file-place.js';

interface Occurrences {
  readonly first: FilePlace;
  count: number;
}

/** Collects notices about parts of a job file that are valid, but probably don't do what the author expects. */
export class Notices {
  private readonly byText = new Map<string, Occurrences>();

  add(place: FilePlace, text: string): void {
    const known = this.byText.get(text);
    if (known === undefined) this.byText.set(text, { first: place, count: 1 });
    else known.count += 1;
  }

  /** Returns one line for each distinct text, however many jobs it applies to. The line names the first location. */
  lines(): string[] {
    return [...this.byText].map(([text, { first, count }]) => {
      const others = count === 1 ? '' : ` (also in ${counted(count - 1, 'other place', 'other places')})`;
      return `${String(first)} ${text}${others}`;
    });
  }
}
