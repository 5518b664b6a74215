import { damaged } from '../record-declarations/shape.js';

/** Throws `recordDamaged` with this problem unless the condition holds. */
export function check(condition: boolean, problem: string): void {
  if (!condition) throw damaged(problem);
}

export function requireRestored<Entry>(entry: Entry | undefined): Entry {
  if (entry === undefined) throw damaged('has a row that is there twice, or of another group');
  return entry;
}
