import type { AttemptRef, RetryJob } from '../../../model/commands/commands.js';
import type { JournalWrite } from '../../../model/commands/journal-commands.js';
import type { CommandReply } from '../../../model/commands/replies.js';
import type { JobId } from '../../../model/records/jobs/job.js';
import type { JobsOptions } from '../../../model/records/options.js';
import { CHILD_JOBS_LABEL } from '../../../model/records/workflows/workflow.js';
import { anEnd } from '../../../testing/machine.spec-support.js';
import { CallDriver } from '../calls/calls.spec-support.js';
import { featureLabels } from '../../../services/placement/worker-features.js';

export function step(name: string, value = '1'): JournalWrite['entry'] {
  return { kind: 'step', name, durationMs: 1, value, isCaught: false };
}

export function causeOf(reply: CommandReply): string {
  if (reply.type !== 'refused') return 'accepted';
  return reply.refusal.code === 'retryRefused' ? reply.refusal.cause : reply.refusal.code;
}

/** A cluster whose worker keeps journals and runs the child jobs of workflows and arrays. */
export class RetryDriver extends CallDriver {
  constructor(options: Partial<JobsOptions> = {}, features = ['journals', 'journalsV2']) {
    super(options, { labels: { ...featureLabels(features), [CHILD_JOBS_LABEL]: '' } });
  }

  record(attempt: AttemptRef, ...entries: readonly JournalWrite['entry'][]): void {
    const results = this.write(...entries.map((entry) => ({ ...attempt, entry })));
    expect(results.filter(({ outcome }) => outcome !== 'accepted')).toEqual([]);
  }

  /** Runs one attempt that records the entries, and returns the scope of its keys. */
  attempt(jobId: JobId, outcome: 'succeeded' | 'failed', ...entries: readonly JournalWrite['entry'][]): string {
    const scope = this.scopeOf(jobId);
    const attempt = this.assign(jobId, 'w');
    this.record(attempt, ...entries);
    this.finish('w', attempt, anEnd(outcome));
    return scope;
  }

  retryWith(jobId: JobId, fields: Partial<RetryJob> = {}): CommandReply {
    const ended = this.machine.job(jobId) === undefined ? this.job(jobId) : undefined;
    return this.command({ type: 'retryJob', jobId, ifRevision: undefined, ...(ended && { ended }), ...fields });
  }

  /** Returns the id of the unfinished child job at a path of indexes. */
  child(parent: JobId, ...path: readonly number[]): JobId {
    return path.reduce((jobId, index) => this.machine.liveChild(jobId, index)?.jobId ?? 'no such child', parent);
  }

  /** Runs one attempt that comes to the wait and suspends. */
  runUntil(jobId: JobId, wait: JournalWrite['entry']): void {
    const attempt = this.assign(jobId, 'w');
    this.record(attempt, wait);
    this.finish('w', attempt, anEnd('failed', { suspendedOn: wait.name }));
  }

  advance(durationMs: number): void {
    this.nowMs += durationMs;
    this.command({ type: 'advanceTime' });
  }

  namesOf(jobId: JobId): string[] {
    return this.job(jobId).journal?.entries.map(({ name }) => name) ?? [];
  }

  scopeOf(jobId: JobId): string {
    return this.machine.journalScope(this.job(jobId));
  }
}
