import type * as Client from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { LocalCluster } from '../harness/cluster.js';
import { until } from '../harness/until.js';
import { withWorker } from './with-worker.js';

const DAY_MS = 86_400_000;

/** Consumers that return after each message, and sleep after their first. They use one version of the library. */
export class WaitingConsumers {
  private readonly booked = new Map<string, unknown[]>();

  constructor(
    private readonly cluster: LocalCluster,
    private readonly library: typeof Client,
  ) {}

  /** Sends the messages 1 to 3 to a new job, and returns its id once it sleeps with two of them unread. */
  async leaveWaiting(uniqueKey: string, sendsBy: 'id' | 'key'): Promise<string> {
    const client = new this.library.SynodClient({ addresses: this.cluster.addresses });
    try {
      const job = this.library.defineHandler('consumer').job(uniqueKey, { uniqueKey, lostAfterMs: HANG_LIMIT_MS });
      const { jobId } = await client.submit(job);
      for (const number of [1, 2, 3]) await client.send(sendsBy === 'id' ? jobId : job, 'event', number);
      await this.withWorker(() =>
        until('the consumer to sleep', async () => (await client.get(jobId)).waitReason === 'sleep' || undefined),
      );
      return jobId;
    } finally {
      client.close();
    }
  }

  /** Ends the sleep, and returns what the key's jobs have booked, and their final states. */
  async finish(uniqueKey: string, sleepingId: string): Promise<object> {
    const { client } = this.cluster;
    const states: string[] = [];
    let jobId: string | undefined = sleepingId;
    await client.retry(sleepingId);
    await this.withWorker(async () => {
      while (jobId !== undefined) {
        const { state, journal }: Client.Job = await client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });
        states.push(state);
        jobId = journal?.passedOnTo;
      }
    });
    return { booked: this.booked.get(uniqueKey), states };
  }

  private async withWorker(action: () => Promise<unknown>): Promise<void> {
    const { cluster, library } = this;
    const consumer = library
      .defineHandler<string>('consumer')
      .handler(async ({ payload: uniqueKey, receive, step, sleep }) => {
        const [message] = await receive('next');
        await step('book', () => {
          this.booked.set(uniqueKey, [...(this.booked.get(uniqueKey) ?? []), message?.data]);
        });
        if (message?.data === 1) await sleep('rest', DAY_MS);
      });
    await withWorker({ cluster, library }, [consumer], action);
  }
}
