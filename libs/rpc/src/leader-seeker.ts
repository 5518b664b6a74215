import type { WireLeaderHint } from '@synod/wire';

/** The pause between two searches doubles from the first value to the second, so that a caller doesn't flap. */
const FIRST_PAUSE_MS = 2_000;
const LONGEST_PAUSE_MS = 300_000;
/** The shortest time for which a caller stays away from a leader that asked it to leave. */
const PAUSE_AFTER_LEAVING_MS = 30_000;

/**
 * Decides where a client or a worker moves when its coordinator sends a hint (ADR 0070). A hint names no address. The
 * seeker probes the addresses that the user gave, so a caller moves only to a leader that it can reach.
 */
export class LeaderSeeker {
  /** The address that the caller used before it first moved to a leader. */
  #home: string | undefined;
  #pauseMs = FIRST_PAUSE_MS;
  #pausedUntilMs = -Infinity;

  /** `invites` says whether the coordinator at an address leads and has capacity to spare. It must not reject. */
  constructor(
    private readonly invites: (address: string) => Promise<boolean>,
    private readonly monotonicMs: () => number = () => performance.now(),
  ) {}

  /** Resolves with the address to move to, or with undefined to stay at `current`, which sent the hint. */
  async follow(hint: WireLeaderHint, current: string, addresses: readonly string[]): Promise<string | undefined> {
    const others = addresses.filter((address) => address !== current);
    if (hint === 'LEADER_HINT_LEAVE') return this.#leave(others);
    if (hint !== 'LEADER_HINT_FIND' || this.monotonicMs() < this.#pausedUntilMs) return undefined;
    this.#pause(FIRST_PAUSE_MS);
    const leader = await this.#find(others);
    if (leader !== undefined) this.#home ??= current;
    return leader;
  }

  /** Returning home spreads the callers over the coordinators as evenly as they began. */
  #leave(others: readonly string[]): string | undefined {
    const home = others.find((address) => address === this.#home);
    if (home === undefined) return undefined;
    this.#home = undefined;
    this.#pause(PAUSE_AFTER_LEAVING_MS);
    return home;
  }

  #find(addresses: readonly string[]): Promise<string | undefined> {
    return new Promise((resolve) => {
      const probes = addresses.map(async (address) => {
        if (await this.invites(address)) resolve(address);
      });
      void Promise.all(probes).then(() => resolve(undefined));
    });
  }

  #pause(atLeastMs: number): void {
    const nowMs = this.monotonicMs();
    const wasCalm = nowMs - this.#pausedUntilMs > LONGEST_PAUSE_MS;
    this.#pauseMs = wasCalm ? atLeastMs : Math.min(Math.max(2 * this.#pauseMs, atLeastMs), LONGEST_PAUSE_MS);
    this.#pausedUntilMs = nowMs + this.#pauseMs;
  }
}
