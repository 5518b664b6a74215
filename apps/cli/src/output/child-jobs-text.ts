import type { Job, Parts } from '@synod/client';
import { outcomePhaseOf, phaseText } from '@synod/wire/display';
import { isAwaitingRun } from './awaited-run-text.js';
import { resourcesText } from './resources-text.js';
import { awaitsOnlySignals } from './signal-text.js';

const MAX_WARNINGS = 10;

/** Returns a job's name in commands: `PARENT.NAME` for a workflow step or array task, and otherwise the job's id. */
export function jobName({ jobId, parent, part }: Job): string {
  return parent === undefined ? jobId : `${parent}.${part}`;
}

/** Like {@link jobName}, but from the outermost job on and with the items on the way, as in `ID.each.2.load (eu)`. */
export function displayNameOf(job: Job): string {
  return job.displayName ?? jobName(job);
}

/** Returns the items on the way to a child job, as in `eu, customers`. Undefined if there are none. */
export function itemsText({ displayName = '', item }: Job): string | undefined {
  // A job's address has no spaces, so the first parenthesis begins the items.
  return /^\S+ \((.*)\)$/s.exec(displayName)?.[1] ?? item;
}

/** The job's state as `--state` knows it, or the more exact outcome of a finished job. */
export function stateOf(job: Job): string {
  return phaseText(outcomePhaseOf({ ...job, allowedFailures: job.parts?.allowedFailures }));
}

/** Returns the command that retries what was allowed to fail, if the job has succeeded with such failures. */
export function retryOfFailures(job: Job): string | undefined {
  if (job.state !== 'succeeded' || job.parts?.allowedFailures === undefined) return undefined;
  return job.parent === undefined ? `synod workflow retry ${job.jobId}` : `synod job retry ${jobName(job)}`;
}

/** Formats the progress of a workflow or array, such as `3 of 10 succeeded, 2 running, 5 waiting`. */
export function progressText(parts: Parts): string {
  const { running, ready, waiting, failed, cancelled, skipped } = parts;
  // The API counts a step that waits for its signal as ready.
  const awaiting = parts.steps.filter(({ awaitedSignal }) => awaitedSignal !== undefined).length;
  const awaitingRuns = parts.steps.filter(isAwaitingRun).length;
  const counts = {
    running,
    ready: ready - awaiting - awaitingRuns,
    'awaiting a signal': awaiting,
    'awaiting a run': awaitingRuns,
    waiting,
    failed,
    cancelled,
    skipped,
  };
  const others = Object.entries(counts).flatMap(([words, count]) => (count > 0 ? `${count} ${words}` : []));
  return [`${parts.succeeded} of ${parts.size} succeeded`, ...others].join(', ');
}

/** Returns the warnings about a job's steps or tasks, such as a result that was handed on with a secret masked in it. */
export function stepWarnings(parts: Parts | undefined): string[] {
  const warned = parts?.steps.filter(({ warning }) => warning !== '') ?? [];
  const lines = warned.slice(0, MAX_WARNINGS).map(({ name, warning }) => `step ${name}: ${warning}`);
  const moreCount = warned.length - lines.length;
  if (parts?.warning) lines.unshift(parts.warning);
  return moreCount === 0 ? lines : [...lines, `${moreCount} more steps have warnings; --output json lists them`];
}

/** Names the steps that were done by hand, as in `load (marked as succeeded by anna)`. */
function markedStepsText(parts: Parts | undefined): string {
  const marked = parts?.steps.filter(({ markedSucceeded }) => markedSucceeded) ?? [];
  return marked.map(({ name, reason }) => `${name} (${reason})`).join(', ');
}

/**
 * Returns the label and value of each line that `synod job show` prints about child jobs, resources and constraints.
 */
export function childJobLines(job: Job): [string, string][] {
  const { parts, parent, spec } = job;
  // Steps that wait for a signal have lines of their own.
  const pendingReason = awaitsOnlySignals(job) ? undefined : parts?.pendingReason;
  const lines: [string, string][] = [
    ['child job', parent === undefined ? '' : displayNameOf(job)],
    ['child jobs', parts === undefined ? '' : `${progressText(parts)}; see: synod jobs --parent ${job.jobId}`],
    ['pending', pendingReason ? `${pendingReason}; see: synod job explain ${job.jobId}` : ''],
    ['marked', markedStepsText(parts)],
    ['failure', parts?.failure ?? ''],
    ['failed', parts?.failedIndexes ?? ''],
    ...stepWarnings(parts).map((warning): [string, string] => ['warning', warning]),
    ['to retry', retryOfFailures(job) ?? ''],
    ['resources', resourcesText(spec.resources)],
    ['constraint', spec.constraints?.join('; ') ?? ''],
  ];
  return lines.filter(([, value]) => value !== '');
}
