import * as currentLibrary from '@synod/client';
import { earlierLibrary } from '../harness/earlier.js';
import type { DurableOrders } from './durable-orders.js';

/** The ids of the orders that a release has left sleeping, by the version of the worker that will finish them. */
export type SleepingOrders = Record<'released' | 'current', string>;

export const FINISHED_ORDER = {
  result: [402, ['invoice', 'reserve'], 'expired', ['packed tea', 'packed milk'], 'no gift', null, 'approved', 'ship'],
  effects: ['card', 'invoice', 'pack', 'pack', 'pack', 'reserve', 'ship'],
};

/** Checks that workers of both versions finish an order on a released cluster, and leaves two more orders sleeping. */
export async function leaveOrdersSleeping(orders: DurableOrders, releasedApps: string): Promise<SleepingOrders> {
  const sleeping = await orders.withWorker(earlierLibrary(releasedApps), async () => {
    expect(await orders.finish(await orders.startUntilAsleep())).toEqual(FINISHED_ORDER);
    return { released: await orders.startUntilAsleep(), current: await orders.startUntilAsleep() };
  });
  // Workers may be upgraded before the coordinators.
  await orders.withWorker(currentLibrary, async () => {
    expect(await orders.finish(await orders.startUntilAsleep())).toEqual(FINISHED_ORDER);
  });
  return sleeping;
}
