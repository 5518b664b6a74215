import { SynodClient, SynodClientError } from '@synod/client';
import type { Job, UnavailableNotice } from '@synod/client';

export interface FreshReadsOptions {
  /** Each is read from by a client that knows no other. */
  readonly addresses: readonly string[];
  /** Ids of acknowledged jobs, in the order of the acknowledgements; it grows. */
  readonly acknowledged: () => ArrayLike<string>;
  readonly intervalMs: number;
  /** What else a read that begins now must show of this job: a check that says what is wrong, or nothing. */
  readonly expected?: (jobId: string) => ((job: Job) => string | undefined) | undefined;
}

/** Reads of one coordinator under way, at most: one that hangs answers none of them. */
const MAX_UNDER_WAY = 64;
const READ_DEADLINE_MS = 10_000;
/** A try that fails sooner has found no connection; a later one has waited for an answer. */
const NO_CONNECTION_MS = 500;
/** A coordinator that stops takes no new reads, but answers those that it has: it is gone only after this silence. */
const GONE_AFTER_MS = 1_000;
/** At the end, answers are awaited for so long: a coordinator that is gone gives none. */
const LAST_ANSWERS_MS = 2_000;
/** Every other read is of a job that was acknowledged just now, the others are of one among so many. */
const RECENT = 500;

/**
 * Reads at every coordinator, all the time: a read that began after a job was acknowledged must find it, and never an older state
 * of it than a read that had ended before showed. What fails or hangs shows nothing old, so it is only counted.
 */
export class FreshReads {
  /** What must not be: one line for each stale read. */
  readonly stale: string[] = [];
  /** Reads with an answer, by address. */
  readonly answered = new Map<string, number>();
  unanswered = 0;
  private readonly clients: readonly SynodClient[];
  private readonly revisions = new Map<string, number>();
  private timers: NodeJS.Timeout[] = [];
  private readonly lastAnswerMs = new Map<string, number>();
  /** Each read, with the controller that aborts it. */
  private readonly underWay = new Map<Promise<void>, { readonly address: string; readonly giveUp: AbortController }>();

  constructor(private readonly options: FreshReadsOptions) {
    const onUnavailable = (notice: UnavailableNotice): void => this.giveUpUnconnected(notice);
    this.clients = options.addresses.map(
      (address) => new SynodClient({ addresses: [address], deadlineMs: READ_DEADLINE_MS, onUnavailable }),
    );
  }

  start(): void {
    this.timers = this.options.addresses.map((address, index) => {
      let ownUnderWay = 0;
      let count = 0;
      return setInterval(() => {
        const jobId = this.pick(count++);
        const client = this.clients[index];
        if (jobId === undefined || client === undefined || ownUnderWay >= MAX_UNDER_WAY) return;
        ownUnderWay += 1;
        const giveUp = new AbortController();
        const read = this.readOnce(client, address, jobId, giveUp.signal).finally(() => {
          ownUnderWay -= 1;
          this.underWay.delete(read);
        });
        this.underWay.set(read, { address, giveUp });
      }, this.options.intervalMs);
    });
  }

  async stop(): Promise<void> {
    for (const timer of this.timers) clearInterval(timer);
    let timer: NodeJS.Timeout | undefined;
    const graceEnds = new Promise((resolve) => (timer = setTimeout(resolve, LAST_ANSWERS_MS)));
    await Promise.race([Promise.all(this.underWay.keys()), graceEnds]);
    clearTimeout(timer);
    for (const client of this.clients) client.close();
  }

  /** Ends it at once. */
  abort(): void {
    for (const timer of this.timers) clearInterval(timer);
    for (const client of this.clients) client.close();
  }

  /** Reads at a coordinator that is gone are not tried again: the next one comes in a moment, and has more to check. */
  private giveUpUnconnected({ address, said, sinceMs }: UnavailableNotice): void {
    const silentMs = performance.now() - (this.lastAnswerMs.get(address) ?? 0);
    if (said !== '' || sinceMs >= NO_CONNECTION_MS || silentMs < GONE_AFTER_MS) return;
    for (const read of this.underWay.values()) if (read.address === address) read.giveUp.abort();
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
