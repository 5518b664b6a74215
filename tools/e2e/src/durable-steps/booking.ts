import { defineHandler } from '@synod/client';

const DAY_MS = 86_400_000;

export const booking = defineHandler('booking', { cleanUpTimeoutMs: DAY_MS, lostAfterMs: 3_000, maxLostAttempts: 20 });

/** A handler that books, sleeps, and cleans up in two steps if it is cancelled. Each step calls `work`. */
export function bookingHandler(work: (name: string, key: string) => unknown) {
  return booking.handler(async ({ step, sleep }) => {
    const run = (name: string) => step(name, ({ key }) => work(name, key));
    try {
      await run('book');
      await sleep('trip', DAY_MS);
    } catch (error) {
      await run('release');
      await run('refund');
      throw error;
    }
  });
}
