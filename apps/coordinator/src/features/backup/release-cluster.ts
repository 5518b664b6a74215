import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '@synod/base';
import { ChildStates, FINAL_JOB_STATES, runsAtMostOnce, stepsOf } from '@synod/jobs';
import type { AssignedJob, Command, CommandReply, Hold, JobId, JobRecord, JobsView } from '@synod/jobs';
import type { WireHoldInput, WireReleaseClusterResponseInput } from '@synod/wire';
import { expectReply } from '../../api/rpc-context.js';

export interface ReleaseModules {
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly view: Pick<
    JobsView,
    'counts' | 'hold' | 'scheduleIds' | 'schedule' | 'findJobs' | 'job' | 'liveChild' | 'isStillStaged'
  >;
  readonly readPoint: () => Promise<unknown>;
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/** How many jobs are scanned before yielding to the event loop. */
const PAGE_SIZE = 500;

/**
 * Ends the pause of a cluster that was restored from a backup or recovered before a slot, so that it starts jobs again.
 * A dry run only reports what would happen.
 */
export async function releaseCluster(
  modules: ReleaseModules,
  dryRun: boolean,
): Promise<WireReleaseClusterResponseInput> {
  const { view, clock, propose } = modules;
  await modules.readPoint();
  const { hold } = view;
  if (hold === undefined) return { wasHeld: false };
  const held = { wasHeld: true, ...wireHold(hold) };
  if (dryRun) {
    const assigned = hold.recovery?.assigned?.jobs;
    const lost = await (assigned === undefined ? countMaybeStarted(view) : countAssigned(view, assigned));
    const readyJobs = view.counts().ready - lost.ready;
    return { ...held, readyJobs, failedJobs: lost.ready + lost.waiting, schedules: countActiveSchedules(view) };
  }
  const releaseSlice = async () =>
    expectReply(await propose({ type: 'release', decidedAtMs: clock.wallMs() }), 'released');
  let reply = await releaseSlice();
  while (reply.more) reply = await releaseSlice();
  const { failedJobs, schedules } = reply;
  // The `release` command has just marked as failed the at-most-once jobs that the original cluster may have run. So
  // the count of ready jobs no longer includes those jobs.
  return { ...held, readyJobs: view.counts().ready, failedJobs, schedules };
}

export function wireHold(hold: Hold): WireHoldInput;
export function wireHold(hold: Hold | undefined): WireHoldInput | null;
export function wireHold(hold: Hold | undefined): WireHoldInput | null {
  if (hold === undefined) return null;
  return {
    backupMs: String(hold.backupMs),
    notBeforeMs: String(hold.restoredAtMs + hold.lostAfterMs),
    beforeSlot: String(hold.recovery?.beforeSlot ?? 0),
  };
}

/**
 * Counts the at-most-once jobs that had not started when the backup was taken. The original cluster may have run those
 * jobs afterwards, so the restored cluster must not run them. `synod cluster release` marks them as failed.
 */
async function countMaybeStarted(
  view: ReleaseModules['view'],
): Promise<{ readonly waiting: number; readonly ready: number }> {
  const filter = { states: ['waiting', 'ready', 'running'], queue: '', labels: {} } as const;
  const found = { waiting: 0, ready: 0 };
  let examined = 0;
  let before: JobId | undefined;
  for (;;) {
    const { jobs, next } = view.findJobs(filter, before, PAGE_SIZE, PAGE_SIZE);
    for (const outermost of jobs.filter(({ spec }) => runsAtMostOnce(spec))) {
      for (const job of withUnfinishedDescendants(view, outermost)) {
        found[job.state === 'ready' ? 'ready' : 'waiting'] += countUnstarted(job);
        examined += 1;
        if (examined % PAGE_SIZE === 0) await nextTurn();
      }
    }
    if (next === undefined) return found;
    before = next;
    await nextTurn();
  }
}

function* withUnfinishedDescendants(view: ReleaseModules['view'], job: JobRecord): Generator<JobRecord> {
  yield job;
  if (job.parts === undefined) return;
  for (const { from, length, state } of new ChildStates(job.parts.size, job.parts.states).runs()) {
    if (state !== 'ready' && state !== 'running') continue;
    for (let index = from; index < from + length; index += 1) {
      const child = view.liveChild(job.jobId, index);
      if (child !== undefined) yield* withUnfinishedDescendants(view, child);
    }
  }
}

/** Counts what a release fails: the job itself or, for a workflow or array, the child jobs that it has yet to create. */
function countUnstarted({ state, spec, parts }: JobRecord): number {
  if (parts === undefined || parts.size === 0)
    return spec.mode === 'atMostOnce' && (state === 'waiting' || state === 'ready') ? 1 : 0;
  const states = new ChildStates(parts.size, parts.states);
  const steps = stepsOf(spec);
  if (steps.length === 0) return runsAtMostOnce(spec) ? states.counts.waiting : 0;
  return steps.filter(({ job }, index) => states.get(index) === 'waiting' && runsAtMostOnce(job)).length;
}

/** Counts the at-most-once jobs that a recovery's omitted entries may have assigned, and that would start again. */
async function countAssigned(
  view: ReleaseModules['view'],
  assigned: readonly AssignedJob[],
): Promise<{ readonly waiting: number; readonly ready: number }> {
  const found = { waiting: 0, ready: 0 };
  for (const [index, { jobId, part }] of assigned.entries()) {
    const state = view.isStillStaged(jobId) ? 'waiting' : view.job(jobId)?.state;
    if (part === undefined && (state === 'waiting' || state === 'ready')) found[state] += 1;
    if (part !== undefined && state !== undefined && !FINAL_JOB_STATES.has(state)) found.waiting += 1;
    if ((index + 1) % PAGE_SIZE === 0) await nextTurn();
  }
  return found;
}

function countActiveSchedules(view: ReleaseModules['view']): number {
  return [...view.scheduleIds()].filter((id) => view.schedule(id)?.paused === false).length;
}
