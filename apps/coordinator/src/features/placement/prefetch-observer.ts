import type { Clock } from '@synod/base';
import { answersRecalls, namedAncestorsOf, supportsFeature, waitsForTurn } from '@synod/jobs';
import type {
  AppliedEntry,
  AttemptReport,
  CommandEnvelope,
  JobId,
  JobRecord,
  JobSpec,
  JobsView,
  Recall,
} from '@synod/jobs';
import { SHORT_ATTEMPT_MS, SHORT_WITHOUT_RECALLS_MS, ShortJobs } from '@synod/scheduling';
import type { PrefetchView } from '@synod/scheduling';
import { CHANGE_RECALL_WAIT_MS } from '../../kernel/commands/recall-waiter.js';
import { taskKeyOf } from './task-key.js';

export interface PrefetchObserverModules {
  readonly view: Pick<JobsView, 'job' | 'worker' | 'activeAttempt' | 'prefetching' | 'featureLevel' | 'handlersInTurn'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
}

interface ObservedAttempt {
  readonly kind: string;
  readonly tokenCounter: number;
  /** Whether the attempt's worker answers recalls. */
  readonly withRecalls: boolean;
  /** Whether the attempt's job has waited for its queue's turn. */
  readonly isInTurn: boolean;
}

/**
 * Runs on the leader, and tells the planner which jobs are short enough to be prefetched. It reads the workers' reports
 * rather than events, because a task of a very large array ends without an event.
 */
export class PrefetchObserver implements PrefetchView {
  private readonly shortJobs = new ShortJobs();
  /** The active attempts on workers that can prefetch. A job may leave the state before its end is observed. */
  private readonly active = new Map<JobId, ObservedAttempt>();
  /** When each job that was recalled for a change, or a parent of one, may be prefetched again. Oldest first. */
  private readonly changing = new Map<JobId, number>();

  constructor(private readonly modules: PrefetchObserverModules) {}

  /** Forgets which jobs were short and which attempts are active. Call when this node loses leadership. */
  reset(): void {
    this.shortJobs.clear();
    this.active.clear();
    this.changing.clear();
  }

  applied(
    { events, recalls = [] }: Pick<AppliedEntry, 'events' | 'recalls'>,
    envelopes: readonly Pick<CommandEnvelope, 'body'>[],
  ): void {
    for (const { body } of envelopes) {
      if (body.type !== 'reportAttempts' || this.active.size === 0) continue;
      for (const report of body.reports) this.reported(body.workerId, report);
    }
    for (const event of events) {
      if (event.type === 'attemptAssigned') this.assigned(event.jobId, event.workerId);
      if (event.type === 'attemptFinished' || event.type === 'jobReady') this.active.delete(event.jobId);
      if (event.type === 'workerChanged' && event.state !== 'online') this.shortJobs.forget(event.workerId);
    }
    for (const recall of recalls) this.recalled(recall);
  }

  kindOf(jobId: JobId): string | undefined {
    const { view } = this.modules;
    if (this.shortJobs.isEmpty || !view.prefetching.suits(jobId)) return undefined;
    const job = view.job(jobId);
    if (job === undefined || this.isChanging(jobId)) return undefined;
    if (job.part && namedAncestorsOf(job.part).some((parentId) => this.isChanging(parentId))) return undefined;
    return kindOf(job);
  }

  kindOfSubmission(spec: JobSpec): string {
    return kindOf({ spec });
  }

  allows(jobId: JobId, workerId: string): boolean {
    return this.modules.view.prefetching.allows(jobId, workerId);
  }

  depths(kind: string): ReadonlyMap<string, number> {
    return this.shortJobs.depths(kind, this.modules.clock.monotonicMs());
  }

  private isChanging(jobId: JobId): boolean {
    const untilMs = this.changing.get(jobId);
    return untilMs !== undefined && untilMs > this.modules.clock.monotonicMs();
  }

  private assigned(jobId: JobId, workerId: string): void {
    const { view } = this.modules;
    const worker = view.worker(workerId);
    // A worker with free slots has no use for prefetching, so a lone job doesn't pay for being observed.
    if (worker === undefined || worker.activeAttempts < worker.capacity) return;
    const withRecalls = answersRecalls(view.featureLevel, worker);
    const active = view.activeAttempt(jobId);
    if (active === undefined || !(withRecalls || supportsFeature(worker.labels, 'prefetch'))) return;
    const isInTurn = waitsForTurn(view.handlersInTurn, active.spec);
    this.active.set(jobId, { kind: kindOf(active), tokenCounter: active.fencingToken.counter, withRecalls, isInTurn });
  }

  private recalled({ workerId, jobIds = [] }: Recall): void {
    const nowMs = this.modules.clock.monotonicMs();
    this.shortJobs.recalled(workerId);
    for (const [jobId, untilMs] of this.changing) {
      if (untilMs > nowMs) break;
      this.changing.delete(jobId);
    }
    for (const jobId of jobIds) {
      this.changing.delete(jobId);
      this.changing.set(jobId, nowMs + CHANGE_RECALL_WAIT_MS);
    }
  }

  /** Counts an attempt's end only the first time that it is passed in. */
  reported(workerId: string, report: AttemptReport): void {
    const active = this.active.get(report.jobId);
    if (report.end === undefined || active?.tokenCounter !== report.fencingToken.counter) return;
    this.active.delete(report.jobId);
    // An attempt that was given back says nothing about how long its job takes.
    if (report.end.errorType === 'notStarted' && active.withRecalls) return;
    const shortMs = active.withRecalls ? SHORT_ATTEMPT_MS : SHORT_WITHOUT_RECALLS_MS;
    const nowMs = this.modules.clock.monotonicMs();
    this.shortJobs.observe(active.kind, workerId, successDurationMs(report), nowMs, {
      shortMs,
      isInTurn: active.isInTurn,
    });
  }
}

/**
 * The tasks of each array are a kind of their own, because two arrays often run different scripts with one program. The
 * steps of a workflow differ from each other, so each is of the same kind as a plain job with its task.
 */
function kindOf({ spec, part }: Pick<JobRecord, 'spec' | 'part'>): string {
  return part === undefined || part.step !== undefined ? taskKeyOf(spec) : part.parent;
}

function successDurationMs({ startedAtMs, finishedAtMs, end }: AttemptReport): number | undefined {
  if (end?.outcome !== 'succeeded' || startedAtMs === undefined || finishedAtMs === undefined) return undefined;
  return finishedAtMs - startedAtMs;
}
