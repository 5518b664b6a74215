import { resultOf } from '@synod/client';
import { DurableOrders } from '../../durable-orders.js';
import { WaitingConsumers } from '../../waiting-consumers.js';
import { race } from '../../race.js';
import { submitUntilWaiting, withWorker, type Handler } from '../../with-worker.js';
import { DAY_MS, type Workload } from './workload.js';

/** A sleeping job whose journal has every kind of entry of feature level 13. */
export const sleepingOrder: Workload<string> = {
  sinceLevel: 13,

  store({ cluster, library }) {
    const orders = new DurableOrders(cluster);
    return orders.withWorker(library, () => orders.startUntilAsleep());
  },

  finish({ cluster, library }, jobId) {
    const orders = new DurableOrders(cluster);
    return orders.withWorker(library, () => orders.finish(jobId));
  },
};

/** Sleeping jobs with unread messages, which were sent to a job's id and to its key. */
export const unreadMessages: Workload<{ byId: string; byKey: string }> = {
  sinceLevel: 14,

  async store({ cluster, library }) {
    const consumers = new WaitingConsumers(cluster, library);
    return { byId: await consumers.leaveWaiting('by-id', 'id'), byKey: await consumers.leaveWaiting('by-key', 'key') };
  },

  async finish({ cluster, library }, { byId, byKey }) {
    const consumers = new WaitingConsumers(cluster, library);
    return { byId: await consumers.finish('by-id', byId), byKey: await consumers.finish('by-key', byKey) };
  },
};

/** Two sleeping trips. One is cancelled and undoes its booking, and the other keeps its path under a patch. */
export const sleepingTrips: Workload<{ cancelled: string; woken: string }> = {
  sinceLevel: 17,

  store(installation) {
    const { cluster, library } = installation;
    return withWorker(installation, [library.defineHandler('trip').handler(trip([], false))], async () => ({
      cancelled: await submitUntilWaiting(cluster, 'trip', 'sleep', { cleanUpTimeoutMs: DAY_MS }),
      woken: await submitUntilWaiting(cluster, 'trip', 'sleep'),
    }));
  },

  finish(installation, { cancelled, woken }) {
    const { client } = installation.cluster;
    const steps: string[] = [];
    return withWorker(
      installation,
      [installation.library.defineHandler('trip').handler(trip(steps, true))],
      async () => {
        await client.cancel(cancelled);
        const { cleanUp } = await client.wait(cancelled);
        await client.retry(woken);
        const { state } = await client.wait(woken);
        return { cleanUp: cleanUp?.state, state, steps };
      },
    );
  },
};

/** A job that waits in a `select`, with a patch and a published value. */
export const waitingRace: Workload<string> = {
  sinceLevel: 18,

  store(installation) {
    const { cluster, library } = installation;
    return withWorker(installation, [race(library)], () => submitUntilWaiting(cluster, 'race', 'select'));
  },

  async finish(installation, jobId) {
    const { client } = installation.cluster;
    await client.signal(`${jobId}.stop`);
    const job = await withWorker(installation, [race(installation.library)], () => client.wait(jobId));
    const result = resultOf<{ callId: string }>(job);
    return { result, callState: (await client.get(result.callId)).state };
  },
};

/** Returns a handler that books a room, sleeps, and undoes the booking if it is cancelled. */
function trip(steps: string[], isPatched: boolean): Handler {
  return async (context) => {
    const work = (name: string) => context.step(name, () => steps.push(name));
    try {
      await work('book');
      // The library of 0.7 has no patches.
      if (isPatched && 'patched' in context && (await context.patched('insurance'))) await work('insure');
      await context.sleep('until-departure', DAY_MS);
      await work('travel');
    } catch (error) {
      await work('unbook');
      throw error;
    }
  };
}
