import { SynodClient } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';

const CALLERS = 64;

export type Call = (client: SynodClient) => Promise<void>;

/** Many clients that race each other. They start at different coordinators. */
export class RacingCallers {
  private readonly clients: readonly SynodClient[];

  constructor(addresses: readonly string[]) {
    this.clients = Array.from({ length: CALLERS }, (_, index) => {
      const first = index % addresses.length;
      const rotated = [...addresses.slice(first), ...addresses.slice(0, first)];
      return new SynodClient({ addresses: rotated, deadlineMs: HANG_LIMIT_MS });
    });
  }

  /** Makes each call once, with whichever client is free. `halfway` runs while the other callers go on. */
  async race(calls: readonly Call[], halfway: () => Promise<void>): Promise<void> {
    // The callers share one iterator.
    const remaining = calls.toSpliced(calls.length / 2, 0, halfway).values();
    await Promise.all(
      this.clients.map(async (client) => {
        for (const call of remaining) await call(client);
      }),
    );
  }

  close(): void {
    for (const client of this.clients) client.close();
  }
}
