import type { CommandType, Release } from '../../state-machine/commands.js';
import type { EntryContext } from '../../state-machine/entry-context.js';
import { FINAL_JOB_STATES } from '../jobs/job.js';
import type { JobEntry } from '../jobs/state/job-entry.js';
import { hasChildren } from '../workflows/parents.js';
import type { ParentEntry } from '../workflows/parents.js';
import type { JobsState } from '../../state-machine/jobs-state.js';
import type { StoredReply } from '../../state-machine/replies.js';
import { finishJob } from '../jobs/transitions.js';
import { passOver } from '../schedules/handlers.js';
import { endSlice } from '../jobs/handlers/staged-jobs.js';

/**
 * The commands that a cluster refuses after it was restored from a backup, until an operator runs `synod cluster
 * release`. They are the commands that start jobs or advance time. All others are allowed, so that operators can
 * inspect and fix the state first.
 */
const STARTS_SOMETHING: ReadonlySet<CommandType> = new Set([
  'submitJobs',
  'stageJobs',
  'retryJob',
  'assignJobs',
  'redriveQueue',
  'fireSchedules',
  'triggerSchedule',
  'deliverWebhook',
  'backfillSchedule',
  'advanceTime',
]);

export function isRefusedWhileHeld(type: CommandType): boolean {
  return STARTS_SOMETHING.has(type);
}

/**
 * Ends the pause of a cluster that was restored from a backup, so that it starts jobs again. Schedules resume from now.
 *
 * An `atMostOnce` job that was still waiting in the backup is marked as failed, because the old cluster may have
 * started it after the backup. An attempt that was running in the backup continues if its worker still reports it.
 * Otherwise the attempt is declared lost.
 */
export function release(state: JobsState, entry: EntryContext, { decidedAtMs }: Release): StoredReply {
  const { hold } = state;
  if (hold === undefined) return { type: 'released', failedJobs: 0, schedules: 0 };
  const untilMs = hold.restoredAtMs + hold.lostAfterMs;
  if (decidedAtMs < untilMs) return { type: 'refused', refusal: { code: 'heldUntil', untilMs } };
  state.held.end();
  state.timeMs = entry.timeMs = Math.max(state.timeMs, decidedAtMs);
  // A large submission creates its jobs in batches, so the backup may hold a submission with jobs still to be created.
  // Create those jobs now, so that the `atMostOnce` check below sees them. The old cluster may have started them after
  // the backup.
  for (const slice of state.staged.all()) endSlice(state, entry, slice);
  let failedJobs = 0;
  for (const job of loadAffectedJobs(state)) {
    if (hasChildren(job) && job.parts.states.size > 0) {
      failedJobs += failWaitingChildren(state, job);
      continue;
    }
    if (job.terms.mode !== 'atMostOnce' || job.activeAttempt !== undefined || FINAL_JOB_STATES.has(job.state)) continue;
    job.cancelReason = RESTORED;
    finishJob(state, entry, job, 'failed');
    failedJobs += 1;
  }
  let schedules = 0;
  for (const scheduleId of [...state.schedules.idsInNoOrder()].sort()) {
    const schedule = state.schedules.get(scheduleId);
    if (schedule === undefined || schedule.paused) continue;
    passOver(state, entry, schedule, 'restored');
    schedules += 1;
  }
  return { type: 'released', failedJobs, schedules };
}

/** Loads the jobs that are `atMostOnce` or may have such children, oldest first. */
function loadAffectedJobs({ jobs }: JobsState): JobEntry[] {
  const affected: JobEntry[] = [];
  for (const { terms, parts, handle } of jobs.values()) {
    if (terms.mode === 'atMostOnce' || parts !== undefined) affected.push(jobs.store.load(handle));
  }
  return affected;
}

/**
 * Fails the child jobs of a workflow or array that are `atMostOnce` and had not started when the backup was taken. The
 * old cluster may have started them after the backup, so running them could be a second run. Returns the number of jobs
 * that it failed.
 */
function failWaitingChildren(state: JobsState, parent: ParentEntry): number {
  const { parts, spec } = parent;
  const before = parts.states.counts.failed;
  if (spec.mode === 'atMostOnce') parts.states.replace('waiting', 'failed');
  for (const [index, { job }] of parts.steps.entries()) {
    if (job.mode === 'atMostOnce' && parts.states.get(index) === 'waiting') parts.end(index, 'failed', RESTORED);
  }
  if (parts.states.counts.failed === before) return 0;
  state.jobs.touch(parent);
  state.parents.changed.add(parent);
  return parts.states.counts.failed - before;
}

const RESTORED = 'restored: it may have started after the backup was made, and mode atMostOnce forbids to run it again';
