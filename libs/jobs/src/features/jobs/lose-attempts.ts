import type { LoseAttempts } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { missingReason } from '../../life-cycle/pod-interruptions.js';
import { refersTo } from '../../life-cycle/attempt-ref.js';
import { recordLoss } from '../workers/record-loss.js';
import { budgetFor } from '../../model/entry-budget.js';
import { loseAttempt, lostEnd } from '../../life-cycle/lose-attempt.js';

/**
 * Marks attempts as lost after their worker was unreachable for too long. Attempts that have since finished are
 * skipped. The leader names those that exceed the log entry's budget again.
 */
export function loseAttempts(state: JobsState, entry: EntryContext, command: LoseAttempts): StoredReply {
  const budget = budgetFor(state, entry, 'workers');
  let lost = 0;
  for (const ref of command.attempts) {
    if (budget.isSpent) break;
    const job = state.jobs.find(ref.jobId);
    const attempt = job?.activeAttempt;
    if (job === undefined || attempt === undefined || !refersTo(ref, attempt)) continue;
    const end = lostEnd(missingReason(state, job) ?? command.reason);
    budget.spend(job, () => loseAttempt(state, entry, job, { end }));
    recordLoss(state, entry, state.workers.get(attempt.workerId), [job]);
    lost += 1;
  }
  return { type: 'attemptsLost', lost };
}
