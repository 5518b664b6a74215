import { SynodClient, SynodClientError } from '@synod/client';
import type { Job, UnavailableNotice } from '@synod/client';

export interface FreshReadsOptions {
  /** The coordinators to read from. Each gets a separate client that knows only that address. */
  readonly addresses: readonly string[];
  /** Returns the ids of the jobs acknowledged so far, in order of acknowledgement. */
  readonly acknowledged: () => ArrayLike<string>;
  readonly intervalMs: number;
  /**
   * Optionally adds a check to each read. It is called when a read starts, and may return a function that inspects the
   * job that was read. That function returns a description of a problem, or undefined.
   */
  readonly expected?: (jobId: string) => ((job: Job) => string | undefined) | undefined;
}

/** The most reads in flight per coordinator. A hung coordinator would otherwise accumulate them without limit. */
const MAX_IN_FLIGHT = 64;
const READ_DEADLINE_MS = 10_000;
/** A read that fails in less than this time is assumed to have found no connection, rather than to have timed out. */
const NO_CONNECTION_MS = 500;
/**
 * A coordinator counts as down only if it has answered no read for this long. A refused connection isn't enough,
 * because a coordinator that is shutting down still answers the reads that it has accepted.
 */
const GONE_AFTER_MS = 1_000;
/** How long `stop` waits for outstanding reads. A coordinator that is down never answers them. */
const LAST_ANSWERS_MS = 2_000;
/** Half of the reads fetch the newest acknowledged job. The other half pick at random among this many recent jobs. */
const RECENT = 500;

/**
 * Checks for stale reads by reading continuously from every coordinator. A read that starts after a job was
 * acknowledged must find the job, and must not show an older revision than an already completed read. Reads that fail
 * or hang return no stale data, so they are only counted.
 */
export class FreshReads {
  /** A description of each read that returned outdated data. Any entry means that the cluster has a bug. */
  readonly stale: string[] = [];
  /** The number of successful reads, by coordinator address. */
  readonly answered = new Map<string, number>();
  unanswered = 0;
  private readonly clients: readonly SynodClient[];
  private readonly revisions = new Map<string, number>();
  private timers: NodeJS.Timeout[] = [];
  private readonly lastAnswerMs = new Map<string, number>();
  /** Each read in flight, with the controller that aborts it. */
  private readonly inFlight = new Map<Promise<void>, { readonly address: string; readonly giveUp: AbortController }>();

  constructor(private readonly options: FreshReadsOptions) {
    const onUnavailable = (notice: UnavailableNotice): void => this.giveUpUnconnected(notice);
    this.clients = options.addresses.map(
      (address) => new SynodClient({ addresses: [address], deadlineMs: READ_DEADLINE_MS, onUnavailable }),
    );
  }

  start(): void {
    this.timers = this.options.addresses.map((address, index) => {
      let ownInFlight = 0;
      let count = 0;
      return setInterval(() => {
        const jobId = this.pick(count++);
        const client = this.clients[index];
        if (jobId === undefined || client === undefined || ownInFlight >= MAX_IN_FLIGHT) return;
        ownInFlight += 1;
        const giveUp = new AbortController();
        const read = this.readOnce(client, address, jobId, giveUp.signal).finally(() => {
          ownInFlight -= 1;
          this.inFlight.delete(read);
        });
        this.inFlight.set(read, { address, giveUp });
      }, this.options.intervalMs);
    });
  }

  async stop(): Promise<void> {
    for (const timer of this.timers) clearInterval(timer);
    let timer: NodeJS.Timeout | undefined;
    const graceEnds = new Promise((resolve) => (timer = setTimeout(resolve, LAST_ANSWERS_MS)));
    await Promise.race([Promise.all(this.inFlight.keys()), graceEnds]);
    clearTimeout(timer);
    for (const client of this.clients) client.close();
  }

  /** Stops at once, without waiting for outstanding reads. */
  abort(): void {
    for (const timer of this.timers) clearInterval(timer);
    for (const client of this.clients) client.close();
  }

  /**
   * Aborts the pending reads from a coordinator that appears to be down, so that they aren't retried. Retrying is
   * pointless, because a new read starts shortly anyway.
   */
  private giveUpUnconnected({ address, said, sinceMs }: UnavailableNotice): void {
    const silentMs = performance.now() - (this.lastAnswerMs.get(address) ?? 0);
    if (said !== '' || sinceMs >= NO_CONNECTION_MS || silentMs < GONE_AFTER_MS) return;
    for (const read of this.inFlight.values()) if (read.address === address) read.giveUp.abort();
  }

  private pick(count: number): string | undefined {
    const acknowledged = this.options.acknowledged();
    const back = count % 2 === 0 ? 0 : Math.floor(Math.random() * Math.min(RECENT, acknowledged.length));
    return acknowledged[acknowledged.length - 1 - back];
  }

  private async readOnce(client: SynodClient, address: string, jobId: string, signal: AbortSignal): Promise<void> {
    const atLeast = this.revisions.get(jobId) ?? 0;
    const expected = this.options.expected?.(jobId);
    try {
      const job = await client.get(jobId, { signal });
      this.lastAnswerMs.set(address, performance.now());
      const { revision } = job;
      const unexpected = expected?.(job);
      if (unexpected !== undefined) this.stale.push(`${address}: ${jobId} ${unexpected}`);
      this.answered.set(address, (this.answered.get(address) ?? 0) + 1);
      if (revision < atLeast) this.stale.push(`${address}: ${jobId} at revision ${revision} after ${atLeast}`);
      else if (revision > (this.revisions.get(jobId) ?? 0)) this.revisions.set(jobId, revision);
    } catch (error) {
      this.unanswered += 1;
      if (error instanceof SynodClientError && error.code === 'notFound') {
        this.stale.push(`${address}: acknowledged job ${jobId} is unknown`);
      }
    }
  }
}
