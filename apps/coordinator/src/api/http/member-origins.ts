import type { CancelTimer, Timers } from '@synod/base';

export interface MemberOriginsModules {
  readonly ownUrl: () => string | undefined;
  readonly consoleUrl: string | undefined;
  readonly others: () => readonly string[];
  /** Asks another member for its HTTP address. Resolves with an empty string if the member has none. */
  readonly ask: (memberId: string, deadlineMs: number) => Promise<string>;
  readonly timers: Timers;
}

const ROUND_MS = 1_000;
/**
 * The number of polling rounds (each `ROUND_MS` long) after which a member is asked for its HTTP address again, in case
 * the address has changed. A member whose address is unknown is asked in every round.
 */
const REFRESH_EVERY_ROUNDS = 30;
/** How long loading a console page waits for an unresponsive member. */
const PAGE_TIMEOUT_MS = 250;

/**
 * Tracks the origin (scheme, host and port) at which each member serves the web console. A console page needs these
 * origins to switch to another member when its own coordinator dies. They are collected in advance, because a member
 * can't be asked while it is down.
 */
export class MemberOrigins {
  private readonly addresses = new Map<string, string>();
  private cancel: CancelTimer | undefined;

  constructor(private readonly modules: MemberOriginsModules) {}

  start(): void {
    let round = 0;
    this.cancel = this.modules.timers.every(
      ROUND_MS,
      () => void this.learn(ROUND_MS, (round += 1) % REFRESH_EVERY_ROUNDS === 0),
    );
  }

  stop(): void {
    this.cancel?.();
  }

  known(): readonly string[] {
    const { ownUrl, consoleUrl = '', others } = this.modules;
    const own = ownUrl() ?? '';
    const [scheme] = own.split(':');
    const urls = [own, ...others().map((id) => `${scheme}://${this.addresses.get(id) ?? ''}`)];
    const all = [...urls, ...urls.map((url) => url.replace('//127.0.0.1:', '//localhost:')), consoleUrl];
    return [...new Set(all.filter((url) => URL.canParse(url)).map((url) => new URL(url).origin))];
  }

  /** Returns the console origins of all members, after asking any member whose address is still unknown. */
  async all(): Promise<readonly string[]> {
    await this.learn(PAGE_TIMEOUT_MS, false);
    return this.known();
  }

  private async learn(deadlineMs: number, refreshAll: boolean): Promise<void> {
    const others = this.modules.others();
    for (const id of this.addresses.keys()) if (!others.includes(id)) this.addresses.delete(id);
    const asked = others.filter((id) => refreshAll || !this.addresses.has(id));
    await Promise.allSettled(asked.map(async (id) => this.addresses.set(id, await this.modules.ask(id, deadlineMs))));
  }
}
