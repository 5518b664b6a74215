import { specToPlace, VALUES_LABEL } from '@synod/jobs';
import type { JobRecord, JobsView } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';

type View = Pick<JobsView, 'values'>;

const REMEDY = 'bring the value store back; synod cluster status says what is wrong';

/** Explains why the planner skips a job that needs the value store. */
export function valueStoreReasons(view: View, job: JobRecord): readonly PendingReason[] {
  if (!(VALUES_LABEL in specToPlace(job).workerLabels) || view.values.store()?.available) return [];
  const message = 'it has stored inputs or outputs, and the value store is unavailable';
  return [{ code: 'valueStoreUnavailable', message, remedy: REMEDY, untilMs: undefined }];
}

/** Explains the short wait after an attempt that couldn't use the value store. */
export function valueStoreWaitReason({ attempts, waitsUntilMs }: JobRecord): PendingReason {
  const message = `it waits for the value store: ${attempts.at(-1)?.end?.message ?? ''}`;
  return { code: 'valueStore', message, remedy: 'synod cluster status', untilMs: waitsUntilMs };
}

/** Continues the summary of a job that is on a worker. Any command or handler may turn out to have a large result. */
export function valueStoreNote(view: View, { state, spec }: JobRecord): string {
  const isOnWorker = state === 'assigned' || state === 'running';
  if (!isOnWorker || spec.task.kind === 'http' || view.values.store()?.available !== false) return '';
  return '; the value store is unavailable, so it may be waiting to store a large result or an output';
}
