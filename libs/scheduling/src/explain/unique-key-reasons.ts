import type { JobRecord, JobsView } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';

/** Returns a reason if the job can't start before another job with its unique key has finished. */
export function uniqueKeyReasons(view: JobsView, { jobId, spec, journal }: JobRecord): readonly PendingReason[] {
  const holder = view.uniqueKeyHolder(spec);
  if (holder === undefined || holder === jobId) return [];
  const force = view.job(holder)?.journal?.cleanUp === undefined ? '' : ' --force';
  const condition = journal?.sharesKey ? 'finish, restart or wait for a message' : 'finish';
  return [
    {
      code: 'uniqueKey',
      message: `${holder} has the same unique key, and has to ${condition} first`,
      remedy: `wait for it, or cancel it: synod job cancel ${holder}${force}`,
      untilMs: undefined,
    },
  ];
}
