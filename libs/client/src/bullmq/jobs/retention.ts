// Redis keeps finished jobs, and so their ids, for ever. The cluster keeps them within limits.
import { warn } from '../errors.js';
import { readQueue, type Scope } from '../scope.js';
import { jobsIn } from './list.js';
import { KEPT_JOBS, KEPT_MS } from './spec.js';

const CHECK_INTERVAL_MS = 86_400_000;

const checkedAtMs = new Map<string, number>();

/** Warns when a queue's completed jobs have come within half of the default limits. It reads once a day. */
export async function warnOfExpiringIds(scope: Scope): Promise<void> {
  const nowMs = Date.now();
  if (nowMs - (checkedAtMs.get(scope.queue) ?? 0) < CHECK_INTERVAL_MS) return;
  checkedAtMs.set(scope.queue, nowMs);
  const { settings = {}, keptSucceeded = 0 } = (await readQueue(scope)) ?? {};
  const oldest = await jobsIn(scope, 'completed', true, 1).next();
  const finishedAtMs = (oldest.done ? undefined : oldest.value.finishedAtMs) ?? nowMs;
  const leftMs = finishedAtMs + (settings.keepSucceededMs ?? KEPT_MS) - nowMs;
  if (leftMs > KEPT_MS / 2 && keptSucceeded < KEPT_JOBS / 2) return;
  warn(
    `Synod will soon forget the oldest jobIds of the queue ${scope.queue}, and a job with such an id then runs again. ` +
      'Record in your database what must never repeat, and set removeOnComplete.',
  );
}
