import { SynodWorker } from '@synod/client';
import type { Job } from '@synod/client';
import type { LocalCluster } from './cluster.js';
import { FreshReads } from './fresh-reads.js';
import { lossesThatMayHaveRun } from './jobs.js';
import { SteadyLoad, type SteadyLoadOptions } from './steady-load.js';
import { until } from './until.js';

const CLIENTS = 4;
const SUBMIT_INTERVAL_MS = 20;
/**
 * The interval between reads from one coordinator is at least this multiple of the interval between submissions. The
 * reads only check for stale data and shouldn't add much load.
 */
const SUBMISSIONS_PER_READ = 1.5;
const READ_INTERVAL_MS = 30;
/**
 * The most submissions that one client may have awaiting an answer. Without a limit, requests would pile up on a busy
 * test machine, and a test of correctness would fail merely for being slow.
 */
const MAX_UNANSWERED = 8;
const CONCURRENT_WAITS = 24;

/** What the checks found after a test's background stream of jobs has stopped. */
export interface LoadOutcome {
  readonly acknowledged: number;
  /** Submissions that their client gave up on. */
  readonly failures: readonly string[];
  readonly staleReads: readonly string[];
  /** Acknowledged jobs that did not succeed, each with its state. */
  readonly notSucceeded: readonly string[];
  /**
   * The ids of jobs that ran more often than allowed: either the same attempt ran twice, or a second attempt ran
   * although the first was not lost.
   */
  readonly ranTwice: readonly string[];
  /** The ids of jobs with more than one attempt. */
  readonly reassigned: readonly string[];
  /** The number of distinct state hashes among the members. It is 1 if they all have the same state. */
  readonly stateHashes: number;
}

type Pace = Partial<Pick<SteadyLoadOptions, 'intervalMs' | 'maxUnanswered'>> & { readonly readEveryMs?: number };

const running = new Set<LoadUnderTest>();

/**
 * A steady, light load of jobs on a cluster, with reads at every coordinator. The jobs' handler runs in this process.
 */
export class LoadUnderTest {
  readonly load: SteadyLoad;
  readonly reads: FreshReads;
  /** The start time of each job attempt that this load has run, from `performance.now()`. */
  readonly ranAtMs: number[] = [];
  private readonly runs = new Map<string, string[]>();
  private readonly worker: SynodWorker;

  private constructor(
    private readonly cluster: LocalCluster,
    { intervalMs = SUBMIT_INTERVAL_MS, maxUnanswered = MAX_UNANSWERED, readEveryMs = READ_INTERVAL_MS }: Pace,
  ) {
    const { addresses } = cluster;
    const spec = { handler: { handler: 'noop' } };
    this.load = new SteadyLoad({ addresses, clients: CLIENTS, intervalMs, maxUnanswered, spec });
    const acknowledged = () => this.load.jobIds;
    const readIntervalMs = Math.max(readEveryMs, SUBMISSIONS_PER_READ * intervalMs);
    this.reads = new FreshReads({ addresses, acknowledged, intervalMs: readIntervalMs });
    this.worker = new SynodWorker({
      addresses,
      workerId: `load-${String(process.pid)}`,
      capacity: 200,
      handlers: {
        noop: ({ jobId, fencingToken }) => {
          this.ranAtMs.push(performance.now());
          this.runs.set(jobId, [...(this.runs.get(jobId) ?? []), fencingToken]);
          return Promise.resolve(undefined);
        },
      },
    });
  }

  /** Aborts any load that a failed test left running, so that it doesn't disturb later tests. */
  static abortAll(): void {
    for (const load of running) {
      load.load.abort();
      load.reads.abort();
      void load.worker.stop({ graceMs: 0 });
    }
    running.clear();
  }

  /**
   * Starts submitting a steady stream of jobs to the cluster. A test that needs much CPU time itself should slow the
   * stream down with `pace.intervalMs`.
   */
  static async start(cluster: LocalCluster, pace: Pace = {}): Promise<LoadUnderTest> {
    const load = new LoadUnderTest(cluster, pace);
    running.add(load);
    await load.worker.start();
    load.load.start();
    load.reads.start();
    return load;
  }

  /**
   * Resolves when the cluster answers again: each of the load's clients has got a response to a job that it submitted
   * after this call.
   */
  async servesAgain(): Promise<void> {
    await this.load.firstAnswersSince(performance.now());
  }

  /** Resolves when `count` further job attempts have run, counted from this call. */
  async runsMore(count: number): Promise<void> {
    const wanted = this.ranAtMs.length + count;
    await until(`${String(count)} more jobs to run`, () => this.ranAtMs.length >= wanted || undefined);
  }

  /**
   * Stops submitting jobs, and checks every acknowledged job. `members` is the number of coordinators that must be
   * reachable for the checks. It defaults to all coordinators.
   */
  async finish(members = this.cluster.coordinatorIds().length): Promise<LoadOutcome> {
    await Promise.all([this.load.stop(), this.reads.stop()]);
    const jobs = await this.ends();
    await this.worker.stop();
    running.delete(this);
    const hashes = new Set(await this.cluster.convergedHashes(members));
    const outcome = {
      acknowledged: this.load.jobIds.length,
      failures: this.load.failures,
      staleReads: this.reads.stale,
      notSucceeded: jobs.filter(({ state }) => state !== 'succeeded').map(({ jobId, state }) => `${jobId} ${state}`),
      ranTwice: jobs.filter((job) => this.ranTwice(job)).map(({ jobId }) => jobId),
      reassigned: jobs.filter(({ attempts }) => attempts.length > 1).map(({ jobId }) => jobId),
      stateHashes: hashes.size,
    };
    this.keepLogsOnFailure(outcome);
    return outcome;
  }

  /** Keeps the cluster's logs if any check failed. Failures under load are rare and hard to reproduce. */
  private keepLogsOnFailure({ failures, staleReads, notSucceeded, ranTwice, stateHashes }: LoadOutcome): void {
    if (failures.length + staleReads.length + notSucceeded.length + ranTwice.length === 0 && stateHashes === 1) return;
    this.cluster.keepDirectory();
  }

  private ranTwice(job: Job): boolean {
    const { jobId, attempts } = job;
    const tokens = this.runs.get(jobId) ?? [];
    const unasked = attempts.slice(0, -1).some(({ state }) => state !== 'lost');
    return unasked || new Set(tokens).size < tokens.length || tokens.length > lossesThatMayHaveRun(job) + 1;
  }

  private async ends(): Promise<Job[]> {
    const { jobIds } = this.load;
    const jobs: Job[] = [];
    let next = 0;
    const lane = async (): Promise<void> => {
      for (let jobId = jobIds[next++]; jobId !== undefined; jobId = jobIds[next++]) {
        jobs.push(await this.cluster.client.wait(jobId));
      }
    };
    await Promise.all(Array.from({ length: CONCURRENT_WAITS }, lane));
    return jobs;
  }
}

/** The expected result of every load test, whatever faults were injected into the cluster. */
export const NO_VIOLATIONS = { failures: [], staleReads: [], notSucceeded: [], ranTwice: [], stateHashes: 1 } as const;
