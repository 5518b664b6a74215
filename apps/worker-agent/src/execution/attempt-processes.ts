import type { CancelTimer, Clock, Timers } from '@synod/base';
import type { FamilyMember, FamilyTraits } from './process-family.js';
import type { ProcessSignals } from './attempt-host.js';

const POLL_MS = 20;

/** Looking at all processes costs milliseconds, so while a group that was seen is still there only each fifth poll does. */
const THOROUGH_EACH = 5;

/** What ends by itself right behind the command (the reader of a pipe it wrote to) isn't disturbed. */
const WIND_DOWN_MS = 100;

/** No host gives out all its pids within this time. */
const YOUNG_MS = 10_000;

/**
 * The processes of an attempt, from the start of its command until none lives. Ending them is SIGTERM, then SIGKILL; the earliest
 * deadline asked for wins.
 *
 * When the command has ended by itself, what is left of its session is ended the same way, and a daemon that made a session of its
 * own lives on. When the attempt was ordered to end, everybody has to go.
 */
export class AttemptProcesses {
  /** Who was seen last. */
  #members: readonly FamilyMember[] = [];
  #everybody = false;
  #gone = false;
  #commandEnded = false;
  #resolveGone: () => void = () => undefined;
  #polls = 0;
  #killTimer: CancelTimer | undefined;
  #terminated = false;
  #killed = false;
  readonly #startedMs: number;

  /** Resolves when the command has ended and nobody lives who has to go. */
  readonly gone: Promise<void>;

  constructor(
    readonly family: FamilyTraits,
    readonly killGraceMs: number,
    readonly modules: { readonly clock: Clock; readonly timers: Timers; readonly signals: ProcessSignals },
  ) {
    this.#startedMs = modules.clock.monotonicMs();
    this.gone = new Promise((resolve) => (this.#resolveGone = resolve));
  }

  /** Whether the attempt was ordered to end before nobody was left: then no daemon lives on either. */
  get everybody(): boolean {
    return this.#everybody;
  }

  /** SIGTERM to everybody now, SIGKILL after the grace. */
  terminate(): void {
    if (this.#gone || this.#everybody) return;
    this.#everybody = true;
    // What the command left in its session may have been told already, and daemons were not.
    this.#terminated = false;
    this.#terminate();
  }

  /** SIGKILL to everybody. */
  kill(): void {
    if (this.#gone) return;
    this.#everybody = true;
    this.#kill();
  }

  /**
   * The command has ended and was reaped. From here on the kernel may give its pid out again as soon as its session is empty, so
   * it is signalled only while polls show that somebody lives there.
   */
  commandEnded(): void {
    if (this.#commandEnded) return;
    this.#commandEnded = true;
    this.#poll();
  }

  #terminate(): void {
    if (this.#terminated || this.#killed) return;
    if (this.killGraceMs === 0) return this.#kill();
    this.#terminated = true;
    // A stopped process takes SIGTERM only when it goes on.
    this.#signal('SIGTERM', 'SIGCONT');
    this.#killTimer ??= this.modules.timers.after(this.killGraceMs, () => this.#kill());
  }

  #kill(): void {
    this.#killed = true;
    this.#killTimer?.();
    this.#signal('SIGKILL');
  }

  /** Looks first: when their parent has gone, some can't be told any more. */
  #signal(...signals: readonly NodeJS.Signals[]): void {
    this.#members = this.#look();
    this.#send(this.#groups(), signals);
  }

  #send(groups: readonly number[], signals: readonly NodeJS.Signals[]): void {
    for (const group of groups) for (const signal of signals) this.modules.signals.signal(group, signal);
  }

  #groups(): number[] {
    return [...new Set(this.#members.map((it) => it.group))];
  }

  #look(): readonly FamilyMember[] {
    const { signals, clock } = this.modules;
    if (this.#everybody) return signals.familyOf({ ...this.family, seen: this.#members });
    return signals.sessionOf(this.family.leader, clock.monotonicMs() - this.#startedMs < YOUNG_MS);
  }

  #poll(): void {
    this.#polls += 1;
    const isThorough = this.#polls % THOROUGH_EACH === 0;
    if (isThorough || !this.#groups().some((it) => this.modules.signals.signal(it, 0))) this.#members = this.#look();
    if (this.#members.length === 0) {
      this.#gone = true;
      this.#killTimer?.();
      this.#resolveGone();
      return;
    }
    // Again and again: one of them may have started another while the signal went round.
    if (this.#killed) this.#send(this.#groups(), ['SIGKILL']);
    else if (this.#polls * POLL_MS >= WIND_DOWN_MS) this.#terminate();
    this.modules.timers.after(POLL_MS, () => this.#poll());
  }
}
