import type { Fields } from '@synod/job-file';
import { RETRY_ATTEMPTS_MAX } from '@synod/wire';
import type { JobSpec } from './manifest.js';
import type { Report } from './report.js';

const DEFAULT_BACKOFF_LIMIT = 6;

/** Converts what the Job controller does, such as retries, the deadline and completions, to keys of a job. */
export function jobRulesOf(spec: JobSpec, report: Report): Fields {
  const {
    backoffLimit = DEFAULT_BACKOFF_LIMIT,
    activeDeadlineSeconds,
    completions,
    parallelism = 1,
    completionMode = 'NonIndexed',
    podFailurePolicy,
    podReplacementPolicy,
    ttlSecondsAfterFinished,
    suspend,
    manualSelector,
    template,
    ...unknown
  } = spec;
  report.refuseFields(unknown, 'jobTemplate.spec.');
  if (suspend === true) report.refuseFields({ suspend }, 'jobTemplate.spec.');
  if (manualSelector === true) report.refuseFields({ manualSelector }, 'jobTemplate.spec.');
  if (completionMode !== 'NonIndexed')
    report.problems.push('has a completionMode: remove it, and read $SYNOD_ARRAY_INDEX for $JOB_COMPLETION_INDEX');
  if (ttlSecondsAfterFinished !== undefined)
    report.notes.push('ttlSecondsAfterFinished is left out: a pod is deleted when its job ends, and the run is kept');
  if (podReplacementPolicy === 'TerminatingOrFailed')
    report.notes.push('podReplacementPolicy is left out: a retry starts only when the earlier attempt has stopped');

  const retries = Math.min(backoffLimit, RETRY_ATTEMPTS_MAX - 1);
  const restartsInPlace = template?.spec?.['restartPolicy'] === 'OnFailure';
  const hasDeadline = activeDeadlineSeconds !== undefined;
  if (retries < backoffLimit) report.notes.push(`backoffLimit is lowered to ${retries}, the most that Synod allows`);
  if (retries > 0 && restartsInPlace)
    report.notes.push('restartPolicy is OnFailure, but each retry gets a new pod, with empty emptyDir volumes');
  if (hasDeadline)
    report.notes.push("the Job's activeDeadlineSeconds becomes a timeout, which counts from the start of each attempt");
  const retry = {
    initial: '10s',
    max: restartsInPlace ? '5m' : '10m',
    jitterPercent: 0,
    notRetriedErrors: hasDeadline ? ['timedOut'] : undefined,
    notRetriedExitCodes: podFailurePolicy && fatalExitCodes(spec, report),
  };
  return {
    timeout: hasDeadline ? `${activeDeadlineSeconds}s` : undefined,
    retries,
    retry: retries > 0 ? retry : undefined,
    array: arrayOf(completions, parallelism, report),
  };
}

/** Converts a `podFailurePolicy`. Synod always ignores disruptions, so a rule that says so needs no key. */
function fatalExitCodes({ podFailurePolicy, template }: JobSpec, report: Report): number[] {
  const jobContainer = template?.spec?.containers?.[0]?.name;
  return (podFailurePolicy?.rules ?? []).flatMap(({ action, onExitCodes, onPodConditions }, index) => {
    const { operator, containerName = jobContainer, values = [] } = onExitCodes ?? {};
    if (action === 'FailJob' && operator === 'In' && containerName === jobContainer) return values;
    const ignoresDisruptions = action === 'Ignore' && onPodConditions?.every(({ type }) => type === 'DisruptionTarget');
    if (!ignoresDisruptions) report.refuseFields({ [`rules[${index}]`]: action }, 'podFailurePolicy.');
    return [];
  });
}

function arrayOf(completions: number | undefined, parallelism: number, report: Report): Fields | undefined {
  if (parallelism === 0 || completions === 0) {
    report.problems.push('starts no pod, because its parallelism or completions is 0: remove that field');
  } else if (completions === undefined && parallelism > 1) {
    report.problems.push(
      'has parallelism without completions: set completions to the number of pods that must succeed',
    );
  } else if (completions !== undefined && completions > 1) {
    report.notes.push('completions becomes an array, each of whose tasks has all the retries of backoffLimit');
    return { size: completions, maxRunning: Math.min(parallelism, completions), maxFailed: 1 };
  }
  return undefined;
}
