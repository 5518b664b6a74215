import type { Clock, Logger, Timers } from '@synod/base';
import type { JobId, JobRecord, JobsView } from '@synod/jobs';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { attributes, spansOf } from './job-spans.js';

export interface TraceExportModules {
  readonly clusterId: string;
  readonly view: Pick<JobsView, 'job'>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

const GATHER_MS = 1_000;
const TIMEOUT_MS = 10_000;
const SPANS_AT_ONCE = 1_000;
const MAX_WAITING_SPANS = 20_000;

/**
 * A leader task that sends a trace of each finished job to an OpenTelemetry collector. Spans that can't be delivered
 * are dropped, so tracing never blocks anything.
 */
export class TraceExport implements LeaderTask {
  private readonly loop: LeaderLoop;
  readonly loops: readonly LeaderLoop[];
  private readonly url: string;
  private waiting: object[] = [];
  private isDropping = false;

  constructor(
    endpoint: string,
    private readonly modules: TraceExportModules,
  ) {
    this.url = endpoint.replace(/(?:\/v1\/traces)?$/, '/v1/traces');
    this.loop = new LeaderLoop(() => (this.waiting.length === 0 ? Infinity : this.send()), modules);
    this.loops = [this.loop];
  }

  onLeadershipLost(): void {
    this.waiting = [];
  }

  ended(jobs: readonly JobRecord[]): void {
    // A parent is either still running, or has finished together with its last child.
    const known = new Map<JobId, JobRecord | undefined>(jobs.map((job) => [job.jobId, job]));
    const findJob = (jobId: JobId): JobRecord | undefined => {
      if (!known.has(jobId)) known.set(jobId, this.modules.view.job(jobId));
      return known.get(jobId);
    };
    for (const job of jobs) {
      if (this.waiting.length < MAX_WAITING_SPANS) this.waiting.push(...spansOf(job, findJob));
      else this.dropped('the collector is too slow');
    }
    this.loop.wake(GATHER_MS);
  }

  private async send(): Promise<number> {
    const resource = { attributes: attributes({ 'service.name': 'synod', 'synod.cluster': this.modules.clusterId }) };
    const spans = this.waiting.splice(0, SPANS_AT_ONCE);
    try {
      const response = await fetch(this.url, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        signal: AbortSignal.timeout(TIMEOUT_MS),
        body: JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ scope: { name: 'synod' }, spans }] }] }),
      });
      await response.body?.cancel();
      if (!response.ok) this.dropped(`status ${response.status}`);
      else if (this.waiting.length < SPANS_AT_ONCE) this.isDropping = false;
    } catch (error) {
      this.dropped(error);
    }
    return this.waiting.length < SPANS_AT_ONCE ? GATHER_MS : 0;
  }

  private dropped(error: unknown): void {
    if (!this.isDropping)
      this.modules.logger.warn({ error, url: this.url }, 'traces are dropped until the collector accepts them again');
    this.isDropping = true;
  }
}
