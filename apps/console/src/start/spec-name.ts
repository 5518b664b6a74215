import type { JobSpec } from '../api/types.js';
import { shortened } from '../text/format.js';
import { taskOf } from '../text/jobs.js';

const MAX_NAME_LENGTH = 80;

/** What to call a job that has not been submitted yet. */
export function specName(spec: JobSpec | undefined): string {
  return shortened(spec?.labels['name'] || taskOf(spec), MAX_NAME_LENGTH);
}
