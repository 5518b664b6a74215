import { formatDuration } from '@synod/config';
import { runRefOf } from '@synod/jobs';
import type { AttemptEnd, AttemptRecord, JobRecord } from '@synod/jobs';
import { LONG_ATTEMPT_MS } from '@synod/wire';
import type { ArchiveSettings } from '../archive/archive-options.js';
import { MAX_TAIL_BYTES } from '../recorded-output.js';

/** The length in base64 of a tail that has `MAX_TAIL_BYTES`. Any shorter tail has a lower length. */
const FULL_TAIL_CHARACTERS = 4 * Math.ceil(MAX_TAIL_BYTES / 3);

export function hasOutput({ stdoutTail, stderrTail }: Pick<AttemptEnd, 'stdoutTail' | 'stderrTail'>): boolean {
  return stdoutTail !== '' || stderrTail !== '';
}

/** Whether an attempt may have written more than its job's record holds. */
export function exceedsRecord({ stdoutTail, stderrTail }: AttemptEnd): boolean {
  return stdoutTail.length >= FULL_TAIL_CHARACTERS || stderrTail.length >= FULL_TAIL_CHARACTERS;
}

/**
 * Whether a finished attempt belongs to a schedule's run, has failed or was long, or whether its output ends with its
 * worker's process, as that of a handler or a pod does. Checks that said "not yet" don't count.
 */
export function isCopiedByDefault(job: JobRecord, { state, startedAtMs, finishedAtMs, pod }: AttemptRecord): boolean {
  if (state === 'snoozed' && job.spec.poll !== undefined) return false;
  if (pod !== undefined || job.spec.task.kind === 'handler') return true;
  if (runRefOf(job) !== undefined || (state !== 'succeeded' && state !== 'snoozed')) return true;
  return startedAtMs !== undefined && finishedAtMs !== undefined && finishedAtMs - startedAtMs >= LONG_ATTEMPT_MS;
}

/** Says why the archive has no copy of a finished attempt's output, and names the setting that decides it. */
export function whyNotArchived(
  job: JobRecord,
  attempt: AttemptRecord,
  settings: ArchiveSettings | undefined,
  nowMs: number,
): string {
  if (settings === undefined)
    return 'its worker no longer has it, and this coordinator keeps no copies (--keep-logs-mib)';
  if (!settings.copiesAll && !isCopiedByDefault(job, attempt)) {
    if (attempt.state === 'snoozed' && job.spec.poll !== undefined) {
      return 'coordinators don\'t copy the output of checks that said "not yet", unless --keep-logs-mib is set';
    }
    return 'coordinators copy only the output of scheduled, failed and long commands, unless --keep-logs-mib is set';
  }
  if (nowMs - (attempt.finishedAtMs ?? nowMs) > settings.keptForMs) {
    return `coordinators keep their copies for ${formatDuration(settings.keptForMs)} (--keep-logs-for)`;
  }
  return (
    "the archive (--keep-logs-mib) or a coordinator's disk was full, the worker left before the copy was made, " +
    'or the cluster was restored from a backup'
  );
}
