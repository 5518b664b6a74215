import type { Clock } from '@synod/base';
import { callUnary } from '@synod/rpc';
import type { Coordinator } from './channels.js';
import { clusterTooOld } from './faults.js';

/** What a cluster sends while its feature level is too low for writes with an identity. */
const NO_STAMP = '0';

/** How long new writes use one stamp. The older a write's stamp is, the sooner a busy cluster refuses its retries. */
const FRESH_FOR_MS = 5_000;
/** How many writes use one stamp. It is a small share of the writes that a cluster remembers. */
const FRESH_FOR_WRITES = 1_000;

interface Request {
  readonly coordinator: Coordinator;
  readonly endsAtMs: number;
  readonly stamp: Promise<string>;
}

/** Keeps a recent stamp for a client's writes (ADR 0103). */
export class Stamps {
  latest = NO_STAMP;
  private freshUntilMs = -Infinity;
  private writesLeft = 0;
  private request: Request | undefined;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  /** Returns the stamp for a new write, or undefined if one must be fetched. No write overtakes one that is fetching. */
  take(nowMs: number): string | undefined {
    this.writesLeft -= 1;
    return nowMs < this.freshUntilMs && this.writesLeft > 0 && this.request === undefined ? this.latest : undefined;
  }

  /** Asks a coordinator for a stamp. Concurrent callers share a request, unless it could outlast their timeout. */
  fetch(coordinator: Coordinator, timeoutMs: number): Promise<string> {
    const endsAtMs = this.clock.monotonicMs() + timeoutMs;
    if (this.request?.coordinator === coordinator && this.request.endsAtMs <= endsAtMs) return this.request.stamp;
    const stamp = askForStamp(coordinator, timeoutMs)
      .then((received) => this.keep(received))
      .finally(() => {
        if (this.request?.stamp === stamp) this.request = undefined;
      });
    this.request = { coordinator, endsAtMs, stamp };
    return stamp;
  }

  /** Takes the stamp that a stream has sent with its answers. */
  received(stamp: string): void {
    if (stamp !== '' && stamp !== NO_STAMP) this.keep(stamp);
  }

  /** Stops using a stamp that the cluster has refused. */
  refused(stamp: string): void {
    if (stamp === this.latest) this.freshUntilMs = -Infinity;
  }

  private keep(stamp: string): string {
    this.latest = stamp;
    this.freshUntilMs = this.clock.monotonicMs() + FRESH_FOR_MS;
    this.writesLeft = FRESH_FOR_WRITES;
    return stamp;
  }
}

/** Every write starts here, so a cluster that could apply it twice, or ignore one of its fields, never gets it. */
async function askForStamp({ cluster }: Coordinator, deadlineMs: number): Promise<string> {
  const { stamp } = await callUnary(cluster, 'getStamp', {}, { deadlineMs });
  // The error is temporary, because a new cluster raises its feature level a moment after its start.
  if (stamp === NO_STAMP) throw clusterTooOld('unavailable');
  return stamp;
}
