import { ChildStates, hasEnded } from '@synod/jobs';
import type { JobRecord, JobsView } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { CountEvent } from '../../common/counts.js';
import type { LogChecker } from '../log-checker.js';
import type { EventOf, ObservedEntry } from '../observed-entry.js';

/** Checks which workflow steps are prefetched, and counts what then happens to them and their workflows. */
export class PrefetchedStepChecker implements LogChecker {
  private readonly prefetchedIds = new Set<string>();

  constructor(private readonly count: CountEvent) {}

  learn({ view, events, retired }: ObservedEntry): void {
    for (const event of events) {
      if (event.type === 'attemptAssigned') this.assigned(event, view);
      if (event.type === 'attemptFinished' && this.prefetchedIds.has(event.jobId) && event.attempt === 1) {
        this.count(`prefetchedStep ${event.end.outcome}`);
      }
    }
    if (retired.some(wasCancelledByTimeout)) this.count('stepTimedOut');
  }

  private assigned(event: EventOf<'attemptAssigned'>, view: JobsView): void {
    const { jobId, workerId, part, fencingToken } = event;
    const job = part?.step === undefined ? undefined : view.job(jobId);
    if (job === undefined) return;
    const active = view.activeAttempt(jobId);
    if (!active?.prefetched || active.fencingToken.counter !== fencingToken.counter) {
      if (this.prefetchedIds.delete(jobId) && job.attempts[0]?.end?.outcome === 'failed') {
        this.count('prefetchedStepRetried');
      }
      return;
    }
    const parents = parentsOf(job, view);
    const problem = problemOf(job, parents);
    expectThat(problem === undefined, `no step is prefetched ${problem}`, jobId);
    expectThat(event.prefetched === true, 'a step is prefetched only by a worker that answers recalls', workerId);
    this.prefetchedIds.add(jobId);
    this.count('stepPrefetched');
    if (parents.length > 1) this.count('nestedStepPrefetched');
    if (parents.some(({ retriedAtMs = 0 }) => retriedAtMs > 0)) this.count('stepPrefetchedAfterRetry');
  }
}

/** Returns the workflows and arrays above an unfinished job, with the outermost one last. */
export function parentsOf({ part }: JobRecord, view: JobsView): JobRecord[] {
  const parent = part && view.job(part.parent);
  return parent === undefined ? [] : [parent, ...parentsOf(parent, view)];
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
