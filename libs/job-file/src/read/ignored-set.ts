import type { JobFile } from './job-file.js';

/** The notice for a submitted file that names a set. */
export const SET_IS_IGNORED = 'the key set is ignored: only synod apply puts definitions into sets';

/** Whether any definition in the file has the key `set`. */
export function namesSet({ queues, limits, schedules, notifications, workdays }: JobFile): boolean {
  return [...queues, ...limits, ...schedules, ...notifications, ...workdays].some(({ set }) => set !== undefined);
}
