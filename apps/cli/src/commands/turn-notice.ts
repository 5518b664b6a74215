import type { CliSession } from '../session/session.js';

/**
 * Whether a run that was just retried waits for its turn in its schedule. Pass the schedule that the job named before the
 * retry. The retry has happened, so a failure of this lookup is not reported.
 */
export async function awaitsTurn({ client }: CliSession, jobId: string, scheduleId: string | undefined): Promise<boolean> {
  if (!scheduleId) return false;
  const job = await client.get(jobId).catch(() => undefined);
  return job?.waitReason === 'overlap';
}

export function turnText(jobId: string): string {
  return `job ${jobId} waits for its turn in its schedule; see synod job explain ${jobId}`;
}
