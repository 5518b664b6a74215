import type { AttemptRef } from '../../../model/commands/commands.js';
import type { JournalWrite, JournalWriteResult } from '../../../model/commands/journal-commands.js';
import type { AttemptEnd, JobId, JobSpec, JobState } from '../../../model/records/jobs/job.js';
import { findEntry } from '../../../model/records/journals/journal.js';
import type { JournalEntry } from '../../../model/records/journals/journal.js';
import type { JobsOptions } from '../../../model/records/options.js';
import type { WorkerDescription } from '../../../model/records/workers/worker.js';
import { CHILD_JOBS_LABEL } from '../../../model/records/workflows/workflow.js';
import { restoreJobsStateMachine } from '../../../state-machine/state-machine.js';
import type { CheckedJobsStateMachine } from '../../../state-machine/state-machine.js';
import { anEnd, aSpec, aWorker, Driver } from '../../../testing/machine.spec-support.js';
import { featureLabels } from '../../../services/placement/worker-features.js';

export function aHandlerJob(changes: Partial<JobSpec> = {}, payload = ''): JobSpec {
  return aSpec({ task: { kind: 'handler', handler: 'work', payload }, ...changes });
}

export function handlerJobs(count: number, changes: Partial<JobSpec> = {}): JobSpec[] {
  return Array.from({ length: count }, () => aHandlerJob(changes));
}

export function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

export function returning(result: string): AttemptEnd {
  return anEnd('succeeded', { result: base64(result), stdoutTail: '' });
}

export function callWrite(attempt: AttemptRef, specs: readonly JobSpec[], name = 'parts'): JournalWrite {
  return { ...attempt, entry: { kind: 'call', name, specs, isList: true } };
}

/** A cluster with one worker `w`, which keeps journals. Calls are named `parts` unless a test says otherwise. */
export class CallDriver extends Driver {
  constructor(options: Partial<JobsOptions> = {}, worker: Partial<WorkerDescription> = {}) {
    super(options);
    this.raiseLevel();
    this.open(
      aWorker('w', {
        capacity: 1_000,
        handlers: ['work'],
        labels: { ...featureLabels(['journals']), [CHILD_JOBS_LABEL]: '' },
        ...worker,
      }),
    );
  }

  /** Submits a handler job, and assigns it. */
  startCaller(changes: Partial<JobSpec> = {}): AttemptRef {
    return this.assign(this.submitOne(aHandlerJob(changes)), 'w');
  }

  write(...writes: readonly JournalWrite[]): readonly JournalWriteResult[] {
    const reply = this.command({ type: 'writeJournal', workerId: 'w', incarnation: 1, writes });
    if (reply.type !== 'journalWritten') throw new Error(JSON.stringify(reply));
    return reply.results;
  }

  call(attempt: AttemptRef, specs: readonly JobSpec[], name?: string): JournalWriteResult {
    return this.write(callWrite(attempt, specs, name))[0] as JournalWriteResult;
  }

  /** Makes the call, suspends the caller on it, and returns the called jobs. */
  callAndWait(attempt: AttemptRef, specs: readonly JobSpec[]): JobId[] {
    const result = this.call(attempt, specs);
    if (result.outcome !== 'accepted') throw new Error(JSON.stringify(result));
    this.suspend(attempt);
    return this.childrenOf(attempt.jobId);
  }

  suspend(attempt: AttemptRef): void {
    this.finish('w', attempt, anEnd('failed', { suspendedOn: 'parts' }));
  }

  callOf(jobId: JobId): JournalEntry | undefined {
    return findEntry(this.job(jobId).journal, 'parts');
  }

  childrenOf(jobId: JobId): JobId[] {
    return this.callOf(jobId)?.children?.map((child) => child.jobId ?? '') ?? [];
  }

  /** Assigns the jobs in one command, and reports their ends in another. */
  run(jobIds: readonly JobId[], end: AttemptEnd = returning('1')): void {
    this.command({ type: 'assignJobs', assignments: jobIds.map((jobId) => this.proposal(jobId, 'w')) });
    const times = { startedAtMs: this.nowMs, finishedAtMs: this.nowMs };
    const reports = jobIds.map((jobId) => ({ ...this.attemptOf(jobId), ...times, end }));
    this.command({ type: 'reportAttempts', workerId: 'w', incarnation: 1, reports });
  }

  /** Cancels the jobs in one log entry. */
  cancel(...jobIds: readonly JobId[]): void {
    this.apply(...jobIds.map((jobId) => this.envelope({ type: 'cancelJob', jobId, reason: 'not needed' })));
  }

  statesOf(jobIds: readonly JobId[]): JobState[] {
    return jobIds.map((jobId) => this.job(jobId).state);
  }

  /** A new machine that has loaded this machine's checkpoint. */
  restarted(): CheckedJobsStateMachine {
    const { machine, options } = this;
    return restoreJobsStateMachine(options, machine.appliedSlot, machine.records(), machine.stateHash());
  }
}
