import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { JobFilter, JobId, JobRecord, JobsView, KeyLoad } from '@synod/jobs';
import { findBusiest } from './key-listing.js';
import type { KeyFilter } from './key-listing.js';

/** How many jobs are examined before yielding to the event loop. */
const BATCH_SIZE = 1_000;
/** The most jobs examined for each state, so that the cost doesn't grow with the backlog. */
const MAX_SCANNED = 10_000;

/** The states that a queue doesn't count by key. Later states come first, so that a job that starts isn't counted twice. */
const SCANNED_STATES = {
  readyAndRunning: [],
  ready: ['running', 'assigned'],
  none: ['running', 'assigned', 'ready'],
} as const;

type View = Pick<JobsView, 'findJobs' | 'job' | 'queueKeys'>;

interface ScannedKey {
  ready: number;
  running: number;
  next?: Pick<JobRecord, 'jobId'> & { readonly priority: number };
}

/**
 * Counts a queue's ready and running jobs by limit key. A queue that is fair or limits its keys already has most of
 * these counts. The others come from a scan of the queue's newest jobs.
 */
export class KeyLoads {
  /** Whether there were too many jobs to scan. */
  partial = false;
  private readonly scanned = new Map<string, ScannedKey>();

  private constructor(
    private readonly view: View,
    private readonly queue: string,
  ) {}

  static async count(view: View, queue: string, maxScanned = MAX_SCANNED): Promise<KeyLoads> {
    const loads = new KeyLoads(view, queue);
    for (const state of SCANNED_STATES[view.queueKeys.counted(queue)]) await loads.scan(state, maxScanned);
    return loads;
  }

  /** Returns the counts of one key, and the first of its ready jobs. */
  of(limitKey: string): KeyLoad & { readonly next: JobRecord | undefined } {
    const load = this.view.queueKeys.load(this.queue, limitKey);
    const scannedNext = this.scanned.get(limitKey)?.next;
    return { ...this.withScanned(load), next: load.next ?? (scannedNext && this.view.job(scannedNext.jobId)) };
  }

  /** Finds the keys with the most running and ready jobs, busiest first. */
  async busiest(limit: number, matches: KeyFilter = () => true): Promise<KeyLoad[]> {
    const matching = (loads: readonly KeyLoad[]) => loads.filter(({ limitKey }) => matches(limitKey));
    const scanned = [...this.scanned].map(([limitKey, { ready, running }]) => ({ limitKey, ready, running }));
    return findBusiest(limit, matching(scanned), (shard) =>
      matching(this.view.queueKeys.loadsOfShard(this.queue, shard)).map((load) => this.withScanned(load)),
    );
  }

  private withScanned({ limitKey, ready, running }: KeyLoad): KeyLoad {
    const scanned = this.scanned.get(limitKey);
    // A queue that has finished indexing during the scan has now counted the same jobs, so the counts are not added.
    return { limitKey, ready: ready || (scanned?.ready ?? 0), running: running || (scanned?.running ?? 0) };
  }

  private async scan(state: 'running' | 'assigned' | 'ready', maxScanned: number): Promise<void> {
    const batchSize = Math.min(BATCH_SIZE, maxScanned);
    const filter: JobFilter = { queue: this.queue, states: [state], childJobs: true };
    let before: JobId | undefined;
    for (let scanned = 0; scanned < maxScanned; scanned += batchSize) {
      const { jobs, next } = this.view.findJobs(filter, before, batchSize, batchSize);
      for (const job of jobs) this.add(job);
      if (next === undefined) return;
      before = next;
      await yieldToEventLoop();
    }
    this.partial = true;
  }

  /** Jobs arrive newest first, so a later job of the same priority is ahead of the earlier ones. */
  private add({ jobId, state, parts, spec: { limitKey, priority = 0 } }: JobRecord): void {
    // A running workflow or array holds no worker, and its child jobs count instead.
    if (limitKey === undefined || parts !== undefined) return;
    const key = this.scanned.get(limitKey) ?? { ready: 0, running: 0 };
    this.scanned.set(limitKey, key);
    key[state === 'ready' ? 'ready' : 'running'] += 1;
    if (state === 'ready' && priority >= (key.next?.priority ?? -Infinity)) key.next = { jobId, priority };
  }
}
