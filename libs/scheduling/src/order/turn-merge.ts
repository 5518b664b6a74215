import { Heap } from '@synod/base';
import type { KeyLane, ReadyClass, ReadyJob, SharingView } from '@synod/jobs';
import { isFirst } from './class-merge.js';
import type { JobOrder } from './job-order.js';

/** A position in the jobs of one key and one class. */
interface Cursor {
  readonly readyClass: ReadyClass;
  /** The key's turn when this run of the planner started. It identifies the key. */
  readonly turn: number;
  /** The value of `servedCount` when the key was last served in this run, or 0 if it wasn't. */
  servedAt: number;
  head: ReadyJob;
  readonly rest: Iterator<ReadyJob>;
  /** The later lanes of the class. Only the lane that was opened last has them. */
  unopened: Iterator<KeyLane> | undefined;
}

/**
 * Orders the jobs of one fair queue: by priority, and then one job for each key in turn. A key's jobs are read only
 * when its turn is near, so the cost doesn't depend on the number of keys.
 */
export class TurnMerge implements JobOrder {
  private readonly cursors = new Heap<Cursor>((left, right) => this.isBefore(left, right));
  private readonly servedAtByTurn = new Map<number, number>();
  private readonly dropped = new Set<ReadyClass>();
  private servedCount = 0;

  constructor(
    classes: readonly ReadyClass[],
    sharing: Pick<SharingView, 'lanes'>,
    private readonly maxPriority: number,
  ) {
    for (const readyClass of classes) this.openNextLane(readyClass, sharing.lanes(readyClass));
    this.findNext();
  }

  get readyClass(): ReadyClass | undefined {
    return this.cursors.first?.readyClass;
  }

  get job(): ReadyJob | undefined {
    return this.cursors.first?.head;
  }

  advance(): void {
    const cursor = this.cursors.pop();
    if (cursor === undefined) return;
    this.servedCount += 1;
    this.servedAtByTurn.set(cursor.turn, this.servedCount);
    const next = cursor.rest.next();
    if (next.done !== true) {
      cursor.head = next.value;
      this.cursors.push(cursor);
    }
    this.findNext();
  }

  dropClass(): void {
    if (this.readyClass !== undefined) this.dropped.add(this.readyClass);
    this.findNext();
  }

  /** Brings the next job to the top of the heap. A cursor is updated only when it reaches the top. */
  private findNext(): void {
    for (let cursor = this.cursors.first; cursor !== undefined; cursor = this.cursors.first) {
      const { readyClass, unopened } = cursor;
      const servedAt = this.servedAtByTurn.get(cursor.turn) ?? 0;
      if (this.dropped.has(readyClass)) {
        this.cursors.pop();
      } else if (unopened !== undefined) {
        cursor.unopened = undefined;
        this.openNextLane(readyClass, unopened);
      } else if (cursor.servedAt !== servedAt) {
        cursor.servedAt = servedAt;
        this.cursors.replaceFirst(cursor);
      } else {
        return;
      }
    }
  }

  private openNextLane(readyClass: ReadyClass, unopened: Iterator<KeyLane>): void {
    const lane = unopened.next();
    if (lane.done === true) return;
    const rest = lane.value.jobs();
    const head = rest.next().value as ReadyJob;
    this.cursors.push({ readyClass, turn: lane.value.turn, servedAt: 0, head, rest, unopened });
  }

  private isBefore(left: Cursor, right: Cursor): boolean {
    const leftPriority = Math.min(left.head.priority, this.maxPriority);
    const rightPriority = Math.min(right.head.priority, this.maxPriority);
    if (leftPriority !== rightPriority) return leftPriority > rightPriority;
    if (left.servedAt !== right.servedAt) return left.servedAt < right.servedAt;
    if (left.turn !== right.turn) return left.turn < right.turn;
    return isFirst(left.head, right.head);
  }
}
