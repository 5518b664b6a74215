import type { Clock } from '@synod/base';
import { CAPACITY_MAX } from '@synod/wire';
import type { Job } from '../../../generated/api-types.js';
import { waitObservers, type ObservedWait, type WaitObserver } from '../../../waiting/observed-waits.js';
import { currentAttempt } from '../../core/attempt-scope.js';
import type { GuardedAttempt, Safeguard } from '../../core/safeguard.js';
import type { ExtraSlots } from '../../core/session.js';
import { warnAs } from '../warning.js';

/** A shorter wait is ignored. While the worker is full, each waiting handler's job is also looked up this often. */
const LONG_WAIT_MS = 1_000;
/** How long a wait still counts after it was last seen, so that a handler can wait for its jobs one after another. */
const MEMORY_MS = 5_000;
/** After this long, a wait for a job that hasn't started is reported as a possible deadlock. */
const STALLED_MS = 10_000;
export const MAX_EXTRA_SLOTS = 64;

interface TimedWait {
  readonly wait: ObservedWait;
  readonly sinceMs: number;
}

type WaitingAttempt = Pick<GuardedAttempt, 'jobId' | 'fencingToken' | 'handlerName' | 'log'>;

/** A running handler that has waited for a job. */
interface Waiter {
  readonly attempt: WaitingAttempt;
  /** The waits in progress, in the order in which their jobs will be looked up. */
  readonly waits: Set<TimedWait>;
  seenWaitingAtMs: number;
  lookedUpAtMs: number;
  hasReportedStall: boolean;
}

export interface WaitingHandlersModules {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  /** Whether the handler of this attempt has been called and has not returned. */
  isRunning(attempt: Pick<GuardedAttempt, 'jobId' | 'fencingToken'>): boolean;
  /** The worker's capacity without extra slots. */
  capacity(): number;
  /** Whether the worker still takes jobs. */
  takesJobs(): boolean;
  /** Called when {@link WaitingHandlers.extraSlots} has changed. */
  onChange(): void;
}

/**
 * Keeps handlers that wait for other jobs from blocking their worker. When such handlers hold all slots, the worker
 * offers one more slot, and only for the handlers of the awaited jobs. See ADR 0053.
 */
export class WaitingHandlers implements Safeguard {
  /** Undefined while the worker offers its usual capacity and all handlers. */
  extraSlots: ExtraSlots | undefined;
  private readonly waiters = new Map<string, Waiter>();
  /** For each of this worker's handlers, when an awaited job was last seen waiting for a slot. */
  private readonly neededAtMs = new Map<string, number>();
  private isLookingUp = false;

  constructor(
    private readonly handlers: Pick<ReadonlySet<string>, 'has'>,
    private readonly modules: WaitingHandlersModules,
  ) {}

  workerStarted(): void {
    waitObservers.add(this.observe);
  }

  workerStopped(): void {
    waitObservers.delete(this.observe);
  }

  private readonly observe: WaitObserver = (wait) => {
    const attempt = currentAttempt();
    return attempt?.safeguards.includes(this) ? this.startWait(attempt, wait) : undefined;
  };

  /** Is called periodically. Each call looks up at most one job, however many handlers wait. */
  sweep(): void {
    if (this.waiters.size === 0) return;
    const nowMs = this.modules.clock.monotonicMs();
    for (const [fencingToken, waiter] of this.waiters) {
      if (!this.modules.isRunning(waiter.attempt)) this.waiters.delete(fencingToken);
      else if (firstLongWait(waiter, nowMs) !== undefined) waiter.seenWaitingAtMs = nowMs;
    }
    const waiting = [...this.waiters.values()].filter(({ seenWaitingAtMs }) => nowMs - seenWaitingAtMs < MEMORY_MS);
    const isFull = waiting.length >= this.modules.capacity();
    this.offer(isFull && this.modules.takesJobs() ? this.slotsFor(waiting, nowMs) : undefined);
    if (!this.isLookingUp) this.lookUpNext(waiting, isFull ? LONG_WAIT_MS : STALLED_MS, nowMs);
  }

  startWait(attempt: WaitingAttempt, wait: ObservedWait): () => void {
    const sinceMs = this.modules.clock.monotonicMs();
    const waiter = this.waiters.get(attempt.fencingToken) ?? {
      attempt,
      waits: new Set<TimedWait>(),
      seenWaitingAtMs: -Infinity,
      lookedUpAtMs: sinceMs,
      hasReportedStall: false,
    };
    this.waiters.set(attempt.fencingToken, waiter);
    const timed = { wait, sinceMs };
    waiter.waits.add(timed);
    return () => waiter.waits.delete(timed);
  }

  private slotsFor(waiting: readonly Waiter[], nowMs: number): ExtraSlots | undefined {
    const needed = [...this.neededAtMs].filter(([, atMs]) => nowMs - atMs < MEMORY_MS).map(([name]) => name);
    if (needed.length === 0) return undefined;
    // Another job of a handler that is waiting would probably wait too, so the other handlers go first.
    const others = needed.filter((name) => !waiting.some(({ attempt }) => attempt.handlerName === name));
    const capacity = this.modules.capacity();
    return {
      count: Math.min(waiting.length + 1 - capacity, MAX_EXTRA_SLOTS, CAPACITY_MAX - capacity),
      handlers: (others.length > 0 ? others : needed).sort(),
    };
  }

  private offer(slots: ExtraSlots | undefined): void {
    if (JSON.stringify(slots) === JSON.stringify(this.extraSlots)) return;
    this.extraSlots = slots;
    this.modules.onChange();
    if (slots === undefined) return;
    const names = slots.handlers.join(', ');
    warnAs(
      'extra-slots',
      'SYNOD_HANDLERS_WAIT',
      names,
      `All slots of the worker hold handlers that wait for other jobs, so it runs jobs of ${names} beyond its ` +
        `capacity of ${this.modules.capacity()}. This is slow: run those jobs on a worker of their own, or use a workflow.`,
    );
  }

  /** Looks up a job of the waiter whose turn it is. */
  private lookUpNext(waiting: readonly Waiter[], intervalMs: number, nowMs: number): void {
    const due = waiting.filter(({ lookedUpAtMs }) => nowMs - lookedUpAtMs >= intervalMs);
    for (const waiter of due.sort((left, right) => left.lookedUpAtMs - right.lookedUpAtMs)) {
      const timed = firstLongWait(waiter, nowMs);
      if (timed === undefined) continue;
      waiter.lookedUpAtMs = nowMs;
      waiter.waits.delete(timed);
      waiter.waits.add(timed);
      return void this.lookUp(waiter, timed);
    }
  }

  private async lookUp(waiter: Waiter, { wait, sinceMs }: TimedWait): Promise<void> {
    this.isLookingUp = true;
    // The wait itself reports any error that matters to the handler.
    const heldUp = await wait.findHeldUp().catch(() => []);
    this.isLookingUp = false;
    const nowMs = this.modules.clock.monotonicMs();
    for (const job of heldUp) {
      if (job.state === 'ready' && this.couldRun(job)) this.neededAtMs.set(handlerOf(job), nowMs);
    }
    const [first] = heldUp;
    if (first !== undefined && nowMs - sinceMs >= STALLED_MS) this.reportStall(waiter, first);
  }

  private reportStall(waiter: Waiter, job: Job): void {
    if (waiter.hasReportedStall || !this.modules.isRunning(waiter.attempt)) return;
    waiter.hasReportedStall = true;
    const message =
      `Job ${waiter.attempt.jobId} waits for job ${job.jobId}, which has not started. If that job needs a slot, a ` +
      `limit or a key that waiting handlers hold, this is a deadlock. See: synod job explain ${job.jobId}`;
    waiter.attempt.log(message);
    if (this.couldRun(job)) warnAs('extra-slots', 'SYNOD_WAIT_STALLED', waiter.attempt.handlerName, message);
  }

  private couldRun(job: Job): boolean {
    return this.handlers.has(handlerOf(job));
  }
}

function handlerOf({ spec }: Job): string {
  return spec.handler?.handler ?? '';
}

function firstLongWait({ waits }: Waiter, nowMs: number): TimedWait | undefined {
  for (const timed of waits) if (nowMs - timed.sinceMs >= LONG_WAIT_MS) return timed;
  return undefined;
}
