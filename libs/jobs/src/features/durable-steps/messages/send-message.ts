import { createJob, beginJob } from '../../../life-cycle/create-job.js';
import { wakeJob } from '../../../life-cycle/journal-waits.js';
import { replaceJournal } from '../../../life-cycle/replace-journal.js';
import type { CommandEnvelope, SendMessage } from '../../../model/commands/commands.js';
import { refused } from '../../../model/commands/replies.js';
import type { StoredReply, UndeliverableCause } from '../../../model/commands/replies.js';
import type { EntryContext } from '../../../model/entry-context.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { FINAL_RETURNS_LEVEL } from '../../../model/records/feature-levels.js';
import { FINAL_JOB_STATES } from '../../../model/records/jobs/job.js';
import type { JobSpec } from '../../../model/records/jobs/job.js';
import { awaitedEntry, EMPTY_JOURNAL } from '../../../model/records/journals/journal.js';
import {
  isReceive,
  lastOrder,
  obstacleToMessages,
  takesTopic,
  withMessage,
} from '../../../model/records/journals/mailbox.js';
import type { CommandCaller } from '../../../model/records/cluster/tokens.js';
import { messageCharge, specCharge } from '../../../model/storage/charges.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';
import { refuseOverBudget, refuseOverJobLimit } from '../../backlog/limits.js';
import { refuseOverMemory } from '../../backlog/memory-limits.js';
import { refuseForeignBundles } from '../../bundles/check-bundles.js';
import { refuseOverCaps } from '../../queues/unfinished-cap.js';
import { refuseUngrantedSecrets } from '../../../services/secrets/grants.js';
import { handlerOf } from '../../unique-jobs/handler-conflict.js';
import { makeRoomForMessageKey, rememberMessageKey, replyOfKnownKey } from './message-keys.js';
import { refusalOfRoom, refusalOfStoredData } from './room-for-messages.js';
import { refuseForeignValues } from '../../../services/values/check-specs.js';
import { makeRoomForReservations } from '../../unique-jobs/room-for-reservations.js';
import { reservedFor, reserveKey } from '../../../life-cycle/reserved-keys.js';

/** Appends a message to a job's mailbox, and creates the job if its unique key has none. A refusal changes nothing. */
export function sendMessage(
  state: JobsState,
  entry: EntryContext,
  command: SendMessage,
  { principal, caller, stampMs }: CommandEnvelope,
): StoredReply {
  const repeated = replyOfKnownKey(state, command);
  if (repeated !== undefined) return repeated;
  const reserved = command.job && reservedFor(state, command.job);
  if (reserved !== undefined && reserved.job === undefined) {
    return refused({ code: 'messageUndeliverable', jobId: reserved.jobId, cause: 'finished' });
  }
  const poolRefusal = command.job && makeRoomForReservations(state, [command.job]);
  if (poolRefusal !== undefined) return poolRefusal;
  let job = recipientOf(state, command);
  const created = job === undefined;
  if (job !== undefined) {
    const refusal =
      refuseDelivery(state, job, command) ??
      makeRoomForMessageKey(state, command, job.terms.queue, created) ??
      refuseData(state, job, command, caller);
    if (refusal !== undefined) return refusal;
  } else {
    if (command.job === undefined) return refused({ code: 'jobUnknown', jobId: command.jobId });
    const refusal =
      refuseCreation(state, entry, command.job, caller) ??
      makeRoomForMessageKey(state, command, command.job.queue, created) ??
      refuseData(state, job, command, caller);
    if (refusal !== undefined) return refusal;
    job = createJob(state, entry, state.specs.share(command.job), state.jobs.origins.of(principal, command.source));
  }
  if (reserved === undefined) reserveKey(state, job, command.job?.uniqueForMs);

  const journal = job.journal ?? EMPTY_JOURNAL;
  const { topic, data, dataRef } = command;
  // The state machine's time stands still while a restored cluster is held, so the command's timestamp may be later.
  const message = {
    topic,
    data,
    sentAtMs: Math.max(entry.timeMs, stampMs),
    order: lastOrder(journal) + 1,
    ...(dataRef && { dataRef }),
  };
  const byKey = command.job !== undefined && state.featureLevel >= FINAL_RETURNS_LEVEL;
  replaceJournal(state, job, withMessage(journal, byKey ? { byKey, ...message } : message));
  const wait = awaitedEntry(journal);
  if (created) beginJob(state, entry, job);
  else if (wait !== undefined && isReceive(wait) && takesTopic(wait, topic)) wakeJob(state, entry, job);
  rememberMessageKey(state, command, job, created);
  return { type: 'messageSent', jobId: job.jobId, created, replayed: false };
}

/**
 * Returns the existing job that would get the message. A job that is being cancelled gets no messages for its key,
 * unless the key is reserved for it.
 */
export function recipientOf(state: JobsState, { jobId, job }: SendMessage): JobEntry | undefined {
  const { jobs } = state;
  if (job === undefined) return jobs.find(jobId);
  return reservedFor(state, job)?.job ?? jobs.unique.newestStarted(job) ?? jobs.unique.pending(job);
}

/** Returns how many bytes the message, and a job that is created for it, add to the backlog. */
export function messageGrowth(state: JobsState, command: SendMessage): number {
  const { job } = command;
  const createsJob = job !== undefined && recipientOf(state, command) === undefined;
  return messageCharge(command) + (createsJob ? specCharge(job) : 0);
}

/** The upload is checked last, so that a coordinator stores only data that the job can take. */
function refuseData(
  state: JobsState,
  job: JobEntry | undefined,
  command: SendMessage,
  caller: CommandCaller | undefined,
): StoredReply | undefined {
  const bytes = messageGrowth(state, command);
  const ofStoredData = refusalOfStoredData(state, job, command, caller);
  return refuseOverBudget(state, bytes) ?? refuseOverMemory(state, bytes) ?? (ofStoredData && refused(ofStoredData));
}

function refuseDelivery(state: JobsState, job: JobEntry, command: SendMessage): StoredReply | undefined {
  const { jobId } = job;
  const cause = undeliverableCause(job, command);
  if (cause !== undefined) return refused({ code: 'messageUndeliverable', jobId, cause });
  const refusal = refusalOfRoom(state, job, command);
  return refusal && refused(refusal);
}

function undeliverableCause(job: JobEntry, command: SendMessage): UndeliverableCause | undefined {
  if (FINAL_JOB_STATES.has(job.state)) return 'finished';
  const spec = job.specWithoutPackedPayload;
  if (command.job !== undefined && handlerOf(command.job) !== handlerOf(spec)) return 'otherHandler';
  return obstacleToMessages(spec);
}

/** Makes the checks of a submission. The job's `onFailure` job may have files and named secrets. */
function refuseCreation(
  state: JobsState,
  entry: EntryContext,
  spec: JobSpec,
  caller: CommandCaller | undefined,
): StoredReply | undefined {
  if (state.hold !== undefined) return refused({ code: 'held' });
  const cause = obstacleToMessages(spec);
  if (cause !== undefined) return refused({ code: 'messageUndeliverable', jobId: '', cause });
  const limit = state.options.maxJobsPerEntry;
  if (entry.nextJobIndex >= limit) return refused({ code: 'tooManyJobs', limit });
  return (
    refuseForeignBundles(state, spec, { caller }) ??
    refuseForeignValues(state, spec, { caller }) ??
    refuseUngrantedSecrets(state, [spec]) ??
    refuseOverJobLimit(state, 1) ??
    refuseOverCaps(state, [spec])
  );
}
