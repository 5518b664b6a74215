import { OrderedSequence } from '../../../collections/ordered-sequence.js';
import { retentionMs } from '../../records/queues/retention.js';
import type { QueueRetention } from '../../records/queues/retention.js';
import type { JobEntry } from '../../storage/job-entry.js';

interface RetentionEnd {
  readonly job: JobEntry;
  readonly atMs: number;
  readonly finishedOrder: number;
}

/**
 * Orders the finished jobs that stay in the state, such as dead letters, by the end of their queues' retention. The index
 * is derived from the jobs and the queues' settings. A child job goes by its own queue here: it only moves to the history,
 * which keeps it as long as its parent.
 */
export class RetentionEnds {
  /** All finished jobs that stay in the state. A job has no end while its queue has no retention for it. */
  private readonly ends = new Map<JobEntry, RetentionEnd | undefined>();
  private readonly inOrder = new OrderedSequence<RetentionEnd, RetentionEnd>(
    (left, right) => left.atMs < right.atMs || (left.atMs === right.atMs && left.finishedOrder < right.finishedOrder),
  );
  private retentions: ReadonlyMap<string, QueueRetention> | undefined = undefined;

  constructor(private readonly queues: { readonly retentions: ReadonlyMap<string, QueueRetention> }) {}

  /** When the first retention ends, or Infinity. */
  get nextDueMs(): number {
    return this.first()?.atMs ?? Infinity;
  }

  /** Returns the job whose retention ends first, if it has ended by `timeMs`. */
  firstDue(timeMs: number): JobEntry | undefined {
    const first = this.first();
    return first !== undefined && first.atMs <= timeMs ? first.job : undefined;
  }

  has(job: JobEntry): boolean {
    return this.ends.has(job);
  }

  /** Adds a job, or moves it after a change of its queue's settings. */
  add(job: JobEntry): void {
    const outcome = job.parts?.allowedFailures ? 'failed' : job.state;
    const keptMs = retentionMs(this.queues.retentions.get(job.terms.queue), outcome);
    const atMs = keptMs === undefined ? undefined : (job.finishedAtMs ?? 0) + keptMs;
    const known = this.ends.get(job);
    if (known !== undefined && known.atMs === atMs) return;
    if (known !== undefined) this.inOrder.remove(known);
    const end = atMs === undefined ? undefined : { job, atMs, finishedOrder: job.finishedOrder };
    this.ends.set(job, end);
    if (end !== undefined) this.inOrder.insert(end);
  }

  remove(job: JobEntry): void {
    const end = this.ends.get(job);
    if (end !== undefined) this.inOrder.remove(end);
    this.ends.delete(job);
  }

  private first(): RetentionEnd | undefined {
    if (this.retentions !== this.queues.retentions) {
      this.retentions = this.queues.retentions;
      for (const job of this.ends.keys()) this.add(job);
    }
    return this.inOrder.first();
  }
}
