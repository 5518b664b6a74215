import type { EvictWorker } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { budgetFor } from '../../model/entry-budget.js';
import { evictAttempt } from '../../life-cycle/start-attempt.js';
import { mustAttemptStop } from '../../model/records/jobs/phase.js';

/**
 * Asks a draining worker to stop its attempts, if the drain deadline has passed by the state machine's clock. Skips
 * attempts that are already being stopped. Also skips `atMostOnce` jobs, which could not run again elsewhere.
 * The leader repeats the command for the attempts that exceed the log entry's budget.
 */
export function evictWorker(state: JobsState, entry: EntryContext, { workerId }: EvictWorker): StoredReply {
  const worker = state.workers.get(workerId);
  if (worker === undefined) return { type: 'refused', refusal: { code: 'workerUnknown', workerId } };
  const { scheduling, evictAtMs } = worker.scheduled;
  if (scheduling !== 'draining' || evictAtMs === undefined || evictAtMs > entry.timeMs) {
    return { type: 'workerEvicted', evicting: 0 };
  }
  const budget = budgetFor(state, entry, 'workers');
  let evicting = 0;
  for (const job of worker.activeJobs) {
    const attempt = job.activeAttempt;
    if (attempt === undefined || attempt.evicting || mustAttemptStop(job)) continue;
    if (job.spec.mode === 'atMostOnce') continue;
    if (budget.isSpent) break;
    budget.spend(job, () => evictAttempt(state, entry, job, attempt));
    evicting += 1;
  }
  return { type: 'workerEvicted', evicting };
}
