import type { AttemptRef } from '../../../model/commands/commands.js';
import type { JobId, JobSpec } from '../../../model/records/jobs/job.js';
import { findEntry } from '../../../model/records/journals/journal.js';
import type { JournalEntry } from '../../../model/records/journals/journal.js';
import type { SignalHandler } from '../../../model/records/workflows/signal.js';
import { anEnd } from '../../../testing/machine.spec-support.js';
import { CallDriver } from '../calls/calls.spec-support.js';

/** A cluster with one worker `w`. Signals are named `approve` unless a test says otherwise. */
export class HandlerSignalDriver extends CallDriver {
  /** Gives a signal, and returns its outcome or the code of its refusal. */
  signal(jobId: JobId, more: Partial<SignalHandler> = {}): string {
    const reply = this.command(aSignal(jobId, more));
    if (reply.type === 'refused') return reply.refusal.code;
    return reply.type === 'jobSignalled' ? reply.outcome : reply.type;
  }

  beginWait(attempt: AttemptRef, timeoutMs = 0): void {
    this.write({ ...attempt, entry: { kind: 'signal', name: 'approve', timeoutMs, prompt: 'Ship it?' } });
  }

  suspendOnWait(attempt: AttemptRef): void {
    this.finish('w', attempt, anEnd('failed', { suspendedOn: 'approve' }));
  }

  /** Submits a job, and runs it until it is suspended on its signal. */
  waitingJob(timeoutMs = 0, changes: Partial<JobSpec> = {}): JobId {
    const attempt = this.startCaller(changes);
    this.beginWait(attempt, timeoutMs);
    this.suspendOnWait(attempt);
    return attempt.jobId;
  }

  recordStep(attempt: AttemptRef, name: string, value = ''): string | undefined {
    return this.write({ ...attempt, entry: { kind: 'step', name, durationMs: 0, value, isCaught: false } })[0]?.outcome;
  }

  waitOf(jobId: JobId): JournalEntry | undefined {
    return findEntry(this.job(jobId).journal, 'approve');
  }

  awaiting(machine = this.machine): JobId[] {
    return machine.listJobs({ states: [], queue: '', awaitingSignal: true }, undefined, 100).map(({ jobId }) => jobId);
  }
}

export function aSignal(jobId: JobId, more: Partial<SignalHandler> = {}): SignalHandler {
  return {
    type: 'signalHandler',
    jobId,
    name: 'approve',
    rejected: false,
    data: '',
    reason: '',
    sender: 'anna',
    ...more,
  };
}

/** Returns JSON text of this many bytes. */
export function jsonOfSize(bytes: number): string {
  return JSON.stringify('x'.repeat(bytes - 2));
}
