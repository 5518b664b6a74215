import { expectThat } from '../../common/violation.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';

/** The limit key of the jobs in a backlog. Every other job is a newcomer: the only job of its queue or key. */
export const BACKLOG_KEY = 'backlog';

interface Newcomer {
  readonly kind: 'queue' | 'key';
  readonly queue: string;
  readonly reigns: number;
  /** The slots that were free when the job arrived. The leader may have planned other jobs for them already. */
  readonly freeSlots: number;
  /** The queues that went first while they had nothing running. Each may win such a tie once. */
  readonly tiedQueues: Set<string>;
  passedBy: number;
}

/**
 * Checks that a newcomer doesn't wait for a backlog. The job of a new queue must get the first slot that becomes free
 * after it arrives, unless another queue has nothing running either. A new key joins the end of the rotation, so the
 * backlog's key may have one more turn. It may have another under each new leader, whose rotation may have restarted.
 */
export class NewcomerChecker {
  private readonly newcomers = new Map<string, Newcomer>();
  /** The unassigned jobs of each queue's backlog. */
  private readonly backlogs = new Map<string, Set<string>>();
  private readonly running = new Map<string, number>();

  constructor(
    private readonly sizes: { readonly slots: number; readonly minBacklog: number },
    private readonly event: CountEvent,
  ) {}

  get backlogSize(): number {
    return [...this.backlogs.values()].reduce((sum, { size }) => sum + size, 0);
  }

  learn(entry: ObservedEntry): void {
    // A newcomer whose assignment is refused, say because its worker has left, waits for a slot once more.
    for (const jobId of refusedJobs(entry)) if (this.newcomers.has(jobId)) this.arrived(jobId, entry);
    const arrivals = new Set<string>();
    for (const event of entry.events) {
      if (!('jobId' in event)) continue;
      const { type, jobId } = event;
      const { queue, limitKey } = entry.specOf(jobId);
      const running = this.running.get(queue) ?? 0;
      if (type === 'attemptAssigned') this.running.set(queue, running + 1);
      if (type === 'attemptFinished') this.running.set(queue, running - 1);
      if (limitKey !== BACKLOG_KEY) {
        if (type === 'jobSubmitted') arrivals.add(jobId);
        // A job that is assigned in the entry that submits it never waits.
        if (type === 'attemptAssigned' && !arrivals.delete(jobId)) this.newcomerAssigned(jobId);
      } else if (type === 'jobSubmitted' || type === 'jobRetried') {
        this.backlogs.set(queue, (this.backlogs.get(queue) ?? new Set<string>()).add(jobId));
      } else if (type === 'attemptAssigned') {
        this.backlogs.get(queue)?.delete(jobId);
        this.backlogAssigned(queue, entry.reigns);
      }
    }
    for (const jobId of arrivals) this.arrived(jobId, entry);
  }

  private arrived(jobId: string, { specOf, reigns }: ObservedEntry): void {
    const { queue } = specOf(jobId);
    const kind = this.backlogs.has(queue) ? 'key' : 'queue';
    const taken = [...this.running.values()].reduce((sum, count) => sum + count, 0);
    this.newcomers.set(jobId, {
      kind,
      queue,
      reigns,
      freeSlots: this.sizes.slots - taken,
      passedBy: 0,
      tiedQueues: new Set(),
    });
  }

  private backlogAssigned(queue: string, reigns: number): void {
    for (const [jobId, newcomer] of this.newcomers) {
      const { kind, freeSlots } = newcomer;
      if (kind === 'key' && newcomer.queue !== queue) continue;
      newcomer.passedBy += 1;
      this.event('backlogPassedNewcomer');
      if (this.running.get(queue) === 1) newcomer.tiedQueues.add(queue);
      const turns = kind === 'key' ? 1 + reigns - newcomer.reigns : newcomer.tiedQueues.size;
      expectThat(
        newcomer.passedBy <= freeSlots + turns,
        `the job of another ${kind} gets one of the next free slots`,
        `${newcomer.passedBy} jobs passed ${jobId}, which found ${freeSlots} free slots`,
      );
    }
  }

  private newcomerAssigned(jobId: string): void {
    const newcomer = this.newcomers.get(jobId);
    this.newcomers.delete(jobId);
    const hasBacklog = [...this.backlogs.values()].some(({ size }) => size >= this.sizes.minBacklog);
    if (newcomer !== undefined && hasBacklog) this.event(`${newcomer.kind}PassedBacklog`);
  }
}

/** Returns the jobs that the leader proposed to assign in this entry, but that were not assigned. */
function refusedJobs({ commands, events }: ObservedEntry): string[] {
  const proposed = commands.flatMap(({ body }) => (body.type === 'assignJobs' ? body.assignments : []));
  const assigned = new Set(events.flatMap((event) => (event.type === 'attemptAssigned' ? [event.jobId] : [])));
  return proposed.map(({ jobId }) => jobId).filter((jobId) => !assigned.has(jobId));
}
