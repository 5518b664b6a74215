import { path } from '../api/paths.js';
import { change } from '../api/requests.js';
import type { Triggered } from '../api/types.js';
import { showToast } from '../components/toast.js';
import { reasonOf } from '../schedules/schedule-text.js';
import type { Values } from './parameter-fields.js';

interface Run {
  readonly params: Values;
  readonly date: string | undefined;
  readonly overlap?: string;
}

/** Runs a schedule once, and returns the id of the run's job. Throws if the run was skipped. */
export async function triggerSchedule(scheduleId: string, { params, date, overlap }: Run): Promise<string> {
  const { jobId, reason, warnings } = await change<Triggered>('POST', path`/v1/schedules/${scheduleId}:trigger`, {
    params,
    ...(date && { date }),
    ...(overlap && { overlap }),
  });
  if (jobId === '') throw new Error(`It was skipped: ${reasonOf(reason)}.`);
  if (warnings?.length) showToast(warnings.join(' '), 'warn');
  return jobId;
}
