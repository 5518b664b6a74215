import { aliasedSpecsOf, type JobSpec } from '@synod/jobs';
import type { Violations } from '../validation/violations.js';

export function checkAlias(spec: JobSpec, isLoop: boolean, prefix: string, violations: Violations): void {
  if (spec.alias === undefined) return;
  const refuse = (problem: string) => violations.add(prefix, 'alias', problem);
  if (isLoop || spec.array || spec.broadcast || spec.task.kind === 'workflow' || spec.task.kind === 'wait')
    refuse('is only for a single job or step that a worker runs: remove it');
  if (spec.keep === undefined) refuse('lasts until the job is removed: give keep too, which may be empty');
  if (spec.alias === spec.uniqueKey) refuse('is the same as the unique key: use unique_for_ms instead');
  if (spec.uniqueForMs !== undefined || spec.consumer || spec.onDuplicate === 'cancel')
    refuse('is not for a job with unique_for_ms, consumer or the duplicate policy cancel: keep one of the two');
}

/** Refuses aliases in a job that the cluster creates by itself, because nobody would hear that one is taken. */
export function refuseAliases(spec: JobSpec, prefix: string, violations: Violations): void {
  if (aliasedSpecsOf(spec).length > 0)
    violations.add(prefix, 'alias', 'is only for jobs that are submitted directly, and their steps: remove it');
}
