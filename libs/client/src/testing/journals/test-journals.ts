import { services } from '@synod/wire';
import type {
  WireJobSpec,
  WireJournalAnswer,
  WireJournalEntry,
  WireJournalEntryKind,
  WireJournalOutcome,
  WireJournalWrite,
  WireJournalWriteInput,
  WireWaitReason,
} from '@synod/wire';
import type { SignalResult } from '../../generated/api-types.js';
import type { SignalRequest } from '../../jobs/signals.js';
import { hasFinished, triesLeftOf, type TestJob } from '../test-job.js';
import { testTime } from '../test-time.js';
import { recordCancellation, recordSignalWait, recordStep, type Written } from './record-entries.js';
import { isPending, pendingChild, problemOfCall, recordOutcome } from './test-calls.js';
import { chargeSkippedWait, isCleanUpOverdue } from './test-clean-up.js';
import {
  cancelEntry,
  copyOfEntry,
  finishEntry,
  isWaiting,
  journalError,
  newEntry,
  type TestJournal,
} from './test-journal.js';
import { messagesFor, recordReceive } from './test-mailbox.js';
import { finishSelect, recordCancelCall, recordSelect, settleSelects, winningCall } from './test-selects.js';
import { giveSignal } from './test-signals.js';

const WAIT_REASONS: Readonly<Record<string, WireWaitReason>> = {
  JOURNAL_ENTRY_KIND_STEP: 'WAIT_REASON_STEP_BACK_OFF',
  JOURNAL_ENTRY_KIND_SLEEP: 'WAIT_REASON_SLEEP',
  JOURNAL_ENTRY_KIND_SIGNAL: 'WAIT_REASON_SIGNAL',
  JOURNAL_ENTRY_KIND_RECEIVE: 'WAIT_REASON_MESSAGE',
  JOURNAL_ENTRY_KIND_CALL: 'WAIT_REASON_CALL',
  JOURNAL_ENTRY_KIND_CALL_ALL: 'WAIT_REASON_CALL',
  JOURNAL_ENTRY_KIND_SELECT: 'WAIT_REASON_SELECT',
  JOURNAL_ENTRY_KIND_CANCEL_CALL: 'WAIT_REASON_CALL',
};

/** What journals need from the store of jobs. */
export interface JournalJobs {
  lookUp(jobId: string): TestJob | undefined;
  add(spec: WireJobSpec): TestJob;
  /** Starts an attempt of a handler job. */
  start(jobId: string): void;
  cancel(jobId: string, reason: string, force?: boolean): void;
  /** Called when a job has begun to wait, so that a delay can be skipped. */
  suspended(found: TestJob): void;
  /** Called after a step's outcome is stored, and before the attempt gets the answer. */
  stepStored(fencingToken: string): void;
}

/** Keeps the journals of a test client's jobs, and suspends and resumes those jobs, by the rules of a cluster. */
export class TestJournals {
  constructor(private readonly jobs: JournalJobs) {}

  write(given: WireJournalWriteInput, onAnswer: (answer: WireJournalAnswer) => void): void {
    const write = receivedWrite(given);
    const { jobId = '', fencingToken = '' } = write.attempt ?? {};
    const found = this.jobs.lookUp(jobId);
    const attempt = found?.job.attempts.at(-1);
    if (found === undefined || attempt?.fencingToken !== fencingToken || attempt.state !== 'ATTEMPT_STATE_RUNNING') {
      return onAnswer(answerOf('JOURNAL_OUTCOME_STALE'));
    }
    const known = entryOf(found, write);
    const isNew = known === undefined;
    const refusal = this.record(found, write, known);
    if (refusal !== undefined) return onAnswer({ ...answerOf('JOURNAL_OUTCOME_REFUSED'), message: refusal });
    const entry = entryOf(found, write);
    orderOpenWait(found.journal, write);
    if (isNew && entry !== undefined) Object.assign(found, { failedAttempts: 0, snoozes: 0 });
    if (write.step && entry !== undefined) this.jobs.stepStored(fencingToken);
    onAnswer({
      ...answerOf('JOURNAL_OUTCOME_ACCEPTED'),
      // The answer is a copy, so that a caller suspends even if its jobs finish at once.
      entry: write.step || entry === undefined ? null : copyOfEntry(entry),
      call: (entry && winningCall(found.journal, entry)) ?? null,
      failedAttempts: found.failedAttempts,
      triesLeft: triesLeftOf(found),
    });
    if (isNew) for (const child of entry?.children ?? []) this.jobs.start(child.jobId);
  }

  /** Makes a job wait for the entry `name`, or starts its next attempt if that wait is over. */
  suspend(found: TestJob, name: string): void {
    const { job, journal } = found;
    const wait = journal.find(name) as WireJournalEntry;
    journal.waitsFor = name;
    job.state = 'JOB_STATE_WAITING';
    job.waitReason = WAIT_REASONS[wait.kind];
    if (isDue(journal, wait)) this.jobs.start(job.jobId);
    else this.jobs.suspended(found);
  }

  signal(found: TestJob, name: string, request: SignalRequest): SignalResult {
    const result = giveSignal(found, name, request);
    this.resumeIfDue(found);
    return result;
  }

  /** Ends the wait that a job is suspended on, as if its time, or the job's time for cleaning up, had passed. */
  timeOut(found: TestJob, wait: WireJournalEntry): void {
    chargeSkippedWait(found, wait);
    if (!isCleanUpOverdue(found)) expire(wait);
    this.jobs.start(found.job.jobId);
  }

  /** Marks the open waits of a job that begins to clean up as cancelled, and cancels the jobs that it has called. */
  cancelWaits(found: TestJob): void {
    found.journal.waitsFor = undefined;
    for (const wait of found.journal.entries.filter(isWaiting)) cancelEntry(wait);
    for (const child of this.awaitedChildren(found)) {
      this.jobs.cancel(child.job.jobId, `its caller ${found.job.jobId} no longer waits for it`);
    }
  }

  /** Cancels the jobs that a finished job has called, and reports to the job's own caller. */
  jobFinished(found: TestJob): void {
    found.journal.waitsFor = undefined;
    for (const child of this.awaitedChildren(found)) {
      this.jobs.cancel(child.job.jobId, `its caller ${found.job.jobId} has ended`, found.isForced);
    }
    this.reportToCaller(found);
  }

  reportToCaller(found: TestJob): void {
    const { caller, job } = found;
    if (caller === undefined || hasFinished(caller)) return;
    const { name = '', index = 0 } = job.calledBy ?? {};
    const call = caller.journal.find(name);
    const child = call?.children[index];
    if (call === undefined || child?.jobId !== job.jobId || !isPending(child)) return;
    recordOutcome(caller, call, index, found);
    settleSelects(caller.journal);
    this.resumeIfDue(caller);
  }

  /** Lists the called jobs whose outcomes the job's journal lacks. */
  awaitedChildren({ journal }: TestJob): TestJob[] {
    const pending = journal.entries.flatMap(({ children }) => children.filter(isPending));
    return pending.flatMap(({ jobId }) => this.jobs.lookUp(jobId) ?? []);
  }

  resumeIfDue({ job, journal }: TestJob): void {
    const wait = journal.awaited;
    if (wait !== undefined && isDue(journal, wait)) this.jobs.start(job.jobId);
  }

  /** Applies a write. `known` is the entry that has its name. Returns why the write is refused, if it is. */
  private record(found: TestJob, write: WireJournalWrite, known: WireJournalEntry | undefined): string | undefined {
    if (write.publish) return void found.journal.publish(write.publish);
    if (write.patch !== undefined) return found.journal.addPatch(write.name, write.patch);
    if (write.withdrawn) return void (known && found.journal.withdraw(known));
    if (write.caught && known !== undefined) known.caught = true;
    if (write.caught || (known !== undefined && !isWaiting(known))) return undefined;
    if (write.cancelled) return recordCancellation(found, write.name, write.cancelled);
    if (write.step) return recordStep(found, write.name, write.step);
    if (write.receive) return recordReceive(found, write.name, write.receive);
    if (write.select) return recordSelect(found, write.name, write.select);
    if (known !== undefined) return undefined;
    if (write.signal) return recordSignalWait(found, write.name, write.signal);
    if (write.cancelCall) return this.cancelCall(found, write.name, write.cancelCall);
    if (write.start) return this.recordCall(found, write.name, 'JOURNAL_ENTRY_KIND_START', write.start);
    if (write.call) {
      const kind = write.call.isList ? 'JOURNAL_ENTRY_KIND_CALL_ALL' : 'JOURNAL_ENTRY_KIND_CALL';
      return this.recordCall(found, write.name, kind, write.call);
    }
    const untilMs = String(testTime.wallMs() + Number(write.sleepMs));
    const attempt = found.job.attempts.length;
    return found.journal.add(newEntry({ name: write.name, kind: 'JOURNAL_ENTRY_KIND_SLEEP', attempt, untilMs }));
  }

  private cancelCall(caller: TestJob, name: string, callName: string): string | undefined {
    const refusal = recordCancelCall(caller, name, callName);
    const call = caller.journal.find(callName);
    if (refusal !== undefined || call === undefined || call.cancelled) return refusal;
    for (const child of call.children) {
      caller.journal.abandonedJobIds.add(child.jobId);
      if (isPending(child)) this.jobs.cancel(child.jobId, `its caller ${caller.job.jobId} has cancelled the call`);
    }
    return undefined;
  }

  private recordCall(
    caller: TestJob,
    name: string,
    kind: WireJournalEntryKind,
    { specs, fingerprints }: Written<'call'>,
  ): string | undefined {
    const children = specs.map(() => pendingChild(''));
    const call = newEntry({ name, kind, attempt: caller.job.attempts.length, children });
    const refusal = problemOfCall(caller, name, specs) ?? caller.journal.add(call);
    if (refusal !== undefined) return refusal;
    for (const [index, spec] of specs.entries()) {
      const child = this.jobs.add({ ...spec, queue: spec.queue || caller.spec.queue });
      child.caller = caller;
      child.job.calledBy = { jobId: caller.job.jobId, name, index };
      children[index] = { ...pendingChild(child.job.jobId), fingerprint: fingerprints[index] ?? '' };
    }
    return undefined;
  }
}

/** Returns the entry that a write is about. The name of a patch may also be that of an entry. */
function entryOf({ journal }: TestJob, { name, patch }: WireJournalWrite): WireJournalEntry | undefined {
  return patch === undefined ? journal.find(name) : undefined;
}

/**
 * Keeps a wait that is open beside steps behind the outcomes that the handler gets first. No time is skipped while a step
 * runs, so such a wait ends only if its time has passed on the test's clock.
 */
function orderOpenWait(journal: TestJournal, { name, openWait }: WireJournalWrite): void {
  const wait = journal.find(openWait);
  if (wait === undefined) return;
  journal.moveToEnd(wait);
  const hasTimePassed = Number(wait.untilMs ?? Infinity) <= testTime.wallMs();
  if (name === openWait && hasTimePassed && !isDue(journal, wait)) expire(wait);
}

/** Whether a job that is suspended on this wait can go on. */
function isDue(journal: TestJournal, wait: WireJournalEntry): boolean {
  return !isWaiting(wait) || messagesFor(journal, wait).length > 0;
}

/** Changes a waiting entry as the end of its time does. */
function expire(wait: WireJournalEntry): void {
  if (wait.kind === 'JOURNAL_ENTRY_KIND_STEP') {
    delete wait.untilMs;
  } else if (wait.kind === 'JOURNAL_ENTRY_KIND_SIGNAL') {
    const timeoutMs = Number(wait.untilMs) - Number(wait.startedAtMs);
    finishEntry(wait, journalError('SignalTimedOut', `the signal "${wait.name}" did not come within ${timeoutMs} ms`));
  } else if (wait.kind === 'JOURNAL_ENTRY_KIND_SELECT') {
    finishSelect(wait, 'WINNER_KIND_TIMEOUT');
  } else {
    finishEntry(wait);
  }
}

/** Converts a write to protobuf bytes and back, so that it looks exactly like one that a coordinator receives. */
function receivedWrite(write: WireJournalWriteInput): WireJournalWrite {
  const { Session } = services.AgentService.service;
  const { journalWrites } = Session.requestDeserialize(
    Session.requestSerialize({ journalWrites: { writes: [write] } }),
  );
  return journalWrites?.writes[0] as WireJournalWrite;
}

function answerOf(outcome: WireJournalOutcome): WireJournalAnswer {
  return { sequence: '0', outcome, reason: '', message: '', entry: null, call: null, failedAttempts: 0, triesLeft: 0 };
}
