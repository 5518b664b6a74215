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

/** What would start something, or let time pass: refused while the group is held. All else helps to look at it, and to put it right before. */
const STARTS_SOMETHING: ReadonlySet<CommandType> = new Set([
  ...(['submitJobs', 'stageJobs', 'retryJob', 'assignJobs', 'redriveQueue'] as const),
  ...(['fireSchedules', 'triggerSchedule', 'backfillSchedule', 'advanceTime'] as const),
]);

export function isRefusedWhileHeld(type: CommandType): boolean {
  return STARTS_SOMETHING.has(type);
}

/**
 * The group goes on. What may run at most once and hadn't started at the time of the backup may have started since: it fails. Schedules go on
 * from now. Attempts that the backup knows are left to their workers: those that hold one still report it, those that don't lose it.
 */
export function release(state: JobsState, entry: EntryContext, { decidedAtMs }: Release): StoredReply {
  const { hold } = state;
  if (hold === undefined) return { type: 'released', failedJobs: 0, schedules: 0 };
  const untilMs = hold.restoredAtMs + hold.lostAfterMs;
  if (decidedAtMs < untilMs) return { type: 'refused', refusal: { code: 'heldUntil', untilMs } };
  state.held.end();
  state.timeMs = entry.timeMs = Math.max(state.timeMs, decidedAtMs);
  // Accepted slices have become jobs since the backup, and those may have started like any other.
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

/** Parts that were no jobs yet may have started since, too. Gives how many fail. */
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
