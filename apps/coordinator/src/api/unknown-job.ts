import { parseJobId } from '@synod/jobs';
import type { JobsView } from '@synod/jobs';
import type { StatusDescription } from '@synod/wire';
import type { History } from '../kernel/history/history.js';
import { reasonOf } from './not-kept.js';
import type { Horizons } from './not-kept.js';

export interface UnknownJobModules {
  readonly view: Pick<JobsView, 'appliedSlot' | 'deletions'>;
  readonly history: Horizons & Partial<Pick<History, 'losses'>>;
}

/**
 * Says in a `JOB_UNKNOWN` status why the job may be gone. A deletion is remembered for some minutes. Nothing
 * remembers a dropped job, so the status names the setting that last dropped any. Other statuses, and those for ids
 * that were never issued, stay as they are.
 */
export function explainUnknownJob({ view, history }: UnknownJobModules, status: StatusDescription): StatusDescription {
  const { jobId = '' } = status.metadata;
  const slot = parseJobId(jobId)?.slot ?? Infinity;
  if (status.reason !== 'JOB_UNKNOWN' || slot > view.appliedSlot) return status;
  if (view.deletions.has(jobId)) return { ...status, message: `There is no job ${jobId}: it was deleted.` };
  const mayBeLost = history.losses !== undefined && slot <= history.losses.throughSlot;
  const lost = mayBeLost ? ' It may also be among the finished jobs whose records the history has lost.' : '';
  const horizon = history.horizon();
  if (horizon === undefined) {
    return {
      ...status,
      message: `There is no job ${jobId}: it was deleted, or it never existed.${lost}`,
    };
  }
  const { completeFromMs, setting } = horizon;
  const dropped = `Jobs that finished before ${new Date(completeFromMs).toISOString()} may have been dropped, because ${reasonOf(setting)}`;
  return {
    ...status,
    message: `There is no job ${jobId}: it is no longer kept, or it never existed. ${dropped}. Users can also delete jobs.${lost}`,
    metadata: { ...status.metadata, notKeptBeforeMs: String(completeFromMs), setting },
  };
}
