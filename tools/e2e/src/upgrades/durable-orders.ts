import { resultOf } from '@synod/client';
import type * as Client from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { LocalCluster } from '../harness/cluster.js';
import { until } from '../harness/until.js';
import { withWorker } from './with-worker.js';

const DAY_MS = 86_400_000;

class Declined extends Error {
  override readonly name = 'Declined';
  readonly status = 402;
}

/** Jobs whose journals have every kind of entry of feature level 13, run by any version of the library. */
export class DurableOrders {
  /** For each job, the steps that it has run and the jobs that it has called. */
  private readonly effects = new Map<string, string[]>();

  constructor(private readonly cluster: LocalCluster) {}

  /** Runs `action` while a worker of this library serves the orders. */
  withWorker<Result>(library: typeof Client, action: () => Promise<Result>): Promise<Result> {
    return withWorker({ cluster: this.cluster, library }, this.handlers(library), action);
  }

  /** Submits an order, and returns its id once it sleeps. The order then holds a signal that it has not yet awaited. */
  async startUntilAsleep(): Promise<string> {
    const { client } = this.cluster;
    const { jobId } = await client.submit({ handler: { handler: 'order' }, lostAfterMs: HANG_LIMIT_MS });
    await client.signal(`${jobId}.discount`, { reject: true, reason: 'expired' });
    await client.signal(`${jobId}.approve`, { data: 'approved' });
    await until('the order to sleep', async () => (await client.get(jobId)).waitReason === 'sleep' || undefined);
    return jobId;
  }

  /** Ends an order's sleep, and returns its result and its effects. Those are sorted, because some run in parallel. */
  async finish(jobId: string): Promise<object> {
    const { client } = this.cluster;
    await client.retry(jobId);
    const job = await client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });
    return { result: resultOf(job), effects: this.effects.get(jobId)?.toSorted() };
  }

  private record(jobId: string, effect: string): string {
    this.effects.set(jobId, [...(this.effects.get(jobId) ?? []), effect]);
    return effect;
  }

  private handlers({ defineHandler, CallFailed, SignalRejected }: typeof Client) {
    const pack = defineHandler<{ orderId: string; item: string }>('pack', { lostAfterMs: HANG_LIMIT_MS });
    const packHandler = pack.handler(({ payload: { orderId, item } }) => {
      this.record(orderId, 'pack');
      if (item === 'gift') throw new Error('no stock');
      return `packed ${item}`;
    });
    const orderHandler = defineHandler('order').handler(
      async ({ jobId, step, sleep, waitForSignal, call, callAll }) => {
        const work = (name: string) => step(name, () => this.record(jobId, name));
        const packing = (item: string) => pack.job({ orderId: jobId, item });
        const decline = () => {
          throw new Declined(this.record(jobId, 'card'));
        };
        return [
          await step('card', decline).catch((error: unknown) => error instanceof Declined && error.status),
          await Promise.all([work('invoice'), work('reserve')]),
          await waitForSignal('discount').catch((error: unknown) => error instanceof SignalRejected && error.reason),
          await callAll('items', ['tea', 'milk'].map(packing)),
          await call('gift', packing('gift')).catch((error: unknown) => error instanceof CallFailed && 'no gift'),
          await sleep('cool-off', DAY_MS).then(() => null),
          await waitForSignal('approve'),
          await work('ship'),
        ];
      },
    );
    return [packHandler, orderHandler];
  }
}
