import type { AttemptEnd, JobSpec } from '../../model/records/jobs/job.js';
import { usesSecrets } from '../../model/records/secrets/secrets.js';
import { isMasked } from '../../model/records/workflows/result-alterations.js';
import { utf8FromBase64 } from '../../model/records/encodings.js';

/**
 * Agents before version 0.9 mask results without saying so. Their result counts as masked if the job has secrets and
 * the result contains the mask. A handler's result is never masked.
 */
export function withInferredMasking(spec: JobSpec, end: AttemptEnd): AttemptEnd {
  if (end.resultMasked !== undefined || end.result === '' || spec.task.kind === 'handler') return end;
  return usesSecrets(spec) && isMasked(utf8FromBase64(end.result) ?? '') ? { ...end, resultMasked: true } : end;
}
