import type { JobEvent } from '@synod/jobs';
import type { WireJournalAnswer, WireJournalWriteInput } from '@synod/wire';
import { Violation } from '../../common/violation.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import { CallChecker } from './call-checker.js';
import type { DurableObserver } from './handler-machine.js';
import { OLD_HANDLER_WORKER } from './handler-workers.js';
import { JournalModel } from './journal-model.js';
import type { DurableJob } from './journal-model.js';
import type { Outcome } from './scripted-handler.js';
import type { Operation } from './scripts.js';
import { StepChecker } from './step-checker.js';
import { WaitChecker } from './wait-checker.js';

const RULES = {
  oldWorker: 'a worker without journals never gets a job that has one',
  failure: 'an attempt of a durable job fails only with an error that its handler did not catch',
  frames: 'no stack frame reaches the log, because frames differ between two runs of one seed',
} as const;

const SCRIPTED_ERRORS = ['RangeError', 'SignalRejected', 'SignalTimedOut', 'CallFailed'];

/** Checks durable steps and waits. It sees commands, events, handlers and the answers to writes, but not the state. */
export class DurableChecks implements DurableObserver {
  readonly model: JournalModel;
  private readonly steps: StepChecker;
  private readonly calls: CallChecker;
  private readonly waits: WaitChecker;

  constructor(private readonly count: CountEvent) {
    this.model = new JournalModel(count);
    this.steps = new StepChecker(this.model, count);
    this.calls = new CallChecker(this.model, count);
    this.waits = new WaitChecker(this.calls, count);
  }

  learn(entry: ObservedEntry): void {
    this.model.beginEntry(entry);
    this.waits.beginEntry(entry);
    for (const event of entry.events) {
      const job = this.model.follow(event, entry);
      if (job === undefined) continue;
      this.checkAttempt(job, event);
      this.calls.follow(job, event, entry);
      this.waits.follow(job, event);
    }
    this.calls.endEntry(entry);
    this.waits.endEntry(entry);
  }

  answered(write: WireJournalWriteInput, answer: WireJournalAnswer): void {
    if (this.model.jobs.has(write.attempt?.jobId ?? '')) this.steps.answered(write, answer);
  }

  stepStarted(token: string, name: string, key: string): void {
    this.steps.stepStarted(this.model.holder(token), name, key);
  }

  ended(token: string, operation: Extract<Operation, { name: string }>, outcome: Outcome): void {
    const holder = this.model.holder(token);
    switch (operation.kind) {
      case 'step':
        return this.steps.stepEnded(holder, operation.name, outcome);
      case 'sleep':
        return this.waits.sleepEnded(holder, operation.name, operation.sleepMs);
      case 'signal':
        return this.waits.signalWaitEnded(holder, operation.name, operation.timeoutMs, outcome);
      default:
        return this.calls.callEnded(holder, operation.name, outcome);
    }
  }

  private checkAttempt({ jobId, journal }: DurableJob, event: JobEvent): void {
    if (event.type === 'attemptAssigned' && event.workerId === OLD_HANDLER_WORKER) {
      if (journal.size > 0) throw new Violation(RULES.oldWorker, `${jobId} has ${[...journal.keys()].join(', ')}`);
      this.count('oldWorkerGotJobWithoutJournal');
    }
    if (event.type !== 'attemptFinished' || event.end.outcome !== 'failed') return;
    const { errorType = '', message, stderrTail } = event.end;
    const stack = Buffer.from(stderrTail, 'base64').toString();
    if (/^\s+at /m.test(stack)) throw new Violation(RULES.frames, `${jobId}: ${stack}`);
    if (!SCRIPTED_ERRORS.includes(errorType)) throw new Violation(RULES.failure, `${jobId}: ${errorType} ${message}`);
  }
}
