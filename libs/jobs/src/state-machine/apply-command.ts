import { unreachable } from '@synod/base';
import { checkCaller } from '../features/access/check-caller.js';
import { recordAuditEvent } from '../features/access/record-audit-event.js';
import { isDefinitionCommand } from '../features/definitions/definition-commands.js';
import { changeDefinition } from '../features/definitions/handlers.js';
import { sendMessage } from '../features/durable-steps/messages/send-message.js';
import { neededFeatureLevel } from '../model/commands/commands.js';
import type { CommandEnvelope } from '../model/commands/commands.js';
import type { EntryContext } from '../model/entry-context.js';
import { MAX_FEATURE_LEVEL } from '../model/records/feature-levels.js';
import { renewSession, revokeSessions, startSession } from '../features/access/sessions.js';
import { setSso } from '../features/access/set-sso.js';
import { createToken, revokeToken, setAccess } from '../features/access/handlers.js';
import { advanceTime } from './advance-time.js';
import { assignJobs } from '../features/jobs/assign-jobs.js';
import { commitBundle, stageBundle } from '../features/bundles/handlers.js';
import { fitSpareBundles } from '../features/bundles/spare-bundles.js';
import { cancelJob } from '../features/jobs/cancel-job.js';
import { changeJob, retryJob } from '../features/jobs/change-job.js';
import { redriveQueue } from '../features/jobs/redrive-queue.js';
import { applyLimitCommand } from '../features/limits/handlers.js';
import { pauseQueue, resetQueue, setQueue } from '../features/queues/handlers.js';
import { changeQueueKey } from '../features/queues/key-handlers.js';
import { closeWorker } from '../features/workers/close-worker.js';
import { deleteJob } from '../features/deletion/delete-job.js';
import { deregisterNode } from '../features/workers/deregister-node.js';
import { evictWorker } from '../features/workers/evict-worker.js';
import { fireSchedules } from '../features/schedules/fire-schedules.js';
import { loseAttempts } from '../features/jobs/lose-attempts.js';
import { applyNotificationCommand } from '../services/notifications/handlers.js';
import { openAgentSession } from '../features/workers/open-agent-session.js';
import { addPods, claimPod, notePods } from '../features/pods/handlers.js';
import { recallBeforeChange } from '../features/recalls/recalls.js';
import { registerNode } from '../features/workers/register-node.js';
import { isRefusedWhileHeld, release } from '../features/backup/release.js';
import { resetTime } from '../features/cluster-time/reset-time.js';
import { writeJournal } from '../features/durable-steps/write-journal.js';
import { reportAttempts } from '../features/jobs/report-attempts.js';
import {
  backfillSchedule,
  deleteSchedule,
  pauseSchedule,
  setSchedule,
  triggerSchedule,
} from '../features/schedules/handlers.js';
import { deliverWebhook } from '../features/webhooks/deliver-webhook.js';
import { recordRefusedDeliveries } from '../features/webhooks/record-refused-deliveries.js';
import { deleteWorkdays, setWorkdays } from '../features/workdays/handlers.js';
import { deleteSecret, rekeySecret, setSecret } from '../services/secrets/handlers.js';
import { setFeatureLevel } from '../features/feature-levels/set-feature-level.js';
import { setWorkerHolds } from '../features/worker-holds/set-worker-holds.js';
import { setWorkerScheduling } from '../features/workers/set-worker-scheduling.js';
import { signalHandler } from '../features/durable-steps/signals/signal-handler.js';
import { signalJob } from '../features/signals/signal-job.js';
import { stageJobs } from '../features/jobs/staged-jobs.js';
import { submitJobs } from '../features/jobs/submit-jobs.js';
import { isLimitCommand } from '../model/commands/limit-commands.js';
import { isNotificationCommand } from '../model/commands/notification-commands.js';
import type { JobsState } from '../model/jobs-state.js';
import type { StoredReply } from '../model/commands/replies.js';
import { applyWrite } from '../features/writes/apply-write.js';
import { reviseAdoption, setValueStore } from '../services/values/set-value-store.js';
import {
  abortValueUpload,
  beginValueUpload,
  commitValue,
  commitValues,
  renewValueUpload,
} from '../services/values/uploads.js';

/**
 * Checks and applies one command. The caller must already have filtered out resent commands that were applied before.
 */
export function applyCommand(state: JobsState, entry: EntryContext, envelope: CommandEnvelope): StoredReply {
  const { body } = envelope;
  // No command needs more than the newest level, so a cluster at that level spares itself the search.
  const needed = state.featureLevel < MAX_FEATURE_LEVEL ? neededFeatureLevel(body) : MAX_FEATURE_LEVEL;
  if (needed > state.featureLevel) {
    return { type: 'refused', refusal: { code: 'featureLevelTooLow', needed, level: state.featureLevel } };
  }
  if (state.hold !== undefined && isRefusedWhileHeld(body.type)) return { type: 'refused', refusal: { code: 'held' } };
  const refusal = checkCaller(state, body, envelope.caller);
  if (refusal !== undefined) return { type: 'refused', refusal };
  const { write } = envelope;
  if (write === undefined) return applyPermitted(state, entry, envelope);
  return applyWrite(state, entry, envelope, write, () => applyPermitted(state, entry, envelope));
}

function applyPermitted(state: JobsState, entry: EntryContext, envelope: CommandEnvelope): StoredReply {
  const { body } = envelope;
  const recalling = recallBeforeChange(state, entry, body);
  if (recalling !== undefined) return recalling;
  if (!isDefinitionCommand(body)) return recordAuditEvent(state, envelope, () => handle(state, entry, envelope));
  return recordAuditEvent(state, envelope, () =>
    changeDefinition(state, body, envelope.principal, (command) =>
      handle(state, entry, { ...envelope, body: command }),
    ),
  );
}

/** Dispatches the command to its handler. */
function handle(state: JobsState, entry: EntryContext, envelope: CommandEnvelope): StoredReply {
  const { body } = envelope;
  if (isNotificationCommand(body)) return applyNotificationCommand(state, body);
  if (isLimitCommand(body)) return applyLimitCommand(state, entry, body);
  switch (body.type) {
    case 'submitJobs':
      return submitJobs(state, entry, body, envelope);
    case 'stageJobs':
      return stageJobs(state, entry, body, envelope);
    case 'cancelJob':
      return cancelJob(state, entry, body);
    case 'openAgentSession':
      return openAgentSession(state, entry, body, envelope);
    case 'addPods':
      return addPods(state, body);
    case 'claimPod':
      return claimPod(state, entry, body, envelope);
    case 'notePods':
      return notePods(state, entry, body);
    case 'closeWorker':
      return closeWorker(state, entry, body);
    case 'loseAttempts':
      return loseAttempts(state, entry, body);
    case 'assignJobs':
      return assignJobs(state, entry, body);
    case 'reportAttempts':
      return reportAttempts(state, entry, body);
    case 'writeJournal':
      return writeJournal(state, entry, body);
    case 'registerNode':
      return registerNode(state, entry, body);
    case 'deregisterNode':
      return deregisterNode(state, entry, body);
    case 'setFeatureLevel':
      return setFeatureLevel(state, entry, body);
    case 'setWorkerScheduling':
      return setWorkerScheduling(state, entry, body);
    case 'setWorkerHolds':
      return setWorkerHolds(state, body);
    case 'evictWorker':
      return evictWorker(state, entry, body);
    case 'advanceTime':
      return advanceTime(state, entry);
    case 'release':
      return release(state, entry, body);
    case 'resetTime':
      return resetTime(state, entry, envelope.stampMs);
    case 'retryJob':
      return retryJob(state, entry, body, envelope);
    case 'changeJob':
      return changeJob(state, entry, body, envelope);
    case 'signalHandler':
      return signalHandler(state, entry, body, envelope);
    case 'sendMessage':
      return sendMessage(state, entry, body, envelope);
    case 'signalJob':
      return signalJob(state, entry, body, envelope);
    case 'deleteJob':
      return deleteJob(state, entry, body);
    case 'confirmPurge':
      state.deletions.confirm(body.memberId, body.throughOrder);
      return { type: 'purgeNoted' };
    case 'forgetDeletions':
      state.deletions.forget(body.throughOrder);
      return { type: 'purgeNoted' };
    case 'setQueue':
      return setQueue(state, entry, body);
    case 'pauseQueue':
      return pauseQueue(state, entry, body);
    case 'resetQueue':
      return resetQueue(state, entry, body);
    case 'setQueueKey':
    case 'pauseQueueKey':
    case 'resetQueueKey':
      return changeQueueKey(state, entry, body);
    case 'redriveQueue':
      return redriveQueue(state, entry, body, envelope.caller?.tokenId);
    case 'setSchedule':
      return setSchedule(state, entry, body, envelope);
    case 'deleteSchedule':
      return deleteSchedule(state, entry, body);
    case 'pauseSchedule':
      return pauseSchedule(state, entry, body);
    case 'triggerSchedule':
      return triggerSchedule(state, entry, body);
    case 'deliverWebhook':
      return deliverWebhook(state, entry, body);
    case 'recordRefusedDeliveries':
      return recordRefusedDeliveries(state, body);
    case 'backfillSchedule':
      return backfillSchedule(state, entry, body);
    case 'fireSchedules':
      return fireSchedules(state, entry, body);
    case 'setWorkdays':
      return setWorkdays(state, entry, body);
    case 'deleteWorkdays':
      return deleteWorkdays(state, body);
    case 'setSecret':
      return setSecret(state, body, envelope);
    case 'deleteSecret':
      return deleteSecret(state, body);
    case 'rekeySecret':
      return rekeySecret(state, body);
    case 'stageBundle':
      return stageBundle(state, body, envelope);
    case 'commitBundle':
      return commitBundle(state, body, envelope);
    case 'setValueStore':
      return setValueStore(state, entry, body, envelope);
    case 'reviseAdoption':
      return reviseAdoption(state, body, envelope);
    case 'beginValueUpload':
      return beginValueUpload(state, body, envelope);
    case 'renewValueUpload':
      return renewValueUpload(state, body, envelope);
    case 'abortValueUpload':
      return abortValueUpload(state, entry, body);
    case 'commitValue':
      return commitValue(state, entry, body, envelope);
    case 'commitValues':
      return commitValues(state, entry, body, envelope);
    case 'setBacklogBudget':
      state.backlog.setBudget(body.budgetBytes);
      return { type: 'backlogBudgetSet' };
    case 'setMemoryLimits':
      state.backlog.setMemoryLimits(body.limits);
      fitSpareBundles(state);
      return { type: 'backlogBudgetSet' };
    case 'setAccess':
      return setAccess(state, body);
    case 'createToken':
      return createToken(state, body, envelope);
    case 'setSso':
      return setSso(state, body);
    case 'startSession':
      return startSession(state, body, envelope);
    case 'renewSession':
      return renewSession(state, body);
    case 'revokeSessions':
      return revokeSessions(state, body);
    case 'revokeToken':
      return revokeToken(state, body);
    case 'noteRequest':
      return { type: 'requestNoted' };
    case 'fenceWrite':
      return { type: 'writeFenced', tookEffect: false };
    default:
      return unreachable(body);
  }
}
