import { compareFencingTokens } from '@synod/contracts';
import type { AttemptRef } from '@synod/jobs';
import { heldAttempt, type HeldAttempt } from './held-attempt.js';

/** All attempts that the agent is responsible for, in order of arrival. */
export class HeldAttempts {
  readonly #byKey = new Map<string, HeldAttempt>();
  readonly #waiters = new Set<() => void>();

  get(key: string): HeldAttempt | undefined {
    return this.#byKey.get(key);
  }

  has(key: string): boolean {
    return this.#byKey.has(key);
  }

  all(): HeldAttempt[] {
    return [...this.#byKey.values()];
  }

  /** The attempts that were sent to the guard (the process that runs the jobs' commands) and have not ended. */
  withGuard(): HeldAttempt[] {
    return this.all().filter((it) => it.phase === 'ordered' || it.phase === 'running');
  }

  /**
   * Returns the agent's record of an attempt. Returns undefined if the attempt is unknown, or if its fencing token
   * differs from the one in `ref`.
   */
  find(ref: AttemptRef): HeldAttempt | undefined {
    const held = this.#byKey.get(heldAttempt(ref, 0, 'waiting').key);
    return held !== undefined && compareFencingTokens(held.ref.fencingToken, ref.fencingToken) === 0 ? held : undefined;
  }

  add(held: HeldAttempt): HeldAttempt {
    this.#byKey.set(held.key, held);
    return held;
  }

  /**
   * Adds an attempt that this agent doesn't know, but that the guard (the process that runs the jobs' commands) already
   * has. This happens after the agent restarts, for example.
   */
  adopt(ref: AttemptRef, leaseMs: number): HeldAttempt {
    return this.add(heldAttempt(ref, leaseMs, 'ordered'));
  }

  remove(key: string): void {
    this.#byKey.delete(key);
    this.changed();
  }

  /** Rechecks the conditions passed to `until`. Call it after an attempt's phase has changed. */
  changed(): void {
    for (const check of [...this.#waiters]) check();
  }

  /** Resolves when the condition holds. */
  until(condition: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const check = (): void => {
        if (!condition()) return;
        this.#waiters.delete(check);
        resolve();
      };
      this.#waiters.add(check);
      check();
    });
  }
}
