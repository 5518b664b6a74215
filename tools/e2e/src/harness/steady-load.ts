import type { ClientSecurity, JobSpec } from '@synod/client';
import { SynodClient } from '@synod/client';

/** An acknowledged submission. Times are in milliseconds on this process's monotonic clock. */
export interface Acknowledgement {
  readonly client: number;
  readonly sentAtMs: number;
  readonly ackedAtMs: number;
  readonly jobId: string;
}

export interface SteadyLoadOptions {
  readonly addresses: readonly string[];
  /** The number of independent clients. Each has its own connections and retries. */
  readonly clients: number;
  /** The time between submissions, across all clients. */
  readonly intervalMs: number;
  /** A client skips its turn while it has this many unanswered submissions. Default: no limit. */
  readonly maxUnanswered?: number;
  readonly spec: JobSpec;
  readonly security?: ClientSecurity;
  readonly token?: string;
}

/**
 * Submits jobs at a fixed rate from several clients in turn. The load is an open loop: slow responses don't reduce the
 * rate.
 */
export class SteadyLoad {
  /** The acknowledged submissions, in the order of their responses. */
  readonly acknowledged: Acknowledgement[] = [];
  /** The job ids of `acknowledged`, in the same order. */
  readonly jobIds: string[] = [];
  /** The error messages of submissions that a client gave up on. */
  readonly failures: string[] = [];
  private readonly clients: readonly SynodClient[];
  private readonly inFlight = new Set<Promise<void>>();
  private readonly unanswered = new Map<SynodClient, number>();
  private readonly waiters = new Set<() => void>();
  private timer: NodeJS.Timeout | undefined;
  private sent = 0;

  constructor(private readonly options: SteadyLoadOptions) {
    const { addresses, security, token } = options;
    const settings = { addresses, token, ...(security === undefined ? {} : { security }) };
    this.clients = Array.from({ length: options.clients }, () => new SynodClient(settings));
  }

  start(): void {
    const startedAtMs = performance.now();
    const before = this.sent;
    // Timers can fire late, so each tick sends all submissions that are due by now, to keep the rate.
    this.timer = setInterval(
      () => {
        const due = before + Math.floor((performance.now() - startedAtMs) / this.options.intervalMs);
        while (this.sent < due) this.sendOne();
      },
      Math.max(1, this.options.intervalMs / 2),
    );
  }

  /** Stops submitting, and waits for the submissions in flight. */
  async stop(): Promise<void> {
    clearInterval(this.timer);
    await Promise.all(this.inFlight);
    for (const client of this.clients) client.close();
  }

  /** Stops at once, without waiting for the submissions in flight. */
  abort(): void {
    clearInterval(this.timer);
    for (const client of this.clients) client.close();
  }

  /**
   * Waits for each client's first response to a submission *sent* at or after `timeMs`. Earlier submissions don't
   * count.
   */
  async firstAnswersSince(timeMs: number): Promise<readonly Acknowledgement[]> {
    const first = new Map<number, Acknowledgement>();
    for (let seen = this.acknowledged.length; ;) {
      for (; seen < this.acknowledged.length; seen += 1) {
        const answer = this.acknowledged[seen];
        if (answer !== undefined && answer.sentAtMs >= timeMs && !first.has(answer.client)) {
          first.set(answer.client, answer);
        }
      }
      if (first.size === this.clients.length) return [...first.values()];
      await new Promise<void>((resolve) => this.waiters.add(resolve));
    }
  }

  private sendOne(): void {
    const index = this.sent % this.clients.length;
    this.sent += 1;
    const client = this.clients[index];
    if (client === undefined) return;
    const unanswered = (): number => this.unanswered.get(client) ?? 0;
    if (unanswered() >= (this.options.maxUnanswered ?? Infinity)) return;
    this.unanswered.set(client, unanswered() + 1);
    const sentAtMs = performance.now();
    const answered = client.submit(this.options.spec).then(
      ({ jobId }) => {
        this.acknowledged.push({ client: index, sentAtMs, ackedAtMs: performance.now(), jobId });
        this.jobIds.push(jobId);
        for (const wake of this.waiters) wake();
        this.waiters.clear();
      },
      (error: unknown) => {
        this.failures.push(error instanceof Error ? error.message : String(error));
      },
    );
    this.inFlight.add(answered);
    void answered.finally(() => {
      this.inFlight.delete(answered);
      this.unanswered.set(client, unanswered() - 1);
    });
  }
}
