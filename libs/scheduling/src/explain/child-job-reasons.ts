import { graphOf, hasEnded, ChildStates, stepsOf } from '@synod/jobs';
import type { JobRecord, JobsView, ChildPlace, ChildrenRecord } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';

const MAX_NAMED = 5;

/** Summarizes the progress of a job's children, for example `3 of 10 succeeded, 2 running, 5 waiting`. */
export function progressText({ size, states }: ChildrenRecord): string {
  if (size === 0) return 'it waits for a worker that matches';
  const { succeeded, ...others } = new ChildStates(size, states).counts;
  const counted = Object.entries(others)
    .filter(([, count]) => count > 0)
    .map(([state, count]) => `${count} ${state}`);
  return [`${succeeded} of ${size} succeeded`, ...counted].join(', ');
}

/** Says that a workflow only runs its clean-up steps, and how to stop those. Empty for any other job. */
export function cleanUpText(jobId: string, { stoppedAtMs, failure }: ChildrenRecord): string {
  if (stoppedAtMs === undefined) return '';
  const cause = failure || 'it was cancelled';
  return `; ${cause}, and its steps with always: true still run (to stop one: synod job cancel ${jobId}.STEP)`;
}

/**
 * Picks the child job to show when explaining why a workflow or array is unfinished. That is the first child that waits
 * for a worker, or else the first running child.
 */
export function representativeChild(
  view: JobsView,
  jobId: string,
  { size, states }: ChildrenRecord,
): JobRecord | undefined {
  let running: number | undefined;
  for (const { from, state } of new ChildStates(size, states).runs()) {
    if (state === 'ready') return view.liveChild(jobId, from);
    if (state === 'running') running ??= from;
  }
  return running === undefined ? undefined : view.liveChild(jobId, running);
}

/** Explains why a workflow step or array task has not been created as a job yet. */
export function pendingReasonOfTurn(view: JobsView, { parent, index }: ChildPlace): PendingReason {
  const because = (code: PendingReason['code'], message: string, blocker = parent): PendingReason => ({
    code,
    message,
    remedy: `wait, or see what holds that: synod job explain ${blocker}`,
    untilMs: undefined,
  });
  const { spec, parts, state } = view.job(parent) ?? {};
  if (spec === undefined || parts === undefined || state !== 'running')
    return because('needs', `${parent} has not started`);
  const states = new ChildStates(parts.size, parts.states);
  const steps = stepsOf(spec);
  const open = (graphOf(steps).before[index] ?? []).filter((at) => !hasEnded(states.get(at)));
  const names = open.slice(0, MAX_NAMED).map((at) => steps[at]?.name);
  const more = open.length > MAX_NAMED ? ` and ${open.length - MAX_NAMED} more` : '';
  if (open.length > 0)
    return because('needs', `it waits for the end of ${names.join(', ')}${more}`, `${parent}.${names[0]}`);
  const maxRunning = spec.array?.maxRunning ?? 0;
  return maxRunning > 0
    ? because('arrayFull', `${parent} runs ${maxRunning} at a time`)
    : because('ahead', `other child jobs of ${parent} come before it`);
}
