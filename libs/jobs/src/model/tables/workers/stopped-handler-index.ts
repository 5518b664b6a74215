import type { ListedHandler } from '../../records/workers/stopped-handler.js';

/** Finds stopped handlers by the jobs, unique keys and schedules that they work for. */
export class StoppedHandlerIndex extends Map<string, Set<ListedHandler>> {
  add(handler: ListedHandler, terms: readonly string[]): void {
    for (const term of terms) this.set(term, (this.get(term) ?? new Set<ListedHandler>()).add(handler));
  }

  remove(handler: ListedHandler, terms: readonly string[]): void {
    for (const term of terms) {
      const indexed = this.get(term);
      indexed?.delete(handler);
      if (indexed?.size === 0) this.delete(term);
    }
  }
}
