import { backoffMs } from '@synod/base';
import type { Logger, Metrics, Random } from '@synod/base';
import type { JobId, JobRecord, JobsView } from '@synod/jobs';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { Collector } from './collector.js';
import type { CollectorModules } from './collector.js';
import { spansOf } from './job-spans.js';

export interface TraceExportModules extends CollectorModules {
  readonly view: Pick<JobsView, 'job'>;
  readonly random: Random;
  readonly logger: Logger;
}

const GATHER_MS = 1_000;
const SPANS_AT_ONCE = 1_000;
const MAX_WAITING_SPANS = 20_000;
const FIRST_BACKOFF_MS = 1_000;
const MAX_BACKOFF_MS = 30_000;
/** The longest wait that `Retry-After` can ask for, so that one wrong header can't stop traces for days. */
const MAX_RETRY_AFTER_MS = 3_600_000;

const DROP_REASONS = ['queueFull', 'rejected', 'leadershipLost'] as const;
type DropReason = (typeof DROP_REASONS)[number];

/**
 * A leader task that sends a trace of each finished job to an OpenTelemetry collector. While the collector is
 * unavailable, spans wait in a bounded queue in memory. Further spans are dropped, so tracing never blocks anything.
 */
export class TraceExport implements LeaderTask {
  private readonly loop: LeaderLoop;
  readonly loops: readonly LeaderLoop[];
  private readonly collector: Collector;
  /** The oldest span comes first. A span stays here until the collector has accepted or rejected it. */
  private waiting: object[] = [];
  private failuresInARow = 0;
  private droppedSpans: ReturnType<Metrics['counter']> | undefined;
  /** The reasons that have been logged since the collector last kept up. */
  private readonly loggedReasons = new Set<DropReason>();

  constructor(
    endpoint: string,
    private readonly modules: TraceExportModules,
  ) {
    this.collector = new Collector(endpoint, modules);
    this.loop = new LeaderLoop(() => (this.waiting.length === 0 ? Infinity : this.send()), modules);
    this.loops = [this.loop];
  }

  registerMetrics(metrics: Pick<Metrics, 'counter'>): void {
    const help = 'Spans that the trace collector will not get';
    this.droppedSpans = metrics.counter('synod_trace_dropped_spans_total', help, ['reason']);
    for (const reason of DROP_REASONS) this.droppedSpans.add(0, { reason });
  }

  onLeadershipLost(): void {
    this.collector.abort();
    this.dropped(this.waiting.length, 'leadershipLost');
    this.waiting = [];
    this.failuresInARow = 0;
    this.loggedReasons.clear();
  }

  ended(jobs: readonly JobRecord[]): void {
    // A parent is either still running, or has finished together with its last child.
    const known = new Map<JobId, JobRecord | undefined>(jobs.map((job) => [job.jobId, job]));
    const findJob = (jobId: JobId): JobRecord | undefined => {
      if (!known.has(jobId)) known.set(jobId, this.modules.view.job(jobId));
      return known.get(jobId);
    };
    for (const job of jobs) {
      const spans = spansOf(job, findJob);
      if (this.waiting.length + spans.length <= MAX_WAITING_SPANS) this.waiting.push(...spans);
      else this.dropped(spans.length, 'queueFull');
    }
    this.loop.wake(GATHER_MS);
  }

  /** Sends the oldest spans, and resolves with the milliseconds until the next request. */
  private async send(): Promise<number> {
    const spans = this.waiting.slice(0, SPANS_AT_ONCE);
    const stillLeading = this.loop.stillLeading();
    const outcome = await this.collector.send(spans);
    // After a loss of leadership, the queue holds only spans of a later term.
    if (!stillLeading()) return 0;
    if (outcome.kind === 'retryable') return this.failed(outcome.error, outcome.retryAfterMs);

    this.waiting.splice(0, spans.length);
    this.failuresInARow = 0;
    const isBehind = this.waiting.length >= SPANS_AT_ONCE;
    if (outcome.kind === 'rejected') this.dropped(outcome.spans, 'rejected', outcome.error);
    else if (!isBehind) this.loggedReasons.clear();
    return isBehind ? 0 : GATHER_MS;
  }

  /** Records a retryable failure, and returns the milliseconds until the retry. */
  private failed(error: unknown, retryAfterMs = 0): number {
    this.failuresInARow += 1;
    if (this.failuresInARow === 1) {
      const { url } = this.collector;
      this.modules.logger.warn({ error, url }, 'the trace collector is unavailable, so spans wait and are sent again');
    }
    // `Retry-After: 0`, or a date in the past, must not cause a burst of requests.
    if (retryAfterMs > 0) return Math.min(retryAfterMs, MAX_RETRY_AFTER_MS);
    return backoffMs(this.failuresInARow, FIRST_BACKOFF_MS, MAX_BACKOFF_MS, this.modules.random);
  }

  private dropped(spans: number, reason: DropReason, error?: unknown): void {
    if (spans === 0) return;
    this.droppedSpans?.add(spans, { reason });
    if (this.loggedReasons.has(reason)) return;
    this.loggedReasons.add(reason);
    this.modules.logger.warn({ reason, spans, error, url: this.collector.url }, 'spans of traces are dropped');
  }
}
