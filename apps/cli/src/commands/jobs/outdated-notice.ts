import { SynodClientError } from '@synod/client';
import type { Job } from '@synod/client';
import type { CliSession } from '../../session/session.js';
import { outdatedDaysOf, repairAdvice } from '../cluster/repair-advice.js';

/**
 * Warns if a retry or a signal has let an outdated run go on, because its remaining steps work with old data. `job` is
 * the run or one of its child jobs. The change has been made, so a failed look-up doesn't fail the command.
 */
export async function noteOutdatedRun(session: CliSession, job: Job): Promise<void> {
  if (!job.scheduleId) return;
  const { client } = session;
  try {
    let run = await client.get(job.parent ?? job.jobId, { loadResult: false });
    while (run.parent !== undefined) run = await client.get(run.parent, { loadResult: false });
    if (run.outdated === undefined) return;
    const replaced = run.outdated.replaced ? '; a later run has replaced it' : '';
    session.note(`run ${run.jobId} goes on with outdated data: ${run.outdated.message}${replaced}`);
    for (const advice of await repairAdvice(client, outdatedDaysOf([run]))) session.note(`to repair: ${advice}`);
  } catch (error) {
    if (!(error instanceof SynodClientError)) throw error;
  }
}
