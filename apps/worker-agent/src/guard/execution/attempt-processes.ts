import type { CancelTimer, Clock, Timers } from '@synod/base';
import type { FamilyMember, FamilyTraits } from '../../shared/execution/process-family.js';
import type { ProcessSignals } from './attempt-host.js';

const POLL_MS = 20;

/**
 * The attempt's processes are polled, and every Nth poll scans all of the host's processes. This is N. A scan takes
 * milliseconds, so the other polls only check that one of the attempt's known process groups is alive. They fall back
 * to a scan if none is.
 */
const POLLS_PER_SCAN = 5;

/**
 * After the command exits, its leftover processes (such as the reader of a pipe) get this long to exit by themselves.
 */
const WIND_DOWN_MS = 100;

/**
 * For this long after a command starts, its processes can be found with a cheaper scan. Process ids can't wrap around
 * that quickly, so the scan needs to check only the ids that were issued after the command's pid.
 */
const YOUNG_MS = 10_000;

/**
 * Tracks an attempt's processes from the start of its command until none is left. They are stopped with SIGTERM,
 * followed by SIGKILL after a grace period. A repeated request to stop never postpones the SIGKILL.
 *
 * If the command exits by itself, the processes left in its Unix session are stopped, but a daemon that has started its
 * own session survives. If the attempt was ordered to stop, every process is stopped, including daemons.
 */
export class AttemptProcesses {
  /** The attempt's processes, as found by the latest scan of the host's process table. */
  #members: readonly FamilyMember[] = [];
  #includesDaemons = false;
  #gone = false;
  #commandEnded = false;
  #resolveGone: () => void = () => undefined;
  #polls = 0;
  #killTimer: CancelTimer | undefined;
  #terminated = false;
  #killed = false;
  readonly #startedMs: number;

  /** Resolves when the command has exited and every process that must stop is gone. */
  readonly gone: Promise<void>;

  constructor(
    readonly family: FamilyTraits,
    readonly killGraceMs: number,
    readonly modules: { readonly clock: Clock; readonly timers: Timers; readonly signals: ProcessSignals },
  ) {
    this.#startedMs = modules.clock.monotonicMs();
    this.gone = new Promise((resolve) => (this.#resolveGone = resolve));
  }

  /** Whether the attempt was ordered to stop while it still had processes. In that case daemons are stopped too. */
  get includesDaemons(): boolean {
    return this.#includesDaemons;
  }

  /** Sends SIGTERM to all of the attempt's processes now, and SIGKILL after the grace period. */
  terminate(): void {
    if (this.#gone || this.#includesDaemons) return;
    this.#includesDaemons = true;
    // Reset the flag, so that SIGTERM is sent even if it was sent before. An earlier SIGTERM went only to the processes
    // in the command's Unix session, and missed any daemons.
    this.#terminated = false;
    this.#terminate();
  }

  /** Sends SIGKILL to all of the attempt's processes. */
  kill(): void {
    if (this.#gone) return;
    this.#includesDaemons = true;
    this.#kill();
  }

  /**
   * Call this when the command has exited and was reaped. It starts polling for the processes that remain in the
   * command's Unix session. Signals are sent only while the polls find such processes. Once they are gone, the kernel
   * may reuse the command's pid, and a signal could hit an unrelated process.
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
    // A suspended process handles SIGTERM only after SIGCONT.
    this.#signal('SIGTERM', 'SIGCONT');
    this.#killTimer ??= this.modules.timers.after(this.killGraceMs, () => this.#kill());
  }

  #kill(): void {
    this.#killed = true;
    this.#killTimer?.();
    this.#signal('SIGKILL');
  }

  /**
   * Sends the signals to the attempt's processes. It lists the processes first, because a signal may kill a parent,
   * after which some of its children can no longer be traced to the attempt.
   */
  #signal(...signals: readonly NodeJS.Signals[]): void {
    this.#members = this.#scan();
    this.#send(this.#groups(), signals);
  }

  #send(groups: readonly number[], signals: readonly NodeJS.Signals[]): void {
    for (const group of groups) for (const signal of signals) this.modules.signals.signal(group, signal);
  }

  #groups(): number[] {
    return [...new Set(this.#members.map((it) => it.group))];
  }

  #scan(): readonly FamilyMember[] {
    const { signals, clock } = this.modules;
    if (this.#includesDaemons) return signals.familyOf({ ...this.family, seen: this.#members });
    return signals.sessionOf(this.family.leader, clock.monotonicMs() - this.#startedMs < YOUNG_MS);
  }

  #poll(): void {
    this.#polls += 1;
    const isThorough = this.#polls % POLLS_PER_SCAN === 0;
    if (isThorough || !this.#groups().some((it) => this.modules.signals.signal(it, 0))) this.#members = this.#scan();
    if (this.#members.length === 0) {
      this.#gone = true;
      this.#killTimer?.();
      this.#resolveGone();
      return;
    }
    // Repeat SIGKILL on every poll: a process may have forked while the signal was being delivered.
    if (this.#killed) this.#send(this.#groups(), ['SIGKILL']);
    else if (this.#polls * POLL_MS >= WIND_DOWN_MS) this.#terminate();
    this.modules.timers.after(POLL_MS, () => this.#poll());
  }
}
