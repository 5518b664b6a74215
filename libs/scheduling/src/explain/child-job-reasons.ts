import { graphOf, hasEnded, hasItems, isNested, ChildStates, stepsOf } from '@synod/jobs';
import type { JobRecord, JobsView, ChildPlace, ChildrenRecord } from '@synod/jobs';
import { heldStepReason } from './awaited-run-reason.js';
import { hasOnlyUncreatedItems, pauseOfItem, pausesOfWaitingItems } from './item-key-reasons.js';
import type { PendingReason } from './pending-reason.js';
import { podReason } from './pod-reasons.js';

const MAX_NAMED = 5;
/** How many child jobs with children of their own are looked into. Any further one is assumed to be working. */
const MAX_VISITED_PARENTS = 100;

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

/** The child jobs of a workflow or array that stand for all others when it is explained. */
export interface ChildSample {
  /** Child jobs that no worker has or that wait for a pod, each under a name such as `ID.load` or `ID.convert.0`. */
  readonly pending: readonly { readonly name: string; readonly job: JobRecord }[];
  /** Whether any child job is on a worker. */
  readonly isWorking: boolean;
}

/**
 * Picks the first few pending steps of a running workflow, or the first pending task of an array, whose tasks all have
 * the same needs. A child that has children itself is represented by its own sample.
 */
export function sampleChildren(
  view: JobsView,
  { jobId, spec, parts }: JobRecord,
  name = jobId,
  visited = { parents: 0 },
): ChildSample {
  const steps = stepsOf(spec);
  const maxPending = spec.task.kind === 'workflow' || spec.broadcast ? MAX_NAMED : 1;
  const pending: ChildSample['pending'][number][] = [];
  let isWorking = false;
  let visitedRunning = 0;
  for (const { from, length, state } of new ChildStates(parts?.size ?? 0, parts?.states).runs()) {
    if (state !== 'ready' && state !== 'running') continue;
    for (let index = from; index < from + length; index += 1) {
      const step = steps[index];
      const hasChildren = step === undefined ? spec.task.kind === 'workflow' : hasItems(step) || isNested(step);
      if (state === 'running' && !hasChildren) {
        const child =
          pending.length < maxPending && (visitedRunning += 1) <= MAX_NAMED ? view.liveChild(jobId, index) : undefined;
        if (child !== undefined && podReason(child))
          pending.push({ name: `${name}.${step?.name ?? index}`, job: child });
        else isWorking = true;
        continue;
      }
      if (state === 'ready' ? pending.length >= maxPending : (visited.parents += 1) > MAX_VISITED_PARENTS) {
        isWorking ||= state === 'running';
        break;
      }
      const job = view.liveChild(jobId, index);
      if (job === undefined) continue;
      const childJobName = `${name}.${step?.name ?? index}`;
      const inner =
        state === 'ready' || job.parts?.size === 0 || hasOnlyUncreatedItems(job)
          ? { pending: [{ name: childJobName, job }], isWorking: false }
          : sampleChildren(view, job, childJobName, visited);
      pending.push(...inner.pending);
      isWorking ||= inner.isWorking;
    }
  }
  return { pending: pending.slice(0, maxPending), isWorking };
}

/** Explains why a running workflow or array has postponed the creation of its next child jobs, if it has. */
export function postponedReasons(view: JobsView, job: JobRecord): readonly PendingReason[] {
  const { jobId, spec, parts } = job;
  // A parent also pauses for a millisecond to keep log entries small. That is no obstacle.
  if (parts === undefined || parts.resumeAtMs <= view.timeMs + 1) return [];
  if (spec.broadcast && parts.size === 0) {
    const message = 'no worker that takes work matches it';
    return [
      { code: 'noWorkers', message, remedy: `start such a worker, or: synod job cancel ${jobId}`, untilMs: undefined },
    ];
  }
  const pauses = pausesOfWaitingItems(view, job);
  if (pauses.length > 0) return pauses;
  const message = 'the cluster holds as many unfinished jobs as it may, so no more child jobs are created';
  return [{ code: 'clusterFull', message, remedy: 'wait, or cancel jobs that are not needed', untilMs: undefined }];
}

/** Explains why a workflow step or array task has not been created as a job yet. */
export function pendingReasonOfTurn(view: JobsView, { parent, index }: ChildPlace): PendingReason {
  const because = (code: PendingReason['code'], message: string, blocker = parent): PendingReason => ({
    code,
    message,
    remedy: `wait, or see what holds that: synod job explain ${blocker}`,
    untilMs: undefined,
  });
  const job = view.job(parent);
  if (job?.parts === undefined || job.state !== 'running') return because('needs', `${parent} has not started`);
  const held = view.heldBackBy(job, index);
  if (held !== undefined) return heldStepReason(view, parent, held);
  const { spec, parts } = job;
  const states = new ChildStates(parts.size, parts.states);
  const steps = stepsOf(spec);
  const open = (graphOf(steps).before[index] ?? []).filter((at) => !hasEnded(states.get(at)));
  const names = open.slice(0, MAX_NAMED).map((at) => steps[at]?.name);
  const more = open.length > MAX_NAMED ? ` and ${open.length - MAX_NAMED} more` : '';
  if (open.length > 0)
    return because('needs', `it waits for the end of ${names.join(', ')}${more}`, `${parent}.${names[0]}`);
  if (parts.turn === 'wanted') return because('overlap', `${parent} waits for its turn`);
  const pause = pauseOfItem(view, job, index);
  if (pause !== undefined) return pause;
  const maxRunning = spec.array?.maxRunning ?? 0;
  return maxRunning > 0
    ? because('arrayFull', `${parent} runs ${maxRunning} at a time`)
    : because('ahead', `other child jobs of ${parent} come before it`);
}
