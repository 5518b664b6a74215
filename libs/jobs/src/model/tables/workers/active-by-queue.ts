import { assert } from '@synod/base';

/** Counts the active attempts of each queue by worker. Derived from the attempts, and not stored. */
export class ActiveByQueue {
  private readonly byQueue = new Map<string, Map<string, number>>();

  add(queue: string, workerId: string): void {
    let byWorker = this.byQueue.get(queue);
    if (byWorker === undefined) {
      byWorker = new Map();
      this.byQueue.set(queue, byWorker);
    }
    byWorker.set(workerId, (byWorker.get(workerId) ?? 0) + 1);
  }

  remove(queue: string, workerId: string): void {
    const byWorker = this.byQueue.get(queue);
    const left = (byWorker?.get(workerId) ?? 0) - 1;
    assert(byWorker !== undefined && left >= 0, 'an active attempt is counted with its queue', () => queue);
    if (left > 0) byWorker.set(workerId, left);
    else byWorker.delete(workerId);
    if (byWorker.size === 0) this.byQueue.delete(queue);
  }

  /** Returns the queue's active attempts by worker id. Workers without any are left out. */
  of(queue: string): ReadonlyMap<string, number> {
    return this.byQueue.get(queue) ?? NONE;
  }

  /** Returns all counts, for invariant checks. */
  entries(): IterableIterator<[queue: string, byWorker: ReadonlyMap<string, number>]> {
    return this.byQueue.entries();
  }
}

const NONE: ReadonlyMap<string, number> = new Map();
