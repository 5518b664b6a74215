// Books the parts of a trip, and releases them if one can't be booked, if nobody confirms, or if the job is cancelled.
import { defineHandler, JobCancelled } from '@synod/client';

const HOUR_MS = 3_600_000;
const REQUEST = { retry: { maxAttempts: 5, notRetriedErrors: ['SoldOut'] }, timeoutMs: 30_000 };

// Without `cleanUpTimeoutMs`, a cancelled job would run no further step.
export const booking = defineHandler('booking', { cleanUpTimeoutMs: HOUR_MS });

/** `agency.release` must accept a part that was never booked, or that is already released. */
export function bookingHandler(agency) {
  return booking.handler(async ({ payload: { tripId }, step, waitForSignal }) => {
    const toRelease = [];

    async function releaseAll(prefix) {
      for (const part of toRelease) {
        await step(`${prefix}-${part}`, ({ signal }) => agency.release({ tripId, part }, { signal }), REQUEST);
      }
    }

    try {
      for (const part of ['flight', 'hotel', 'car']) {
        // Note the part first, because a step that fails or is cancelled may still have booked it.
        toRelease.unshift(part);
        await step(`book-${part}`, ({ key, signal }) => agency.book({ tripId, part }, { key, signal }), REQUEST);
      }
      await waitForSignal('confirm', { prompt: `Confirm trip ${tripId}?`, timeoutMs: 24 * HOUR_MS });
    } catch (error) {
      try {
        await releaseAll('release');
      } catch (releaseError) {
        // The cancellation may also arrive while the parts are being released for another reason.
        if (releaseError instanceof JobCancelled) await releaseAll('release-again');
        throw releaseError;
      }
      throw error;
    }
  });
}
