// A caller can finish only after the jobs that it calls, so a full backlog must still take calls. But a handler can fan
// out without end, so calls can't be exempt from the limits as the steps of a workflow are. Two rules meet both needs:
//
// - A call may take the backlog a quarter beyond its limits.
// - Waiting callers can fill that quarter themselves, with their journals or with jobs that call further jobs. So each
//   depth of calls also has a small allowance that nothing else can take. The deepest jobs then always run and finish.
//
// A queue's `maxUnfinished` never refuses a call. Changing any figure in this file needs a new feature level.
import { refusedWrite } from '../../../model/commands/journal-commands.js';
import type { JournalWriteResult } from '../../../model/commands/journal-commands.js';
import type { EntryContext } from '../../../model/entry-context.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { MAX_CALL_DEPTH } from '../../../model/records/journals/call-limits.js';
import { maxUnfinishedJobs } from '../../backlog/limits.js';
import { refuseOverMemory } from '../../backlog/memory-limits.js';
import { callWorkOf } from './call-work.js';

/** How far calls may take the backlog beyond a limit, as a share of that limit. */
const EXCESS_SHARE = 1 / 4;
/** The allowance of one depth, as a share of a limit. */
const ALLOWANCE_SHARE = EXCESS_SHARE / MAX_CALL_DEPTH;

/** The jobs that a call is about to create. */
interface NewJobs {
  readonly name: string;
  readonly depth: number;
  readonly jobs: number;
  readonly bytes: number;
}

/** Answers `noRoom` if the jobs may fit later, and `refused` if they never can. Returns undefined if they fit now. */
export function refuseWithoutRoom(
  state: JobsState,
  entry: EntryContext,
  call: NewJobs,
): JournalWriteResult | undefined {
  const { name, jobs, bytes } = call;
  const maxJobs = Math.min(maxUnfinishedJobs(state), state.options.maxJobsPerEntry);
  if (jobs > maxJobs) {
    return refusedWrite(
      `the call "${name}" has ${jobs} jobs, and the cluster takes at most ${maxJobs}: split the call`,
    );
  }
  const maxBytes = lowestByteLimit(state);
  if (bytes > maxBytes) {
    return refusedWrite(
      `the jobs of the call "${name}" take ${bytes} bytes, and the cluster's whole backlog holds ${maxBytes}: split the call, or give the backlog more room`,
    );
  }
  if (state.hold !== undefined) return noRoom(name, 'the cluster is on hold after a restore');
  if (!fitsLogEntry(state, entry, call)) return noRoom(name, 'too many jobs are being created at once');
  if (!fitsBacklog(state, call) && !hasAllowance(state, call)) return noRoom(name, "the cluster's backlog is full");
  return undefined;
}

function noRoom(name: string, cause: string): JournalWriteResult {
  return { outcome: 'noRoom', message: `the call "${name}" has to wait, because ${cause}` };
}

function fitsLogEntry(state: JobsState, entry: EntryContext, { jobs }: NewJobs): boolean {
  const { maxJobsPerEntry, maxJobsPerCommand } = state.options;
  const { createdJobs, creationBudget } = callWorkOf(state, entry);
  return entry.nextJobIndex + jobs <= maxJobsPerEntry && createdJobs < maxJobsPerCommand && !creationBudget.isSpent;
}

function fitsBacklog(state: JobsState, { jobs, bytes }: NewJobs): boolean {
  const { usedBytes, budgetBytes, memoryLimits } = state.backlog;
  if (state.unfinishedCount + jobs > withExcess(maxUnfinishedJobs(state))) return false;
  if (usedBytes + bytes > withExcess(budgetBytes)) return false;
  const raisedLimits = memoryLimits.map((limit) => ({
    ...limit,
    totalBytes: withExcess(limit.totalBytes),
    heapBytes: withExcess(limit.heapBytes),
  }));
  return refuseOverMemory(state, bytes, raisedLimits) === undefined;
}

function withExcess(limit: number): number {
  return limit + Math.floor(limit * EXCESS_SHARE);
}

/** Whether the depth's allowance is not used up. The call's own size is ignored, so an empty depth takes any call. */
function hasAllowance(state: JobsState, { depth }: NewJobs): boolean {
  const { jobs, bytes } = state.backlog.called.at(depth);
  return jobs < maxUnfinishedJobs(state) * ALLOWANCE_SHARE && bytes < lowestByteLimit(state) * ALLOWANCE_SHARE;
}

function lowestByteLimit({ backlog }: JobsState): number {
  const memoryBytes = backlog.memoryLimits.map(({ totalBytes, heapBytes }) => Math.min(totalBytes, heapBytes));
  return Math.min(backlog.budgetBytes, ...memoryBytes);
}
