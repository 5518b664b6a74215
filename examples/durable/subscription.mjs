// Charges a customer every 30 days, until the job is cancelled or a charge has failed on four days in a row.
import { defineHandler, StepFailed } from '@synod/client';

const DAY_MS = 86_400_000;
// The job holds no worker between these tries.
const DAILY = { retry: { maxAttempts: 4, backoff: 'fixed', initialMs: DAY_MS, maxMs: DAY_MS, jitterPercent: 0 } };

const subscription = defineHandler('subscription');

/** A customer who subscribes twice gets the same job both times. */
export function subscribe(client, customer) {
  return client.submit(subscription.job({ customer }, { uniqueKey: `subscription-${customer}`, onDuplicate: 'drop' }));
}

export function subscriptionHandler(billing) {
  return subscription.handler(async ({ payload: { customer, period = 1 }, step, sleep, restart }) => {
    try {
      // The key is the same in each try, and new in each period.
      await step('charge', ({ key }) => billing.charge({ customer, period }, { key }), DAILY);
    } catch (error) {
      if (!(error instanceof StepFailed)) throw error;
      await step('suspend', () => billing.suspend({ customer, reason: error.errorName }), DAILY);
      return { paidPeriods: period - 1 };
    }
    await sleep('period', 30 * DAY_MS);
    // The restart empties the journal, so the subscription can last for any number of periods.
    return restart({ customer, period: period + 1 });
  });
}
