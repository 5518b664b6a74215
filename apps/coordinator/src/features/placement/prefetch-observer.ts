import type { Clock } from '@synod/base';
import { prefetchLimit } from '@synod/jobs';
import type { AppliedEntry, AttemptReport, CommandEnvelope, JobId, JobRecord, JobSpec, JobsView } from '@synod/jobs';
import { ShortJobs } from '@synod/scheduling';
import type { PrefetchView } from '@synod/scheduling';
import { taskKeyOf } from './task-key.js';

export interface PrefetchObserverModules {
  readonly view: Pick<JobsView, 'job' | 'worker' | 'activeAttempt' | 'mayPrefetch'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
}

/**
 * Runs on the leader, and tells the planner which jobs are short enough to be prefetched. It reads the workers' reports
 * rather than events, because a task of a very large array ends without an event.
 */
export class PrefetchObserver implements PrefetchView {
  private readonly shortJobs = new ShortJobs();
  /** The active attempts on workers that can prefetch. A job may leave the state before its end is observed. */
  private readonly active = new Map<JobId, { readonly kind: string; readonly attempt: number }>();

  constructor(private readonly modules: PrefetchObserverModules) {}

  /** Forgets which jobs were short and which attempts are active. Call when this node loses leadership. */
  reset(): void {
    this.shortJobs.clear();
    this.active.clear();
  }

  applied({ events }: Pick<AppliedEntry, 'events'>, envelopes: readonly Pick<CommandEnvelope, 'body'>[]): void {
    for (const { body } of envelopes) {
      if (body.type !== 'reportAttempts' || this.active.size === 0) continue;
      for (const report of body.reports) this.reported(body.workerId, report);
    }
    for (const event of events) {
      if (event.type === 'attemptAssigned') this.assigned(event.jobId, event.workerId);
      if (event.type === 'attemptFinished') this.active.delete(event.jobId);
      if (event.type === 'workerChanged' && event.state !== 'online') this.shortJobs.forget(event.workerId);
    }
  }

  kindOf(jobId: JobId): string | undefined {
    const { view } = this.modules;
    if (this.shortJobs.isEmpty || !view.mayPrefetch(jobId)) return undefined;
    const job = view.job(jobId);
    return job && kindOf(job);
  }

  kindOfSubmission(spec: JobSpec): string {
    return kindOf({ spec });
  }

  depths(kind: string): ReadonlyMap<string, number> {
    return this.shortJobs.depths(kind, this.modules.clock.monotonicMs());
  }

  private assigned(jobId: JobId, workerId: string): void {
    const { view } = this.modules;
    const worker = view.worker(workerId);
    if (worker === undefined || prefetchLimit(worker) === 0) return;
    const active = view.activeAttempt(jobId);
    if (active !== undefined) this.active.set(jobId, { kind: kindOf(active), attempt: active.attempt });
  }

  /** Counts an attempt's end only the first time that it is passed in. */
  reported(workerId: string, report: AttemptReport): void {
    const active = this.active.get(report.jobId);
    if (report.end === undefined || active?.attempt !== report.attempt) return;
    this.active.delete(report.jobId);
    this.shortJobs.observe(active.kind, workerId, successDurationMs(report), this.modules.clock.monotonicMs());
  }
}

/** The tasks of each array are a kind of their own, because two arrays often run different scripts with one program. */
function kindOf({ spec, part }: Pick<JobRecord, 'spec' | 'part'>): string {
  return part?.parent ?? taskKeyOf(spec);
}

function successDurationMs({ startedAtMs, finishedAtMs, end }: AttemptReport): number | undefined {
  if (end?.outcome !== 'succeeded' || startedAtMs === undefined || finishedAtMs === undefined) return undefined;
  return finishedAtMs - startedAtMs;
}
