import { Heap } from '@synod/base';
import type { ReadyClass, ReadyJob } from '@synod/jobs';
import type { JobOrder } from './job-order.js';

/** A position in a list of ready jobs with the same requirements. `head` is the next job to consider. */
interface Cursor {
  readonly readyClass: ReadyClass;
  /** Iterates over the jobs after `head`. Created lazily. */
  rest: Iterator<ReadyJob> | undefined;
  head: ReadyJob;
}

/**
 * Merges classes of ready jobs into assignment order: higher priority first, then by job id. A class is a sorted list
 * of jobs with the same requirements. A heap holds each class's next job. Jobs and classes are read only when their
 * turn comes, so the cost doesn't depend on the size of the backlog.
 */
export class ClassMerge implements JobOrder {
  private readonly cursors = new Heap<Cursor>((left, right) => isFirst(left.head, right.head));
  private readonly unopened: Iterator<ReadyClass>;
  /**
   * The next list of ready jobs to add to the heap. Each list holds the jobs that have the same requirements for a
   * worker.
   */
  private next: Cursor | undefined;

  /**
   * Each of `classes` is a list of ready jobs with the same requirements. The lists must come in the order in which
   * their first jobs should be assigned.
   */
  constructor(classes: IterableIterator<ReadyClass>) {
    this.unopened = classes;
    this.next = this.nextUnopened();
    this.open();
  }

  /**
   * The list of ready jobs that the current job belongs to. All jobs in that list have the same requirements for a
   * worker.
   */
  get readyClass(): ReadyClass | undefined {
    return this.cursors.first?.readyClass;
  }

  /** The current job, which is the next one in assignment order. */
  get job(): ReadyJob | undefined {
    return this.cursors.first?.head;
  }

  /** Moves past the current job. */
  advance(): void {
    const cursor = this.cursors.first;
    if (cursor === undefined) return;
    if (cursor.rest === undefined) {
      cursor.rest = cursor.readyClass.jobs();
      cursor.rest.next();
    }
    const next = cursor.rest.next();
    if (next.done === true) {
      this.dropClass();
    } else {
      cursor.head = next.value;
      this.cursors.replaceFirst(cursor);
      this.open();
    }
  }

  /** Skips the current job and all remaining jobs with the same requirements. */
  dropClass(): void {
    this.cursors.pop();
    this.open();
  }

  /**
   * Adds lists of ready jobs to the heap as they become relevant. A list is added once its first job should be assigned
   * before the job at the top of the heap.
   */
  private open(): void {
    while (this.next !== undefined) {
      const first = this.cursors.first;
      if (first !== undefined && isFirst(first.head, this.next.head)) return;
      this.cursors.push(this.next);
      this.next = this.nextUnopened();
    }
  }

  private nextUnopened(): Cursor | undefined {
    const next = this.unopened.next();
    return next.done === true ? undefined : { readyClass: next.value, rest: undefined, head: next.value.first() };
  }
}

export function isFirst(one: ReadyJob, other: ReadyJob): boolean {
  return one.priority === other.priority ? one.jobId < other.jobId : one.priority > other.priority;
}
