import type { CommandType, Release } from '../../state-machine/commands.js';
import type { EntryContext } from '../../state-machine/entry-context.js';
import { FINAL_JOB_STATES } from '../jobs/job.js';
import { hasChildren } from '../workflows/parents.js';
import type { ParentEntry } from '../workflows/parents.js';
import type { JobsState } from '../../state-machine/jobs-state.js';
import type { StoredReply } from '../../state-machine/replies.js';
import { finishJob } from '../jobs/transitions.js';
import { passOver } from '../schedules/handlers.js';
import { endSlice } from '../jobs/handlers/staged-jobs.js';

/**
 * Commands that start jobs or advance time. After a restore from backup, they are refused until an operator releases
 * the cluster. All other commands stay allowed, so that operators can inspect and fix the state first.
 */
const STARTS_SOMETHING: ReadonlySet<CommandType> = new Set([
  'submitJobs',
  'stageJobs',
  'retryJob',
  'assignJobs',
  'redriveQueue',
  'fireSchedules',
  'triggerSchedule',
  'backfillSchedule',
  'advanceTime',
]);

export function isRefusedWhileHeld(type: CommandType): boolean {
  return STARTS_SOMETHING.has(type);
}

/**
 * Lets a cluster that was restored from a backup start jobs again. Schedules resume from now.
 *
 * `atMostOnce` jobs that had not started at the time of the backup fail, because they may have started since. An
 * attempt that was active in the backup continues if its worker still reports it, and is lost otherwise.
 */
export function release(state: JobsState, entry: EntryContext, { decidedAtMs }: Release): StoredReply {
  const { hold } = state;
  if (hold === undefined) return { type: 'released', failedJobs: 0, schedules: 0 };
  const untilMs = hold.restoredAtMs + hold.lostAfterMs;
  if (decidedAtMs < untilMs) return { type: 'refused', refusal: { code: 'heldUntil', untilMs } };
  state.held.end();
  state.timeMs = entry.timeMs = Math.max(state.timeMs, decidedAtMs);
  // Create the remaining jobs of large submissions that were already accepted. The old cluster created them after the
  // backup, so they may have started too.
  for (const slice of state.staged.all()) endSlice(state, entry, slice);
  let failedJobs = 0;
  for (const job of [...state.jobs.values()]) {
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

/**
 * Fails `atMostOnce` children that were not yet created, since they may have started after the backup. Returns their
 * number.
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
