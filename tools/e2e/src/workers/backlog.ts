import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { JobOptions, JobSpec, SynodClient } from '@synod/client';
import type { WireAssignment } from '@synod/wire';
import { until } from '../harness/until.js';
import type { Relay } from '../worker-conformance/relay.js';

const SIZE = 300;

/** Returns a job that sends its id, its attempt's number and `text` to the port, and waits for a line. */
export type ReportingJob = (port: number, text: string) => JobSpec;

export interface Start {
  readonly jobId: string;
  readonly attempt: number;
  readonly text: string;
}

/**
 * A queue of short jobs for a worker with one slot, which reaches the cluster through a relay. Each job calls the test
 * when it starts, so the test can act in place of a handler while the worker holds prefetched jobs.
 */
export class Backlog {
  readonly queue = `backlog-${randomUUID()}`;
  jobIds: readonly string[] = [];
  /** The starts after that of the job which {@link interrupt} has held. */
  readonly laterStarts: Start[] = [];
  private readonly server = createServer((socket) => this.accept(socket));
  private onStart: (start: Start) => Promise<void> | void = () => undefined;

  constructor(
    private readonly client: SynodClient,
    private readonly relay: Relay,
    private readonly reportingJob: ReportingJob,
  ) {}

  job(text: string, options?: JobOptions): JobSpec {
    return { ...this.reportingJob((this.server.address() as AddressInfo).port, text), queue: this.queue, ...options };
  }

  /** The unique key of one of the backlog's jobs. */
  keyOf(jobId: string): string {
    return `${this.queue}/${this.jobIds.indexOf(jobId)}`;
  }

  /**
   * Submits the jobs, and holds the first one that starts while another is prefetched. That job runs until `act` has
   * settled. Returns the id of the prefetched job, which `act` gets too.
   */
  async interrupt(act: (prefetchedId: string) => Promise<unknown>): Promise<string> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    let acted: Promise<string> | undefined;
    this.onStart = async ({ jobId }) => {
      const index = this.jobIds.indexOf(jobId);
      const next = this.unfinishedAttempts().find((it) => it.recallable && this.jobIds.indexOf(it.jobId) > index);
      if (index < 0 || next === undefined) return;
      this.onStart = (start) => void this.laterStarts.push(start);
      acted = act(next.jobId).then(() => next.jobId);
      await acted.catch(() => undefined);
    };
    const options = (index: number): JobOptions => ({ uniqueKey: `${this.queue}/${index}`, onDuplicate: 'drop' });
    this.jobIds = await this.client.submitMany(
      Array.from({ length: SIZE }, (_, index) => this.job('old', options(index))),
    );
    await until('a job to be prefetched', () => acted !== undefined || undefined);
    return acted as Promise<string>;
  }

  async untilLaterStarts(count: number): Promise<Start[]> {
    await until(`${count} more jobs to start`, () => this.laterStarts.length >= count || undefined);
    return this.laterStarts.slice(0, count);
  }

  /** Waits until the worker has finished or given back all jobs that it was assigned. */
  async untilIdle(): Promise<void> {
    await until('the worker to be idle', () => this.unfinishedAttempts().length === 0 || undefined);
  }

  /** Leaves the remaining jobs in their paused queue. */
  async close(): Promise<void> {
    await this.client.queues.pause(this.queue);
    await until(
      'the running jobs to end',
      async () => (await this.client.queues.get(this.queue)).running === 0 || undefined,
    );
    this.server.close();
  }

  private unfinishedAttempts(): WireAssignment[] {
    const { messages } = this.relay;
    const reports = messages.flatMap(({ request }) => request?.reports?.reports ?? []);
    const ended = new Set(reports.filter(({ end }) => end !== null).map(({ fencingToken }) => fencingToken));
    return messages
      .flatMap(({ response }) => response?.assignments?.assignments ?? [])
      .filter(({ jobId, fencingToken }) => !ended.has(fencingToken) && this.jobIds.includes(jobId));
  }

  private accept(socket: Socket): void {
    // The connection of a killed worker may be reset.
    socket.on('error', () => undefined);
    const lines = createInterface({ input: socket }).on('error', () => undefined);
    lines.once('line', (line) => {
      const [jobId = '', attempt, text = ''] = line.split(' ');
      void Promise.resolve(this.onStart({ jobId, attempt: Number(attempt), text })).then(() => socket.end('\n'));
    });
  }
}
