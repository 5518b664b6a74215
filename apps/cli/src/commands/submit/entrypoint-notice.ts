import type { JobSpec } from '@synod/client';
import type { CliSession } from '../../session/session.js';

/**
 * Prints why no worker takes a job that runs its image's entrypoint, as on a cluster that has only launchers. It asks
 * about the first such job. The jobs are stored already, so a failure of the lookup is not reported.
 */
export async function noteMissingEntrypoint(
  session: CliSession,
  specs: readonly JobSpec[],
  jobIds: readonly string[],
): Promise<void> {
  const jobId = jobIds[specs.findIndex(({ exec }) => exec?.image && !exec.command && !exec.script)];
  if (jobId === undefined) return;
  const explanation = await session.client.explain(jobId).catch(() => undefined);
  const reason = explanation?.hindrances.find(({ code }) => code === 'workersUnfit');
  if (reason !== undefined) session.note(`job ${jobId} waits: ${reason.message}`);
}
