import { ChildStates, hasEnded, supportsFeature } from '@synod/jobs';
import type { JobRecord, JobsView } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import type { CountEvent, LearnedEntry } from '../../scheduler/workload.js';
import { parentsOf } from '../../scheduler/prefetch/recallable.js';

/** Checks which workflow steps are prefetched, and counts what then happens to them and their workflows. */
export class StepChecker {
  private readonly prefetchedIds = new Set<string>();

  constructor(private readonly event: CountEvent) {}

  learn({ view, events, retired }: LearnedEntry): void {
    if (view === undefined) return;
    for (const event of events) {
      if (event.type === 'attemptAssigned') this.assigned(event.jobId, event.workerId, view);
      if (event.type === 'attemptFinished' && this.prefetchedIds.has(event.jobId) && event.attempt === 1) {
        this.event(`prefetchedStep ${event.end.outcome}`);
      }
    }
    if (retired.some(wasCancelledByTimeout)) this.event('stepTimedOut');
  }

  private assigned(jobId: string, workerId: string, view: JobsView): void {
    const job = view.job(jobId);
    if (job?.part?.step === undefined) return;
    if (!view.activeAttempt(jobId)?.prefetched) {
      if (this.prefetchedIds.delete(jobId) && job.attempts[0]?.end?.outcome === 'failed') {
        this.event('prefetchedStepRetried');
      }
      return;
    }
    const parents = parentsOf(job, view);
    const problem = problemOf(job, parents);
    if (problem !== undefined) throw new Violation(`no step is prefetched ${problem}`, jobId);
    if (!supportsFeature(view.worker(workerId)?.labels ?? {}, 'recalls')) {
      throw new Violation('a step is prefetched only by a worker that answers recalls', `${jobId} on ${workerId}`);
    }
    this.prefetchedIds.add(jobId);
    this.event('stepPrefetched');
    if (parents.length > 1) this.event('nestedStepPrefetched');
    if (parents.some(({ retriedAtMs = 0 }) => retriedAtMs > 0)) this.event('stepPrefetchedAfterRetry');
  }
}

function problemOf(step: JobRecord, parents: readonly JobRecord[]): string | undefined {
  const specs = parents.map(({ spec }) => spec);
  if (specs.some(({ startToCloseTimeoutMs }) => startToCloseTimeoutMs > 0)) return 'below a timeout';
  if (specs.some(({ array }) => array?.maxFailed)) return 'below maxFailed';
  if (specs.some(({ array }) => array?.maxRunning)) return 'below maxRunning';
  if (specs.some(({ labels }) => 'bullmq.flow' in labels)) return 'from a flow of BullMQ';
  return hasUnfinishedNeed(step, parents[0] as JobRecord) ? 'before its needs have ended' : undefined;
}

function hasUnfinishedNeed({ part }: JobRecord, { spec: { task }, parts }: JobRecord): boolean {
  if (task.kind !== 'workflow' || part === undefined || parts === undefined) return false;
  const states = new ChildStates(parts.size, parts.states);
  const needs = task.steps[part.index]?.needs ?? {};
  return task.steps.some(({ name }, index) => name in needs && !hasEnded(states.get(index)));
}

function wasCancelledByTimeout({ part, cancelReason }: JobRecord): boolean {
  return part?.step !== undefined && cancelReason.includes('it ran longer than');
}
