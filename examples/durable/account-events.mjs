// Handles each account's events in order and in batches. Different accounts are handled in parallel.
import { defineHandler } from '@synod/client';

const BATCH_SIZE = 100;
const IDLE_MS = 60_000;
// Later events wait while a batch is retried, here for about four days. After that the job fails with its unread
// events, and a new event starts another job.
const PERSISTENT = { retry: { maxAttempts: 1_000, maxMs: 360_000 }, timeoutMs: 30_000 };

const accountEvents = defineHandler('account-events', { consumer: true });

/** Sends the event to the account's job, which is created if the account has none. */
export function publish(client, account, event) {
  const job = accountEvents.job({ account }, { uniqueKey: `account-${account}` });
  return client.send(job, 'event', event, { idempotencyKey: `account-${account}/${event.id}` });
}

/** `ledger.append` must skip events whose `id` it knows. After a restore, the step's key may have served another batch. */
export function accountEventsHandler(ledger) {
  return accountEvents.handler(async ({ payload: { account }, receive, step, restart }) => {
    const messages = await receive('batch', { max: BATCH_SIZE, timeoutMs: IDLE_MS });
    // If an event arrives just now, the `receive` still takes it, because the job has a unique key.
    if (messages.length === 0) return;
    const events = messages.map(({ data }) => data);
    await step('append', ({ signal }) => ledger.append({ account, events }, { signal }), PERSISTENT);
    await restart({ account });
  });
}
