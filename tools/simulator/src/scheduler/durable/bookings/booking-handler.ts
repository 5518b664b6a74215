import { once } from 'node:events';
import { JobCancelled, StepFailed } from '@synod/client';
import type { SeededRandom } from '@synod/testkit';
import { decodePayload } from '../program.js';
import type { DurableContext, ProgramHost } from '../program.js';
import { RESERVE_TRIES } from './branch-checker.js';
import type { BranchChecker } from './branch-checker.js';

/** The payload of a booking. */
export interface Booking {
  /** How many runs of the step `reserve` fail before one succeeds. */
  readonly failures: number;
  readonly failsBy: 'error' | 'timeout';
  readonly backOffMs: number;
  /** What the handler does last when it cleans up. Only the deadline or `force` ends an endless clean-up. */
  readonly cleanUpEnd: 'shortSleep' | 'endlessSleep' | 'endlessStep';
}

const WORK_MS = 200;
const TRY_TIMEOUT_MS = 400;
const HOLD_MS = 2_000;
const DAY_MS = 86_400_000;

export function randomBooking(random: SeededRandom): Booking {
  return {
    failures: random.pick([0, 1, RESERVE_TRIES]),
    failsBy: random.pick(['error', 'error', 'timeout'] as const),
    // A worker waits in place for the short back-off, and suspends the job for the long one.
    backOffMs: random.pick([100, 1_500]),
    cleanUpEnd: random.pick(['shortSleep', 'shortSleep', 'endlessSleep', 'endlessStep'] as const),
  };
}

/** One attempt of a handler that reserves, waits and confirms. It undoes the booking after a failure or a cancellation. */
export class BookingAttempt {
  private readonly booking: Booking;

  constructor(
    private readonly context: DurableContext,
    private readonly host: ProgramHost,
    private readonly checker: BranchChecker,
  ) {
    this.booking = decodePayload(context.payload) as Booking;
  }

  async run(): Promise<void> {
    const { context, booking } = this;
    try {
      await context.step('reserve', ({ key, signal }) => this.reserve(key, signal), {
        retry: { maxAttempts: RESERVE_TRIES, initialMs: booking.backOffMs },
        timeoutMs: TRY_TIMEOUT_MS,
      });
      await context.sleep('hold', HOLD_MS);
      await context.step('confirm', () => this.confirm());
    } catch (error) {
      if (error instanceof JobCancelled || error instanceof StepFailed) await this.undo(error);
      throw error;
    }
  }

  private async reserve(key: string, signal: AbortSignal): Promise<void> {
    const { context, host, checker, booking } = this;
    host.checked(() => checker.reserving(context, key));
    const run = checker.reserveRuns(context.jobId);
    if (run > booking.failures) return host.wait(WORK_MS);
    await (booking.failsBy === 'timeout' ? untilAborted(signal) : host.wait(WORK_MS));
    throw new RangeError(`run ${run} found no room`);
  }

  private confirm(): Promise<void> {
    const { context, host, checker } = this;
    host.checked(() => checker.confirming(context));
    return host.wait(WORK_MS);
  }

  private async undo(cause: JobCancelled | StepFailed): Promise<void> {
    const { context, host, checker, booking } = this;
    host.checked(() => checker.caught(context, cause));
    await context.step('release', () => {
      host.checked(() => checker.releasing(context, cause));
      return host.wait(WORK_MS);
    });
    if (cause instanceof StepFailed) return;
    if (booking.cleanUpEnd === 'endlessStep') {
      await context.step('settle', async ({ signal }) => {
        await untilAborted(signal);
        signal.throwIfAborted();
      });
    } else {
      await context.sleep('settle', booking.cleanUpEnd === 'shortSleep' ? WORK_MS : DAY_MS);
    }
  }
}

async function untilAborted(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await once(signal, 'abort');
}
