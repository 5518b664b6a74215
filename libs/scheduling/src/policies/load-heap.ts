import { hasRoom, relativeLoad } from '../plan-round.js';
import type { PlanRound } from '../plan-round.js';

/**
 * A min-heap that finds the least loaded worker in a set of workers.
 *
 * A worker can be in several heaps. When a job is assigned through one heap, the other heaps keep the worker's old,
 * lower load. That is safe, because loads only rise while assignments are being planned. An outdated entry can only be
 * too near the top, and `top` corrects it before returning a worker.
 */
export class LoadHeap {
  private size = 0;
  private readonly workerIndexes: Int32Array;
  /**
   * For each heap entry, the worker's load relative to its capacity when the entry was last moved. The load may have
   * risen since.
   */
  private readonly keys: Float64Array;

  /** Builds the heap from those workers in `candidates` that have free capacity. */
  constructor(
    private readonly round: PlanRound,
    candidates: readonly number[],
  ) {
    this.workerIndexes = new Int32Array(candidates.length);
    this.keys = new Float64Array(candidates.length);
    for (const workerIndex of candidates) {
      if (!hasRoom(round, workerIndex)) continue;
      this.workerIndexes[this.size] = workerIndex;
      this.keys[this.size] = relativeLoad(round, workerIndex);
      this.size += 1;
    }
    for (let at = (this.size >> 1) - 1; at >= 0; at -= 1) this.siftDown(at);
  }

  /**
   * Returns the index of the least loaded worker that can take a job, if any. Workers that turn out to be full or
   * ineligible are removed from the heap.
   */
  top(): number | undefined {
    const { round } = this;
    while (this.size > 0) {
      const workerIndex = this.workerIndexes[0] as number;
      const key = relativeLoad(round, workerIndex);
      if (!hasRoom(round, workerIndex)) {
        this.pop();
      } else if (key !== this.keys[0]) {
        this.keys[0] = key;
        this.siftDown(0);
      } else if (!round.accepts(workerIndex)) {
        this.pop();
      } else {
        return workerIndex;
      }
    }
    return undefined;
  }

  private pop(): void {
    this.size -= 1;
    this.workerIndexes[0] = this.workerIndexes[this.size] as number;
    this.keys[0] = this.keys[this.size] as number;
    this.siftDown(0);
  }

  private siftDown(start: number): void {
    const { workerIndexes, keys, size } = this;
    const workerIndex = workerIndexes[start] as number;
    const key = keys[start] as number;
    let at = start;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= size) break;
      const right = child + 1;
      if (
        right < size &&
        this.isLess(
          keys[right] as number,
          workerIndexes[right] as number,
          keys[child] as number,
          workerIndexes[child] as number,
        )
      ) {
        child = right;
      }
      const childIndex = workerIndexes[child] as number;
      const childKey = keys[child] as number;
      if (!this.isLess(childKey, childIndex, key, workerIndex)) break;
      workerIndexes[at] = childIndex;
      keys[at] = childKey;
      at = child;
    }
    workerIndexes[at] = workerIndex;
    keys[at] = key;
  }

  /**
   * Compares two workers by load. Equal loads are ordered by worker index, starting at `tieBreakIndex` and wrapping
   * around.
   */
  private isLess(leftKey: number, leftIndex: number, rightKey: number, rightIndex: number): boolean {
    if (leftKey !== rightKey) return leftKey < rightKey;
    const { tieBreakIndex } = this.round;
    const leftIsLate = leftIndex < tieBreakIndex;
    const rightIsLate = rightIndex < tieBreakIndex;
    return leftIsLate === rightIsLate ? leftIndex < rightIndex : rightIsLate;
  }
}
