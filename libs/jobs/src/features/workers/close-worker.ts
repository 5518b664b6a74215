import type { CloseWorker } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import { FAIR_POOLS_LEVEL } from '../../model/records/feature-levels.js';
import { noteWorkerLost } from '../../services/notifications/alerts.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { closePod } from '../pods/handlers.js';
import { loseAbandonedAttempts } from './abandoned-attempts.js';
import { listStoppedHandlers } from './list-stopped-handlers.js';

/** Takes a worker offline and marks its active attempts as lost. Does nothing if the worker has since restarted. */
export function closeWorker(state: JobsState, entry: EntryContext, command: CloseWorker): StoredReply {
  const { workerId, incarnation, cause } = command;
  const worker = state.workers.get(workerId);
  if (worker === undefined) return { type: 'refused', refusal: { code: 'workerUnknown', workerId } };
  if (worker.incarnation > incarnation || worker.state !== 'online') return { type: 'workerClosed' };
  if (worker.pod !== undefined) return closePod(state, entry, worker);

  // True if the worker was being drained and has now shut down cleanly. In that case, the jobs that were assigned to it
  // but never started go back to their queues.
  const drained = cause === 'left' && worker.scheduled.scheduling === 'draining';
  loseAbandonedAttempts(state, entry, workerId, drained ? 'drained' : cause);
  listStoppedHandlers(state, entry, worker, [], true);
  const gone = cause === 'left' ? 'left' : 'lost';
  if (gone === 'lost') noteWorkerLost(state, workerId, worker.description.host);
  state.workers.goOffline(worker, gone, state.nextOrder(), state.featureLevel >= FAIR_POOLS_LEVEL);
  entry.events.push({ type: 'workerChanged', workerId, incarnation: worker.incarnation, state: gone });
  return { type: 'workerClosed' };
}
