import { messageGrowth } from '../features/durable-steps/messages/send-message.js';
import type { AttemptReport, Command } from '../model/commands/commands.js';
import type { JobsState } from '../model/jobs-state.js';
import type { CommandRefusal } from '../model/commands/replies.js';
import { FINAL_JOB_STATES } from '../model/records/jobs/job.js';
import type { JobId } from '../model/records/jobs/job.js';
import { correctionGrowth } from '../features/jobs/correct-payload.js';
import { isKnownTrigger } from '../features/schedules/trigger-keys.js';
import { specCharge, specsCharge, valueBytes } from '../model/storage/charges.js';
import { bundleGrowth, reopeningGrowth, scheduleGrowth, submissionGrowth } from '../features/backlog/limits.js';
import { attemptReserve, refuseDefinition, refuseOverMemory } from '../features/backlog/memory-limits.js';
import type { AttemptReserve, MemoryLimit } from '../model/records/queues/backlog.js';
import { decodedBytesOf, splitByDecodedBytes } from './decoding-work.js';

/** What a coordinator needs to check a command against the voters' memory before it proposes the command. */
export interface MemoryView {
  /** The limits that the leader has put into the log. There are none below feature level 13. */
  limits(): readonly MemoryLimit[];
  /** Estimates what the command would add to the state. A command that must work in a full cluster adds nothing. */
  growthOf(command: Command): number;
  /** Returns why a command that adds `addingBytes` doesn't fit, or undefined if it fits. */
  refusalOf(command: Command, addingBytes: number, limits: readonly MemoryLimit[]): CommandRefusal | undefined;
  attemptReserve(limits: readonly MemoryLimit[]): AttemptReserve | undefined;
  /** The job's share of the packed jobs that a checkpoint writes again if it changes. It differs between replicas. */
  packedBytesOf(jobId: JobId): number;
  /** Estimates the bytes of stored jobs that applying the command decodes. It differs between replicas. */
  decodedBytesOf(command: Command): number;
  /** Splits reports, in their order, into chunks that each decode about `maxBytes` at most. */
  splitByDecodedBytes(reports: readonly AttemptReport[], maxBytes: number): (readonly AttemptReport[])[];
}

/** `current` is a function, because a snapshot replaces the state. */
export function memoryView(current: () => JobsState): MemoryView {
  return {
    limits: () => current().backlog.memoryLimits,
    growthOf: (command) => growthOf(current(), command),
    refusalOf({ type }, addingBytes, limits) {
      const refuse = type === 'setSchedule' || type === 'stageBundle' ? refuseDefinition : refuseOverMemory;
      const reply = refuse(current(), addingBytes, limits);
      return reply?.type === 'refused' ? reply.refusal : undefined;
    },
    attemptReserve: (limits) => attemptReserve(current(), limits),
    packedBytesOf: (jobId) => current().jobs.packedBytesOf(jobId),
    decodedBytesOf: (command) => decodedBytesOf(current(), command),
    splitByDecodedBytes: (reports, maxBytes) => splitByDecodedBytes(current(), reports, maxBytes),
  };
}

function growthOf(state: JobsState, command: Command): number {
  if (command.type === 'submitJobs') {
    // The state machine drops the slices of a submission that it refuses, so it must see the final command.
    if (command.staged !== undefined) return 0;
    const isRepeated = state.keys.has(command.idempotencyKey, state.timeMs);
    return isRepeated ? 0 : submissionGrowth(state, command.specs);
  }
  if (command.type === 'sendMessage') {
    return state.keys.has(command.idempotencyKey, state.timeMs) ? 0 : messageGrowth(state, command);
  }
  if (command.type === 'stageJobs') return specsCharge(command.specs);
  if (command.type === 'setSchedule') return scheduleGrowth(state, command);
  if (command.type === 'stageBundle') return bundleGrowth(state, command);
  if (command.type === 'retryJob') {
    const job = state.jobs.peek(command.jobId)?.toRecord() ?? command.ended;
    return job !== undefined && FINAL_JOB_STATES.has(job.state) ? reopeningGrowth(job, command.corrected) : 0;
  }
  if (command.type === 'changeJob' && command.correction !== undefined) {
    const job = state.jobs.peek(command.jobId);
    return job === undefined ? 0 : correctionGrowth(job, command.correction);
  }
  if (command.type === 'triggerSchedule') return isKnownTrigger(state, command) ? 0 : runCharge(state, command);
  if (command.type === 'deliverWebhook') return runCharge(state, command) + valueBytes(command.delivery);
  // The state machine checks the jobs of the other commands one by one, and writes a skipped run to the ledger.
  return 0;
}

function runCharge({ schedules }: JobsState, { scheduleId }: { readonly scheduleId: string }): number {
  const schedule = schedules.get(scheduleId);
  return schedule === undefined ? 0 : specCharge(schedule.job);
}
