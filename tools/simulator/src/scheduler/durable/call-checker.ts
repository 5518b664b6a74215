import { isDeepStrictEqual } from 'node:util';
import type { JobEvent } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import { Deadlines } from './deadlines.js';
import { describe, recordedFor } from './journal-model.js';
import type { DurableJob, Holder, JournalModel, RecordedWrite } from './journal-model.js';
import type { Outcome } from './scripted-handler.js';

const RULES = {
  once: 'a called job is created exactly once',
  cancelled: 'the unfinished children of a job are cancelled when it ends',
  outcome: 'a call returns the results of its own children, or fails because one of them did',
} as const;

/** Checks the jobs that handlers call. A child's payload says which call it belongs to. */
export class CallChecker {
  private readonly children = new Map<RecordedWrite, DurableJob[]>();
  private readonly succeeded = new Set<DurableJob>();
  /** The calls of which a job has ended without success. */
  private readonly failedCalls = new Set<RecordedWrite>();
  private readonly callOf = new Map<DurableJob, RecordedWrite>();
  private readonly cancellations = new Deadlines(RULES.cancelled);

  constructor(
    private readonly model: JournalModel,
    private readonly count: CountEvent,
  ) {}

  /** Whether all jobs of the call have finished. */
  isOver(call: RecordedWrite): boolean {
    return this.children.get(call)?.every(({ finalState }) => finalState !== undefined) ?? false;
  }

  follow(job: DurableJob, event: JobEvent, { slot }: ObservedEntry): void {
    if (event.type === 'jobSubmitted') this.addChild(job);
    if (event.type === 'cancelRequested' && this.cancellations.remove(job.jobId))
      this.count('childCancelledWithCaller');
    if (event.type !== 'jobFinished') return;
    this.cancellations.remove(job.jobId);
    const call = this.callOf.get(job);
    if (event.state === 'succeeded') this.succeeded.add(job);
    else if (call !== undefined) this.failedCalls.add(call);
    for (const child of [...job.journal.values()].flatMap((write) => this.children.get(write) ?? [])) {
      if (child.finalState === undefined && !child.isCancelled) this.cancellations.add(child.jobId, slot);
    }
  }

  endEntry({ slot }: ObservedEntry): void {
    this.cancellations.check(slot);
  }

  callEnded(holder: Holder, name: string, outcome: Outcome): void {
    const call = recordedFor(holder, name);
    const children = this.children.get(call) ?? [];
    const results = children.map((child) => this.succeeded.has(child) && { jobId: child.jobId });
    const isRight =
      'value' in outcome
        ? isDeepStrictEqual(outcome.value, results)
        : outcome.error === 'CallFailed' && this.failedCalls.has(call);
    if (!isRight) throw new Violation(RULES.outcome, `${describe(holder, name)}: ${JSON.stringify(outcome)}`);
    this.count('value' in outcome ? 'callSucceeded' : 'callFailed');
  }

  private addChild(child: DurableJob): void {
    const { calledBy } = child.script;
    if (calledBy === undefined) return;
    const caller = this.model.jobs.get(calledBy.jobId);
    const call = caller?.journal.get(calledBy.name);
    const detail = `${child.jobId} for ${JSON.stringify(calledBy)}`;
    if (caller === undefined || call === undefined) throw new Violation(RULES.once, `${detail}, which made no call`);
    const children = this.children.get(call) ?? [];
    const earlier = children[calledBy.index];
    // After a retry of its caller, a job that didn't succeed may be created again.
    const mayReplace = caller.retries > 0 && earlier?.finalState !== undefined && earlier.finalState !== 'succeeded';
    if (earlier !== undefined && !mayReplace) throw new Violation(RULES.once, `${detail}, after ${earlier.jobId}`);
    children[calledBy.index] = child;
    this.children.set(call, children);
    this.callOf.set(child, call);
  }
}
