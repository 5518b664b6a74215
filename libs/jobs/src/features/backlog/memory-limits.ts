// Compares the state's estimated memory with what the voters have (ADR 0041). The state machine uses the limits that the
// leader has put into the log. A coordinator also checks with the limits that it knows, before it proposes a command.
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { FAIR_POOLS_LEVEL } from '../../model/records/feature-levels.js';
import {
  bundlesCharge,
  DAY_REVISIONS_BYTES,
  KEY_SETTINGS_BYTES,
  RUN_VALUES_BYTES,
} from '../../model/tables/backlog/memory-charges.js';
import type { AttemptReserve, MemoryKind, MemoryLimit } from '../../model/records/queues/backlog.js';

/** A packed job counts against the heap with this fraction of its charge, for its page and its places in indexes. */
const PACKED_HEAP_SHARE = 1 / 4;
/** Schedules and bundles may take this share of a limit. They never take the rest away from jobs. */
const DEFINITIONS_SHARE = 1 / 2;
/** How far reports and running attempts may exceed a limit, as a share of that limit. */
const RESERVE_SHARE = 1 / 4;
/** Finished jobs that stay in the state take at most one UTF-16 code unit, and one job, for this many bytes of a limit. */
const BYTES_PER_FINISHED_UNIT = 16;
const BYTES_PER_FINISHED_JOB = 16 * 1024;

/** The lowest limit of one kind, and how much of it is used. */
interface Pool {
  readonly kind: MemoryKind;
  readonly memberId: string;
  readonly limitBytes: number;
  readonly jobBytes: number;
  readonly definitionBytes: number;
}

/** Returns a refusal if jobs with a charge of `addingBytes` don't fit. A change that adds nothing always passes. */
export function refuseOverMemory(
  state: JobsState,
  addingBytes: number,
  limits = state.backlog.memoryLimits,
): StoredReply | undefined {
  if (addingBytes <= 0) return undefined;
  for (const { kind, memberId, limitBytes, jobBytes, definitionBytes } of poolsOf(state, limits)) {
    const usedBytes = jobBytes + definitionBytes;
    if (usedBytes + addingBytes <= limitBytes) continue;
    const facts = { kind, memberId, limitBytes, usedBytes, definitionBytes, addingBytes };
    return { type: 'refused', refusal: { code: 'memoryFull', ...facts } };
  }
  return undefined;
}

/** Returns a refusal if a schedule or a bundle that adds `addingBytes` doesn't fit. */
export function refuseDefinition(
  state: JobsState,
  addingBytes: number,
  limits = state.backlog.memoryLimits,
): StoredReply | undefined {
  if (addingBytes <= 0) return undefined;
  const usedBytes = definitionsCharge(state);
  for (const pool of poolsOf(state, limits)) {
    const limitBytes = Math.floor(pool.limitBytes * DEFINITIONS_SHARE);
    if (usedBytes + addingBytes <= limitBytes) continue;
    const facts = { kind: pool.kind, memberId: pool.memberId, limitBytes, usedBytes, addingBytes };
    return { type: 'refused', refusal: { code: 'definitionsFull', ...facts } };
  }
  return refuseOverMemory(state, addingBytes, limits);
}

/**
 * Converts the nearest memory limit to the unit of the backlog's budget: it returns how large the backlog can get with
 * jobs like those that it has now.
 */
export function memoryBudget(
  state: JobsState,
  limits: readonly MemoryLimit[],
): { readonly kind: MemoryKind; readonly memberId: string; readonly budgetBytes: number } | undefined {
  const { usedBytes } = state.backlog;
  const budgets = poolsOf(state, limits).map(({ kind, memberId, limitBytes, jobBytes, definitionBytes }) => {
    const scaleWhenEmpty = kind === 'heap' ? 1 / PACKED_HEAP_SHARE : 1;
    const scale = usedBytes === 0 || jobBytes === 0 ? scaleWhenEmpty : usedBytes / jobBytes;
    return { kind, memberId, budgetBytes: Math.ceil((limitBytes - definitionBytes) * scale) };
  });
  return budgets.sort((left, right) => left.budgetBytes - right.budgetBytes)[0];
}

/**
 * Returns the state of the reserve, or undefined without limits. A backlog that is over a limit for another reason, for
 * example because the limit has fallen, still has the whole reserve, so that it drains at full speed.
 */
export function attemptReserve(state: JobsState, limits: readonly MemoryLimit[]): AttemptReserve | undefined {
  const { reportBytes, runningBytes } = state.backlog.memory;
  let smallest: AttemptReserve | undefined;
  for (const { kind, memberId, limitBytes, jobBytes, definitionBytes } of poolsOf(state, limits)) {
    const sizeBytes = Math.floor(limitBytes * RESERVE_SHARE);
    const roomBytes = sizeBytes - Math.min(reportBytes, jobBytes + definitionBytes - limitBytes) - runningBytes;
    if (smallest === undefined || roomBytes < smallest.roomBytes) smallest = { kind, memberId, sizeBytes, roomBytes };
  }
  return smallest;
}

/** Returns the bounds on the finished jobs in the state. Coordinators with little memory keep fewer of them. */
export function finishedBounds({ options, backlog, featureLevel }: JobsState) {
  let limitBytes = Infinity;
  for (const { totalBytes, heapBytes } of backlog.memoryLimits)
    limitBytes = Math.min(limitBytes, totalBytes, heapBytes);
  return {
    maxFinishedJobs: Math.min(options.maxFinishedJobs, Math.floor(limitBytes / BYTES_PER_FINISHED_JOB)),
    maxFinishedTextUnits: Math.min(options.maxFinishedTextUnits, Math.floor(limitBytes / BYTES_PER_FINISHED_UNIT)),
    maxDeadLetters: options.maxDeadLetters,
    maxDeadLetterTextUnits: options.maxDeadLetterTextUnits,
    isFair: featureLevel >= FAIR_POOLS_LEVEL,
  };
}

function poolsOf(state: JobsState, limits: readonly MemoryLimit[]): Pool[] {
  const first = limits[0];
  if (first === undefined) return [];
  let lowestTotal = first;
  let lowestHeap = first;
  for (const limit of limits) {
    if (limit.totalBytes < lowestTotal.totalBytes) lowestTotal = limit;
    if (limit.heapBytes < lowestHeap.heapBytes) lowestHeap = limit;
  }
  const { memory, shared } = state.backlog;
  const sharedBytes = shared.bytes;
  const definitionBytes = definitionsCharge(state);
  const poolOf = (kind: MemoryKind, memberId: string, limitBytes: number, packedBytes: number): Pool => ({
    kind,
    memberId,
    limitBytes,
    jobBytes: packedBytes + memory.objectBytes + sharedBytes,
    definitionBytes: Math.min(definitionBytes, Math.floor(limitBytes * DEFINITIONS_SHARE)),
  });
  return [
    poolOf('memory', lowestTotal.memberId, lowestTotal.totalBytes, memory.packedBytes),
    poolOf('heap', lowestHeap.memberId, lowestHeap.heapBytes, Math.ceil(memory.packedBytes * PACKED_HEAP_SHARE)),
  ];
}

function definitionsCharge({ backlog, bundles, runValues, runUses, dayRevisions, keySetups }: JobsState): number {
  const ofUses = runUses.bytes + dayRevisions.size * DAY_REVISIONS_BYTES;
  const ofSchedules = backlog.memory.scheduleBytes + runValues.runCount * RUN_VALUES_BYTES;
  return (
    ofSchedules + ofUses + keySetups.size * KEY_SETTINGS_BYTES + bundlesCharge(bundles.usedBytes - bundles.spareBytes)
  );
}
