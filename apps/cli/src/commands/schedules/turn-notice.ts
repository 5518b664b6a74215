import type { Job } from '@synod/client';
import type { CliSession } from '../../session/session.js';

/**
 * Returns a line that says so if the run of a job that was just retried waits for its turn in its schedule. The retry has
 * happened, so a failure of the lookup is not reported.
 */
export async function turnNotice({ client }: CliSession, retried: Job): Promise<string | undefined> {
  if (!retried.scheduleId) return undefined;
  const lookUp = (jobId: string) => client.get(jobId, { loadResult: false }).catch(() => undefined);
  let run = await lookUp(retried.parent ?? retried.jobId);
  if (run?.parent !== undefined) run = await lookUp(run.parent);
  if (run?.waitReason !== 'overlap') return undefined;
  return `job ${run.jobId} waits for its turn in schedule ${retried.scheduleId}; see synod job explain ${run.jobId}\n`;
}
