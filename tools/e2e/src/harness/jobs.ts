import type { Job, SynodClient } from '@synod/client';
import { until } from './until.js';

/** Waits until all of these jobs run at the same time. */
export async function untilRunning(client: SynodClient, jobIds: readonly string[]): Promise<void> {
  await until(`${jobIds.join(', ')} to run`, async () => {
    const jobs = await Promise.all(jobIds.map((jobId) => client.get(jobId)));
    return jobs.every(({ state }) => state === 'running') || undefined;
  });
}

/**
 * Returns the states of a job's attempts, with consecutive `lost` states merged into one. On a busy machine a short
 * lease can expire at any time, so tests must not assert the number of lost attempts.
 */
export function statesWithLossesMerged({ attempts }: Job): string[] {
  const states = attempts.map(({ state }) => state);
  return states.filter((state, index) => state !== 'lost' || states[index - 1] !== 'lost');
}

/** Counts a job's lost attempts that may have run. `lostAttempts` leaves out a prefetched one whose start is unknown. */
export function lossesThatMayHaveRun({ attempts, lostAttempts }: Job): number {
  return lostAttempts + attempts.filter(({ errorType }) => errorType === 'startUnknown').length;
}
