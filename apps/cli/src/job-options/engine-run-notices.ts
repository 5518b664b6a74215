import type { JobSpec } from '@synod/client';
import { engineRunIn, engineRunText } from '@synod/job-file';

/** Returns the notice for a job from the command line that starts a container by itself, or no notice. */
export function engineRunNotices({ exec, onFailure }: JobSpec): string[] {
  const call = exec && engineRunIn(exec);
  if (call !== undefined) return [`this job ${engineRunText(call, '--image (image: in a job file)')}`];
  const callOnFailure = onFailure?.exec && engineRunIn(onFailure.exec);
  return callOnFailure === undefined ? [] : [`--on-failure ${engineRunText(callOnFailure, 'image: in a job file')}`];
}
