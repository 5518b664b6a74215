import type { AwaitedRun, Job, StepStatus } from '@synod/client';
import { localTime } from './times.js';

const MAX_SHOWN_STEPS = 10;

/** Says which run a step waits for, or how that wait has ended. */
export function awaitedRunText({ schedule, date, status, jobId, jobState }: AwaitedRun): string {
  const run = `the run of ${schedule} for ${date}`;
  if (status === 'succeeded') return `used ${run}`;
  if (status === 'first') return `went on as the first run: ${schedule} had none for ${date} or earlier`;
  if (status === 'overridden') return `went on without ${run}`;
  if (status === 'unmet') return `waited in vain for ${run}`;
  if (status === 'ready') return `waits for its turn; ${run} has succeeded`;
  const standing = jobId === undefined ? (STANDINGS[status] ?? status) : `${jobId}, ${jobState}`;
  return `waits for ${run} (${standing})`;
}

const STANDINGS: Readonly<Record<string, string>> = {
  missing: 'there is none so far',
  unknown: 'the cluster has no record of that day',
};

/** Whether a step waits for a run now. The API counts such a step as ready. */
export function isAwaitingRun({ state, awaitedRun }: StepStatus): boolean {
  return state === 'ready' && awaitedRun !== undefined;
}

/** Returns the lines of `job show` about the run that a step waits for, or the runs that a workflow's steps wait for. */
export function awaitedRunLines({ awaitedRun, parts, waitsUntilMs }: Job): [string, string][] {
  if (awaitedRun !== undefined) {
    return [['wait', awaitedRunText(awaitedRun) + (waitsUntilMs ? `, until ${localTime(waitsUntilMs)}` : '')]];
  }
  const steps = parts?.steps ?? [];
  return [...steps.filter(isAwaitingRun), ...steps.filter((step) => !isAwaitingRun(step))]
    .flatMap(({ name, awaitedRun: run }): [string, string][] =>
      run ? [['wait', `step ${name} ${awaitedRunText(run)}`]] : [],
    )
    .slice(0, MAX_SHOWN_STEPS);
}
