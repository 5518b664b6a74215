import type { WireAttemptEndInput, WireJournalAnswer } from '@synod/wire';
import { currentStep, type RunningStep } from '../core/attempt-scope.js';
import { isOverdue, type AttemptState } from '../core/attempt-state.js';
import type { AttemptRetries } from '../handlers/retries.js';
import { endOfSuspension } from '../handlers/snooze.js';
import type { DurableHost } from './host.js';
import { timeoutError } from './step-timeout.js';
import type { StepTry } from './step-try.js';

/** The fields of an attempt that show why it stops. */
interface StoppingAttempt {
  readonly state: AttemptState;
  readonly error: unknown;
  readonly retries: AttemptRetries;
}

/**
 * The tries of steps with `retry` that have started, and whose outcomes were not sent to the journal. If the job's
 * timeout or an uncaught error ends the attempt during such a try, the try fails instead, and the job is suspended.
 */
export class OpenTries {
  private readonly tries = new Map<RunningStep, StepTry>();
  private replacedEnd: Promise<WireAttemptEndInput> | undefined;

  constructor(private readonly host: DurableHost) {}

  open(step: RunningStep, stepTry: StepTry): void {
    this.tries.set(step, stepTry);
  }

  close(step: RunningStep): void {
    this.tries.delete(step);
  }

  /** The try inside whose function the caller runs. */
  get current(): StepTry | undefined {
    const step = currentStep();
    return step && this.tries.get(step);
  }

  /** Whether the failure that stops the attempt belongs to a step, so that the job runs again. */
  takesFailureOf(attempt: StoppingAttempt): boolean {
    return this.failedBy(attempt).length > 0;
  }

  /** Stores the failed tries once, and resolves with the outcome to report. Returns undefined if no try has failed. */
  replaceEnd(attempt: StoppingAttempt, end: WireAttemptEndInput): Promise<WireAttemptEndInput> | undefined {
    if (end.outcome !== 'ATTEMPT_STATE_LOST' && attempt.state.kind !== 'ended' && this.takesFailureOf(attempt)) {
      this.replacedEnd ??= this.store(attempt, end);
    }
    return this.replacedEnd;
  }

  private failedBy({ state, retries }: StoppingAttempt): [RunningStep, StepTry][] {
    const open = [...this.tries];
    if (state.stop?.cause === 'uncaughtError') return open.filter(([step]) => step.hasUncaughtError);
    if (state.stop?.cause !== 'timedOut') return [];
    if (retries.isRetriedAfter({ outcome: 'ATTEMPT_STATE_TIMED_OUT' })) return open;
    // No try can follow one that never ends, so the job would wait for ever in spite of its timeout.
    if (isOverdue(state)) return [];
    // If neither a step nor the job has a try left, the timeout is the job's final one, which starts its clean-up.
    const startsCleanUp =
      this.host.leavesCleanUpToNextAttempt() && open.some(([, stepTry]) => !stepTry.isRetriedAfter('timedOut'));
    return startsCleanUp ? [] : open;
  }

  private async store(attempt: StoppingAttempt, end: WireAttemptEndInput): Promise<WireAttemptEndInput> {
    const { host } = this;
    const hasTimedOut = attempt.state.stop?.cause === 'timedOut';
    const error = hasTimedOut ? timeoutError("the job's timeout has ended the try") : attempt.error;
    const writes = this.failedBy(attempt).map(([{ name, startedAtMs }, stepTry]) => ({
      name,
      step: { durationMs: Math.round(host.monotonicMs() - startedAtMs), ...stepTry.fail(error) },
    }));
    const answers = await Promise.all(
      writes.map((write) => new Promise<WireJournalAnswer>((resolve) => host.write(write, resolve))),
    );
    const [dueFirst] = writes.sort((left, right) => (left.step.retryInMs ?? 0) - (right.step.retryInMs ?? 0));
    // A try that the journal has not counted could be repeated for ever.
    if (dueFirst === undefined || answers.some(({ outcome }) => outcome !== 'JOURNAL_OUTCOME_ACCEPTED')) return end;
    return { ...endOfSuspension(dueFirst.name), stderrTail: end.stderrTail };
  }
}
