import { EvictionMarks, FairPool } from '@synod/base';
import type { Clock } from '@synod/base';
import type { StatsQuery } from '@synod/contracts';
import type { JobRecord, JobsView } from '@synod/jobs';
import type { WireGetStatsResponseInput, WireStatsPointInput } from '@synod/wire';
import type { Component } from '../../kernel/components/component.js';
import type { History } from '../../kernel/history/history.js';
import { kindOf } from './job-kind.js';
import type { JobKind } from './job-kind.js';
import { OUTCOMES, Tally } from './tally.js';

export interface JobStatsModules {
  readonly view: Pick<JobsView, 'listJobs' | 'appliedSlot' | 'timeMs'>;
  readonly history: Pick<History, 'endedThrough' | 'missing' | 'horizon'>;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly component: Component;
}

const MINUTE_MS = 60_000;
/**
 * How many minutes of statistics are kept: 24 hours, plus one hour. The extra hour is needed because the first time
 * bucket of a 24-hour query can start earlier than 24 hours ago.
 */
const KEPT_MINUTES = 25 * 60;
/**
 * The most per-queue statistics records to keep. There is one record per queue, minute and kind of job, of about 1 KB.
 * Above this limit, the queue with the most records loses its oldest. The totals over all queues stay whole.
 */
const MAX_QUEUE_TALLIES = 50_000;
/** How many queues are remembered to have lost records. */
const MAX_MARKED_QUEUES = 20_000;

/** The jobs of one kind that ended in one queue in one minute. */
interface QueueTally {
  readonly queue: string;
  readonly kind: JobKind;
  readonly minuteNumber: number;
  readonly tally: Tally;
}

interface Minute {
  readonly all: Readonly<Record<JobKind, Tally>>;
  /** The tallies of single queues, by {@link queueKey}. */
  readonly queues: Map<string, QueueTally>;
}

function noQueueTallies(): FairPool<QueueTally> {
  return new FairPool<QueueTally>({ userOf: ({ queue }) => queue, orderOf: ({ minuteNumber }) => minuteNumber });
}

function queueKey(kind: JobKind, queue: string): string {
  return `${kind} ${queue}`;
}

/** Returns a minute's tallies for the given queues, or for all queues if the list is empty. */
function talliesOf(minute: Minute, kind: JobKind, queues: readonly string[]): readonly Tally[] {
  if (queues.length === 0) return [minute.all[kind]];
  return queues.flatMap((queue) => minute.queues.get(queueKey(kind, queue))?.tally ?? []);
}

/**
 * Per-minute statistics of the jobs that ended in the last day. A job is counted when the log entry that ends it is
 * applied. That misses the jobs that ended before this coordinator started or installed a snapshot. Those jobs are read
 * from the job history when statistics are first requested.
 */
export class JobStats {
  /** Jobs that ended before this time may not be counted, because the history had dropped them when it was read. */
  incompleteBeforeMs = 0;
  private minutes = new Map<number, Minute>();
  private queueTallies = noQueueTallies();
  /** The last minute that each queue has lost for lack of room. */
  private evicted = new EvictionMarks(MAX_MARKED_QUEUES);
  /**
   * Set while the statistics still lack the jobs that ended before this coordinator loaded its state. `isStarted` is
   * true once those jobs are being read from the job history.
   */
  private earlier: { isStarted: boolean } | undefined;
  private earlierThroughMs = 0;

  constructor(private readonly modules: JobStatsModules) {}

  ended(jobs: readonly JobRecord[]): void {
    for (const job of jobs) if (!this.isEarlier(job)) this.add(job);
  }

  /** Resets the statistics after the state was replaced by a checkpoint or snapshot, or after an error. */
  replaced(): void {
    this.minutes = new Map();
    this.queueTallies = noQueueTallies();
    this.evicted = new EvictionMarks(MAX_MARKED_QUEUES);
    this.earlierThroughMs = this.modules.view.timeMs;
    this.earlier = { isStarted: false };
  }

  /**
   * Adds to the statistics the jobs that ended before this coordinator loaded its state. Those jobs are read from the
   * job history. Does nothing if an earlier call has started the reading, or if parts of the history are missing. Never
   * rejects.
   */
  async readEarlier(): Promise<void> {
    const { earlier } = this;
    const { view, history, component } = this.modules;
    if (earlier === undefined || earlier.isStarted || history.missing !== undefined) return;
    earlier.isStarted = true;
    const take = (jobs: readonly JobRecord[]): void => {
      for (const job of jobs) if (this.isEarlier(job)) this.add(job);
    };
    try {
      take(view.listJobs({ states: OUTCOMES, queue: '' }, undefined, Infinity));
      const withChildJobs = view.listJobs({ states: OUTCOMES, queue: '', childJobs: true }, undefined, Infinity);
      take(withChildJobs.filter(({ part }) => part !== undefined));
      for await (const jobs of history.endedThrough(view.appliedSlot)) {
        if (this.earlier !== earlier) return;
        take(jobs);
      }
      if (this.earlier !== earlier) return;
      this.earlier = undefined;
      this.incompleteBeforeMs = Math.min(history.horizon()?.completeFromMs ?? 0, this.earlierThroughMs);
    } catch (error) {
      component.fail(error, 'could not count the jobs that ended earlier');
      // Some jobs are counted and others aren't, so the next request starts over.
      if (this.earlier === earlier) this.replaced();
    }
  }

  /** Returns the statistics for the given queues, or for all queues if the list is empty. */
  read({ fromMs, stepMs, childJobs }: Omit<StatsQuery, 'queue'>, queues: readonly string[]): WireGetStatsResponseInput {
    const kinds: readonly JobKind[] = ['single', childJobs ? 'child' : 'parent'];
    const total = new Tally();
    const points: WireStatsPointInput[] = [];
    const lacksEarlier = this.earlier !== undefined && fromMs <= this.earlierThroughMs;
    const partial = lacksEarlier || queues.some((queue) => this.evicted.through(queue) * MINUTE_MS >= fromMs);
    const nowMs = Math.max(this.modules.clock.wallMs(), fromMs);
    for (let startMs = fromMs; startMs <= nowMs; startMs += stepMs) {
      const step = new Tally();
      for (let atMs = startMs; atMs < startMs + stepMs; atMs += MINUTE_MS) {
        const minute = this.minutes.get(atMs / MINUTE_MS);
        if (minute === undefined) continue;
        for (const tally of kinds.flatMap((kind) => talliesOf(minute, kind, queues))) step.include(tally);
      }
      total.include(step);
      points.push(step.toWire(startMs));
    }
    return { points, total: total.toWire(fromMs), lastFailedJobId: total.lastFailure.jobId, partial };
  }

  private isEarlier({ finishedAtMs = 0 }: JobRecord): boolean {
    return finishedAtMs <= this.earlierThroughMs;
  }

  private add(job: JobRecord): void {
    const kind = kindOf(job);
    if (kind === undefined) return;
    const number = Math.floor((job.finishedAtMs ?? 0) / MINUTE_MS);
    const minute = this.minutes.get(number) ?? this.open(number);
    if (minute === undefined) return;
    minute.all[kind].add(job);
    const { queue } = job.spec;
    const key = queueKey(kind, queue);
    let ofQueue = minute.queues.get(key);
    if (ofQueue === undefined) {
      ofQueue = { queue, kind, minuteNumber: number, tally: new Tally() };
      minute.queues.set(key, ofQueue);
      this.queueTallies.add(ofQueue);
      this.makeRoom();
    }
    ofQueue.tally.add(job);
  }

  /**
   * Creates the statistics record for one minute, and drops the records that have expired. Returns undefined if the
   * requested minute is itself too old to keep.
   */
  private open(number: number): Minute | undefined {
    const oldest = this.modules.clock.wallMs() / MINUTE_MS - KEPT_MINUTES;
    if (number < oldest) return undefined;
    for (const [known, { queues }] of this.minutes) {
      if (known >= oldest) continue;
      for (const ofQueue of queues.values()) this.queueTallies.remove(ofQueue);
      this.minutes.delete(known);
    }
    const all = { single: new Tally(), parent: new Tally(), child: new Tally() };
    const minute = { all, queues: new Map<string, QueueTally>() };
    this.minutes.set(number, minute);
    return minute;
  }

  private makeRoom(): void {
    const oldest = this.queueTallies.nextToEvict({ maxCount: MAX_QUEUE_TALLIES });
    if (oldest === undefined) return;
    const { queue, kind, minuteNumber } = oldest;
    this.queueTallies.remove(oldest);
    this.minutes.get(minuteNumber)?.queues.delete(queueKey(kind, queue));
    this.evicted.note(queue, minuteNumber);
  }
}
