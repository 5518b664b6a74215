import { isDeepStrictEqual } from 'node:util';
import type { JobsView } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import { KeyRateChecker } from '../sharing/key-rate-checker.js';
import type { CountEvent, LearnedEntry } from '../workload.js';
import { KeyModel } from './key-model.js';
import type { KeyRules } from './key-model.js';

/** How long a key with room may wait in a cluster without faults, in which a worker has room. */
const MAX_WAIT_MS = 500;

/**
 * Checks that one key starts no job beyond its limits or during its pause, and that it is served when it has room.
 * While faults strike, nothing bounds a wait, so the key's job only has to be offered to the planner.
 */
export class KeyChecker {
  readonly model: KeyModel;
  private timeMs = 0;
  private reigns = 0;
  /** Checks the starts since the key's rate last changed. */
  private rateChecker: KeyRateChecker | undefined;
  /** The key's last start or change of rate. After either, its bucket may be empty. */
  private emptiedAtMs = 0;
  /** The time from which the key's next job should be assigned, if the key and its queue have room. */
  private dueMs: number | undefined;

  constructor(
    private readonly queue: string,
    private readonly limitKey: string,
    private readonly event: CountEvent,
  ) {
    this.model = new KeyModel(limitKey);
  }

  /** Checks the entry's assignments. */
  learn(entry: LearnedEntry): void {
    const rules = this.followCommands(entry);
    const { rate } = this.model.rules;
    const isRateChanged = rules.some((other) => !isDeepStrictEqual(other.rate, rate));
    for (const event of entry.events) {
      if (!('jobId' in event) || entry.specOf(event.jobId).limitKey !== this.limitKey) continue;
      this.model.follow(event);
      if (event.type !== 'attemptAssigned') continue;
      this.checkStart(event.jobId, rules, entry);
      if (!isRateChanged) this.rateChecker?.started(this.limitKey, entry);
      this.emptiedAtMs = entry.timeMs;
      this.dueMs = undefined;
    }
    if (isRateChanged) {
      this.rateChecker = rate && new KeyRateChecker(this.queue, rate, this.event);
      this.emptiedAtMs = entry.timeMs;
    }
    if (entry.reigns > this.reigns) this.countPauseAcrossLeaders();
    this.reigns = entry.reigns;
  }

  /** Checks that the key has not waited too long until `timeMs`. Call it before `learn`, once the cluster is calm. */
  checkWait(timeMs: number, calmSinceMs: number): void {
    if (this.dueMs === undefined) return;
    const waitMs = timeMs - Math.max(this.dueMs, calmSinceMs);
    expectThat(waitMs <= MAX_WAIT_MS, 'a key with room is served', `${this.limitKey} has waited ${waitMs} ms`);
    if (waitMs > 0) this.event('keyWithRoomWaitedInCalm');
  }

  /** Notes whether the key has room after an entry, and checks that the planner is then offered one of its jobs. */
  checkRoom({ timeMs, view }: LearnedEntry, hasQueueRoom: boolean): void {
    const roomAtMs = this.roomAtMs();
    const waitsSinceMs = Math.min(this.dueMs ?? timeMs, timeMs);
    this.dueMs = roomAtMs !== undefined && hasQueueRoom ? Math.max(waitsSinceMs, roomAtMs) : undefined;
    // A pause ends, and a token arrives, only when the leader has fired the timer.
    if (view === undefined || (view.nextDueMs ?? Infinity) <= timeMs) return;
    if (roomAtMs === undefined || roomAtMs > timeMs) return;
    expectThat(this.isOffered(view), 'a key with room is offered to the planner', this.limitKey);
  }

  /** Returns every version of the key's rules during the entry. Events don't say which command they followed. */
  private followCommands({ envelopes, replies, isNew }: LearnedEntry): KeyRules[] {
    const rules = [this.model.rules];
    for (const [index, { body, stampMs }] of envelopes.entries()) {
      this.timeMs = Math.max(this.timeMs, stampMs);
      if (!isNew[index] || replies[index]?.type !== 'queueChanged') continue;
      this.model.apply(body, this.timeMs);
      rules.push(this.model.rules);
    }
    return rules;
  }

  private checkStart(jobId: string, rules: readonly KeyRules[], { timeMs }: LearnedEntry): void {
    const running = this.model.running.size;
    const detail = `${jobId} of ${this.limitKey} at ${timeMs}, with ${running} running under ${JSON.stringify(rules)}`;
    const unpaused = rules.filter(
      ({ isPausedManually, pausedUntilMs }) => !isPausedManually && pausedUntilMs <= timeMs,
    );
    expectThat(unpaused.length > 0, 'a paused key starts nothing', detail);
    const maxRunning = Math.max(...unpaused.map((version) => version.maxRunning));
    expectThat(running <= maxRunning, 'no key exceeds its own limit', detail);
    if (running === maxRunning) this.event(`keyRan${running}`);
  }

  /** Returns when the key surely has room for a ready job, unless a command or the end of a job has to come first. */
  private roomAtMs(): number | undefined {
    const { ready, running, rules } = this.model;
    const { maxRunning, rate, isPausedManually, pausedUntilMs } = rules;
    if (ready.size === 0 || isPausedManually || running.size >= maxRunning) return undefined;
    const tokenAtMs = rate === undefined ? 0 : this.emptiedAtMs + Math.ceil(rate.perMs / rate.tokens);
    return Math.max(pausedUntilMs, tokenAtMs);
  }

  private isOffered(view: JobsView): boolean {
    const offered = [...view.readyClasses()].flatMap((readyClass) => [...readyClass.jobs()]);
    return offered.some(({ jobId }) => this.model.ready.has(jobId));
  }

  private countPauseAcrossLeaders(): void {
    const { ready, rules } = this.model;
    if (ready.size === 0) return;
    if (rules.isPausedManually) this.event('manualPauseOutlivedLeader');
    else if (rules.pausedUntilMs > this.timeMs) this.event('timedPauseOutlivedLeader');
  }
}
