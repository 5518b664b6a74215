import type { Clock, Timers } from '@synod/base';
import { CAPACITY_MAX, MAX_PREFETCH_WAIT_MS } from '@synod/wire';
import type { HeldAttempt } from './attempt.js';
import { overtakingKey } from './attempt-details.js';

export interface StartQueueModules {
  readonly time: Pick<Clock & Timers, 'monotonicMs' | 'after'>;
  /** Whether the attempt may start now, apart from slots. If not, it and all later attempts wait for the next `wake`. */
  mayStart(attempt: HeldAttempt): boolean;
  giveBack(attempt: HeldAttempt, reason: string): void;
}

/** An attempt that waits to start. */
interface Turn {
  readonly attempt: HeldAttempt;
  readonly start: () => void;
  /** When a prefetched attempt has waited too long to start. Infinity for any other attempt. */
  readonly expiresAtMs: number;
}

/** Which handler got a slot, and when, on the monotonic clock. */
interface Start {
  readonly handlerName: string;
  readonly atMs: number;
}

/** How long handlers may occupy the event loop in a row before the queue pauses. */
const SLICE_MS = 50;
/** How long a pause lasts. Sending a report takes several turns of the event loop, so one turn would not do. */
const PAUSE_MS = 5;
/** The most starts that are scheduled for one turn of the event loop. */
const MAX_STARTS_PER_TURN = 1_000;

/**
 * How long an attempt waits for another handler to return before it is given back. The wait doubles each time that the
 * same job comes back, since evidently no other worker is free.
 */
const FIRST_WAIT_MS = 1_000;
const MAX_WAIT_MS = 30_000;

const STAYED_FULL = 'the worker stayed busy with other jobs';
const NO_CAPACITY = "the worker's capacity was set to 0";

/** The reasons for giving an attempt back that a correct program causes, for example by lowering its capacity. */
export const ROUTINE_REASONS: ReadonlySet<string> = new Set([STAYED_FULL, NO_CAPACITY]);

/**
 * Decides when assigned attempts start. No more handlers run than the capacity allows, and never two with one key, even
 * if the cluster has given up on the earlier one. Handlers start in order, with pauses for reports and heartbeats.
 */
export class StartQueue {
  /** The slots beyond the usual capacity, which the worker adds while all of its handlers wait for other jobs. */
  extraSlots = 0;
  private readonly waiting: Turn[] = [];
  /** The attempts whose turn has come, but whose slot or job is still in use, with the time to give each back. */
  private readonly parked = new Map<Turn, number>();
  /** The fencing tokens of the attempts whose handlers are running, by their exclusion keys. */
  private readonly running = new Map<string, string>();
  /** The exclusion keys of the handlers that run past their grace period, with how often each job was given back since. */
  private readonly overdue = new Map<string, number>();
  /** The names of the handlers whose latest start did not block the event loop. */
  private readonly quickHandlers = new Set<string>();
  private scheduledSteps = 0;
  private isPaused = false;
  private sliceStartMs: number | undefined;
  /** The latest start, until a step has measured it. */
  private justStarted: Start | undefined;

  constructor(
    /** Call {@link wake} after raising this. */
    public usualCapacity: number,
    private readonly modules: StartQueueModules,
  ) {}

  /** Whether any attempt waits for its turn. */
  get hasBacklog(): boolean {
    return this.waiting.length > 0;
  }

  /**
   * How many attempts the cluster may assign to this worker. Overdue handlers occupy slots that the cluster takes for
   * free. A job's next attempt shares the slot of the handler that it waits for, so that it keeps no other job out.
   */
  get usableCapacity(): number {
    let usable = this.capacity - this.overdue.size;
    for (const { attempt } of this.parked.keys())
      if (attempt.state.kind === 'waiting' && this.overdue.has(attempt.exclusionKey)) usable += 1;
    return Math.min(usable, this.capacity);
  }

  private get capacity(): number {
    return this.usualCapacity === 0 ? 0 : Math.min(this.usualCapacity + this.extraSlots, CAPACITY_MAX);
  }

  /** Whether the attempt's handler has been called and has not returned. */
  isRunning({ jobId, fencingToken }: Pick<HeldAttempt, 'jobId' | 'fencingToken'>): boolean {
    return this.running.get(jobId) === fencingToken || this.running.get(overtakingKey(jobId)) === fencingToken;
  }

  /**
   * Gives the attempt a slot if nothing speaks against starting it now, which saves a turn of the event loop. If this
   * returns true, {@link release} must follow. Otherwise wait for {@link turnOf}.
   */
  takeFreeSlot(attempt: HeldAttempt): boolean {
    if (this.isPaused || this.waiting.length > 0 || this.parked.size > 0) return false;
    if (!this.quickHandlers.has(attempt.handlerName) || !this.hasRoomFor(attempt)) return false;
    const nowMs = this.modules.time.monotonicMs();
    // One step measures all handlers that start in this turn.
    this.scheduleSteps(1);
    if (this.isSliceOver(nowMs) || !this.modules.mayStart(attempt)) return false;
    this.occupySlot(attempt, nowMs);
    return true;
  }

  /**
   * Resolves when the attempt has a slot and may start. {@link release} must follow. Never settles if the attempt ends
   * or is given back first.
   */
  turnOf(attempt: HeldAttempt): Promise<void> {
    const expiresAtMs = attempt.isPrefetched ? this.modules.time.monotonicMs() + MAX_PREFETCH_WAIT_MS : Infinity;
    return new Promise((start) => {
      this.waiting.push({ attempt, start, expiresAtMs });
      this.wake();
    });
  }

  /** Notes that the attempt's handler has ignored its signal for the whole grace period. */
  markOverdue({ exclusionKey }: HeldAttempt): void {
    this.overdue.set(exclusionKey, 0);
  }

  /** Frees the slot of an attempt whose handler has returned. */
  release({ exclusionKey }: HeldAttempt): void {
    this.running.delete(exclusionKey);
    this.overdue.delete(exclusionKey);
    if (this.parked.size > 0) this.wake();
  }

  /** Gives back the attempts that have waited too long for another handler. Call this periodically. */
  sweep(): void {
    const nowMs = this.modules.time.monotonicMs();
    if (this.openTurns().some(({ expiresAtMs }) => nowMs >= expiresAtMs)) this.giveBackPrefetched();
    for (const [turn, giveBackAtMs] of this.parked) {
      if (turn.attempt.state.kind !== 'waiting') this.parked.delete(turn);
      else if (nowMs >= giveBackAtMs && !this.hasRoomFor(turn.attempt)) this.giveBack(turn);
    }
    this.wake();
  }

  /** Gives back all prefetched attempts that wait. Keeping the later ones would let them overtake the earlier ones. */
  private giveBackPrefetched(): void {
    for (const { attempt } of this.openTurns()) if (attempt.isPrefetched) this.modules.giveBack(attempt, STAYED_FULL);
  }

  private openTurns(): Turn[] {
    return [...this.parked.keys(), ...this.waiting].filter(({ attempt }) => attempt.state.kind === 'waiting');
  }

  /**
   * Schedules a step for each attempt that could start, and one more that measures the last start. Node runs all pending
   * promise callbacks between two steps, so a step also sees a handler that blocks after an `await` of a ready value.
   */
  wake(): void {
    const freeSlots = Math.max(0, this.capacity - this.running.size);
    const attempts = Math.min(this.waiting.length + Math.min(this.parked.size, freeSlots), MAX_STARTS_PER_TURN);
    if (!this.isPaused && attempts > 0) this.scheduleSteps(attempts + 1);
  }

  private scheduleSteps(count: number): void {
    if (this.scheduledSteps === 0) this.sliceStartMs = undefined;
    for (; this.scheduledSteps < count; this.scheduledSteps += 1) setImmediate(this.step);
  }

  private readonly step = (): void => {
    this.scheduledSteps -= 1;
    const nowMs = this.modules.time.monotonicMs();
    const previous = this.justStarted;
    this.justStarted = undefined;
    if (previous !== undefined) this.noteSpeed(previous, nowMs);
    if (this.isPaused) return;
    if (this.isSliceOver(nowMs)) return this.pause();
    const turn = this.next(nowMs);
    if (turn === undefined || !this.modules.mayStart(turn.attempt)) return;
    // If the event loop was blocked, the periodic sweep may not have given back this expired attempt yet.
    if (nowMs >= turn.expiresAtMs) return this.sweep();
    const { attempt } = turn;
    // Let the previous handler's report go out before a handler that may block.
    if (previous !== undefined && !this.quickHandlers.has(attempt.handlerName)) return this.pause();
    if (!this.parked.delete(turn)) this.waiting.shift();
    this.occupySlot(attempt, nowMs);
    turn.start();
    if (this.scheduledSteps === 0) this.wake();
  };

  /** After a block, no handler counts as quick, because any that started in the same turn may have caused it. */
  private noteSpeed({ handlerName, atMs }: Start, nowMs: number): void {
    if (nowMs - atMs < SLICE_MS) this.quickHandlers.add(handlerName);
    else this.quickHandlers.clear();
  }

  private isSliceOver(nowMs: number): boolean {
    return nowMs - (this.sliceStartMs ?? nowMs) >= SLICE_MS;
  }

  private occupySlot(attempt: HeldAttempt, nowMs: number): void {
    this.sliceStartMs ??= nowMs;
    this.justStarted = { handlerName: attempt.handlerName, atMs: nowMs };
    this.running.set(attempt.exclusionKey, attempt.fencingToken);
  }

  /** Returns the oldest attempt that has room, and parks the attempts before it. */
  private next(nowMs: number): Turn | undefined {
    for (const turn of this.parked.keys()) {
      if (turn.attempt.state.kind === 'waiting' && this.hasRoomFor(turn.attempt)) return turn;
    }
    for (let turn = this.waiting[0]; turn !== undefined; turn = this.waiting[0]) {
      const { attempt } = turn;
      if (attempt.state.kind === 'waiting' && this.hasRoomFor(attempt)) return turn;
      this.waiting.shift();
      const waitMs = Math.min(FIRST_WAIT_MS * 2 ** (this.overdue.get(attempt.exclusionKey) ?? 0), MAX_WAIT_MS);
      if (attempt.state.kind === 'waiting') this.parked.set(turn, nowMs + waitMs);
    }
    return undefined;
  }

  private hasRoomFor({ exclusionKey }: HeldAttempt): boolean {
    return this.running.size < this.capacity && !this.running.has(exclusionKey);
  }

  private giveBack(turn: Turn): void {
    const { attempt } = turn;
    this.parked.delete(turn);
    const givenBack = this.overdue.get(attempt.exclusionKey);
    if (givenBack !== undefined) this.overdue.set(attempt.exclusionKey, givenBack + 1);
    this.modules.giveBack(attempt, this.whyNoRoomFor(attempt));
  }

  private whyNoRoomFor({ exclusionKey }: HeldAttempt): string {
    if (this.running.has(exclusionKey))
      return "the handler of the job's previous attempt is still running on this worker";
    if (this.usualCapacity === 0) return NO_CAPACITY;
    return this.overdue.size > 0 ? 'handlers that ignore their signals have filled this worker' : STAYED_FULL;
  }

  private pause(): void {
    this.isPaused = true;
    this.modules.time.after(PAUSE_MS, () => {
      this.isPaused = false;
      this.wake();
    });
  }
}
