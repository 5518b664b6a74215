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
  readonly history: Pick<History, 'endedThrough' | 'missing'>;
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
 * Above this limit, the oldest minutes lose their per-queue records and keep only the total over all queues.
 */
const MAX_QUEUE_TALLIES = 50_000;

interface Minute {
  readonly all: Readonly<Record<JobKind, Tally>>;
  /** The tallies of single queues, by {@link queueKey}. */
  queues: Map<string, Tally> | undefined;
}

function queueKey(kind: JobKind, queue: string): string {
  return `${kind} ${queue}`;
}

/** Returns a minute's tallies for the given queues, or for all queues if the list is empty. */
function talliesOf(minute: Minute, kind: JobKind, queues: readonly string[]): readonly Tally[] {
  if (queues.length === 0) return [minute.all[kind]];
  return queues.flatMap((queue) => minute.queues?.get(queueKey(kind, queue)) ?? []);
}

/**
 * Per-minute statistics of the jobs that ended in the last day. A job is counted when the log entry that ends it is
 * applied. That misses the jobs that ended before this coordinator started or installed a snapshot. Those jobs are read
 * from the job history when statistics are first requested.
 */
export class JobStats {
  private minutes = new Map<number, Minute>();
  private queueTallies = 0;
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
    this.queueTallies = 0;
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
      if (this.earlier === earlier) this.earlier = undefined;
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
    let partial = this.earlier !== undefined && fromMs <= this.earlierThroughMs;
    const nowMs = Math.max(this.modules.clock.wallMs(), fromMs);
    for (let startMs = fromMs; startMs <= nowMs; startMs += stepMs) {
      const step = new Tally();
      for (let atMs = startMs; atMs < startMs + stepMs; atMs += MINUTE_MS) {
        const minute = this.minutes.get(atMs / MINUTE_MS);
        if (minute === undefined) continue;
        partial ||= queues.length > 0 && minute.queues === undefined;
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
    minute?.all[kind].add(job);
    if (minute?.queues === undefined) return;
    const key = queueKey(kind, job.spec.queue);
    let tally = minute.queues.get(key);
    if (tally === undefined) {
      minute.queues.set(key, (tally = new Tally()));
      if ((this.queueTallies += 1) > MAX_QUEUE_TALLIES) this.makeRoom();
    }
    tally.add(job);
  }

  /**
   * Creates the statistics record for one minute, and drops the records that have expired. Returns undefined if the
   * requested minute is itself too old to keep.
   */
  private open(number: number): Minute | undefined {
    const oldest = this.modules.clock.wallMs() / MINUTE_MS - KEPT_MINUTES;
    if (number < oldest) return undefined;
    for (const known of this.minutes.keys()) {
      if (known >= oldest) continue;
      this.forgetQueues(known);
      this.minutes.delete(known);
    }
    const all = { single: new Tally(), parent: new Tally(), child: new Tally() };
    const minute = { all, queues: new Map<string, Tally>() };
    this.minutes.set(number, minute);
    return minute;
  }

  private makeRoom(): void {
    const withQueues = [...this.minutes].filter(([, { queues }]) => queues !== undefined);
    this.forgetQueues(Math.min(...withQueues.map(([number]) => number)));
  }

  private forgetQueues(number: number): void {
    const minute = this.minutes.get(number);
    if (minute?.queues === undefined) return;
    this.queueTallies -= minute.queues.size;
    minute.queues = undefined;
  }
}
