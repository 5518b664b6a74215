import { UsageError } from '@synod/config';
import { NOOP } from '@synod/consensus';
import type { Slot } from '@synod/consensus';
import { assignmentsOf } from '@synod/jobs';
import type { JobsView, Omission } from '@synod/jobs';
import { membersOf } from '../../../kernel/members/roster.js';
import { EntryFailure } from '../../../kernel/state/entry-failure.js';
import type { ReplicatedState } from '../../../kernel/state/replicated-state.js';
import type { Durable } from '../../../kernel/storage/data-directory.js';
import { loggedCommands } from '../logged-commands.js';
import { checkSurvivors } from '../survivors.js';
import type { Survivor } from '../survivors.js';
import { otherVersion, proofOfApplying } from './acknowledgement-signs.js';
import { hasHistoryIn } from './former-history.js';
import { MergedLog } from './merged-log.js';
import { AssignedWork } from './omitted-assignments.js';
import { omittedText, readOmittedEntries } from './omitted-entries.js';
import type { OmittedEntries } from './omitted-entries.js';
import { rebuildStateBefore } from './rebuild-state.js';
import type { RebuildModules } from './rebuild-state.js';

export interface BeforeSlotOptions {
  readonly directory: string;
  readonly beforeSlot: Slot;
  readonly acceptLoss: boolean;
}

export interface BeforeSlotModules extends RebuildModules {
  readonly print: (text: string) => void;
  /** Rejects if another coordinator of the state's cluster is still running. */
  readonly checkStopped: (view: JobsView) => Promise<void>;
}

export interface StateBeforeSlot {
  readonly state: ReplicatedState;
  readonly omission: Omission;
  /** No slot or fencing token of the omitted entries is above this number. */
  readonly usedThrough: number;
  /** True if the history has jobs that finished in omitted entries. */
  readonly isInHistory: boolean;
  /** The complete list of the omitted entries, as text. */
  readonly listing: string;
}

/** The inputs that the steps of one recovery share. */
interface Inquiry {
  readonly log: MergedLog;
  readonly omitted: OmittedEntries;
  readonly rebuild: () => ReturnType<typeof rebuildStateBefore>;
}

/**
 * Returns the state before a log entry, and prints the entries that are left out from there on. Throws UsageError if
 * those entries may have been acknowledged, unless the operator accepts their loss.
 */
export async function readStateBeforeSlot(
  { directory, beforeSlot, acceptLoss }: BeforeSlotOptions,
  durable: Durable,
  others: readonly Survivor[],
  modules: BeforeSlotModules,
): Promise<StateBeforeSlot> {
  const { identity } = durable.log;
  const own = {
    directory,
    log: durable.log,
    found: durable.log.recover(durable.checkpoint.state?.slot ?? identity.base),
  };
  checkSurvivors(own, others);
  const members = [own, ...others];
  const log = new MergedLog(members);
  checkSlot(beforeSlot, identity.base ?? 0, log);
  const omitted = readOmittedEntries(log, beforeSlot);
  const rebuild = async () => {
    const rebuilt = await rebuildStateBefore(beforeSlot, durable, log, modules);
    await modules.checkStopped(rebuilt.state.view);
    return rebuilt;
  };
  const inquiry = { log, omitted, rebuild };
  const work = new AssignedWork(beforeSlot);
  // An assignment on submission doesn't show that its entry was applied, but the worker's report does.
  const assignsNewJobs = [...omitted.assignedJobIds, ...omitted.reportedJobIds].some((jobId) => work.isNew(jobId));
  const isInHistory = hasHistoryIn(durable.history, beforeSlot, log.lastSlot);

  // Applying an omitted entry spoils a state, so the two trials each use a state of their own.
  if (!acceptLoss)
    await checkUnacknowledged(inquiry, proofOfApplying({ beforeSlot, members, isInHistory, assignsNewJobs }), modules);
  else if (assignsNewJobs) await traceNewJobs(inquiry, work);

  const { state, skippedSlots } = await rebuild();
  const { view } = state;
  for (const jobId of omitted.assignedJobIds) if (!work.isNew(jobId)) work.add(jobId, view);
  if (acceptLoss) {
    modules.print(omittedText(omitted, view.access));
    for (const spec of omitted.assignedOnSubmission) work.addSubmitted(spec);
    // Members with another version may have gone on without this one. Only a majority's logs have all that they chose.
    const voters = (view.members ?? membersOf(identity)).members.filter(({ votes }) => votes);
    const mayLackEntries = members.length * 2 <= voters.length && otherVersion(view) !== undefined;
    if (!omitted.areReadable || skippedSlots.length > 0 || mayLackEntries) work.addUnknown();
  }
  const maxNewTokens = omitted.assignedJobIds.length + omitted.assignedOnSubmission.length;
  return {
    state,
    omission: work.toOmission(),
    usedThrough: Math.max(log.lastSlot, view.lastFencingToken.counter + maxNewTokens),
    isInHistory,
    listing: omittedText(omitted, view.access, { isWhole: true }),
  };
}

function checkSlot(beforeSlot: Slot, base: Slot, log: MergedLog): void {
  const refuse = (option: string, message: string) => new UsageError({ code: 'invalidValue', option }, message);
  if (beforeSlot <= base) {
    throw refuse(
      'before-slot',
      `slot ${beforeSlot} is from before this cluster was recovered or restored: start without --recover and --before-slot`,
    );
  }
  if (beforeSlot > log.lastSlot) {
    throw refuse(
      'before-slot',
      `this coordinator's log ends at slot ${log.lastSlot}, before slot ${beforeSlot}: check the number, recover a coordinator that has the entry, or add its directory with --survivor`,
    );
  }
}

/** Prints the omitted entries, and throws UsageError unless it finds that none of them was acknowledged. */
async function checkUnacknowledged(
  { log, omitted, rebuild }: Inquiry,
  proof: string | undefined,
  { print, logger }: BeforeSlotModules,
): Promise<void> {
  const { fromSlot: slot } = omitted;
  const { state, skippedSlots } = await rebuild();
  print(omittedText(omitted, state.view.access));
  const entry = log.entryAt(slot);
  const unreadableSlot = skippedSlots[0] ?? (entry === undefined ? slot : undefined);
  if (unreadableSlot !== undefined) {
    const message = `the entry in slot ${unreadableSlot} is missing or damaged here, and may have been acknowledged: add the directories of other coordinators with --survivor, or give --accept-loss`;
    throw new UsageError({ code: 'invalidCombination', option: 'accept-loss' }, message);
  }
  const sign = proof ?? otherVersion(state.view);
  if (sign !== undefined) throw mayBeAcknowledged(sign);
  logger.info({ slot }, 'trying the entry; if that exhausts the memory or never ends, skip this with --accept-loss');
  const failure = tryEntry(state, slot, log);
  if (failure === undefined) throw mayBeAcknowledged(`this program applies slot ${slot} without an error`);
  print(`None of this was acknowledged by a coordinator that runs this program, because ${failure.message}.\n`);
}

function mayBeAcknowledged(sign: string): UsageError {
  const message = `the entries that would be left out may have been acknowledged, because ${sign}: check the slot, or give --accept-loss to lose them`;
  return new UsageError({ code: 'invalidCombination', option: 'accept-loss' }, message);
}

/** Applies the omitted entries to a state of its own, to find out where the new jobs that they assign come from. */
async function traceNewJobs({ log, omitted, rebuild }: Inquiry, work: AssignedWork): Promise<void> {
  const { state } = await rebuild();
  const untraced = new Set(omitted.assignedJobIds.filter((jobId) => work.isNew(jobId)));
  for (let slot = omitted.fromSlot; slot <= omitted.throughSlot; slot += 1) {
    for (const { envelope } of loggedCommands(log.entryAt(slot) ?? NOOP)) {
      if (envelope === undefined) continue;
      for (const { jobId } of assignmentsOf(envelope.body)) {
        if (!untraced.delete(jobId)) continue;
        if (state.hasFailed && state.view.job(jobId) === undefined) work.addUnknown();
        else work.add(jobId, state.view);
      }
    }
    if (untraced.size === 0) return;
    if (!state.hasFailed) tryEntry(state, slot, log);
  }
}

/** Applies an omitted entry, and returns its failure if it throws. The history learns nothing of it. */
function tryEntry(state: ReplicatedState, slot: Slot, log: MergedLog): EntryFailure | undefined {
  try {
    state.apply(slot, log.entryAt(slot) ?? NOOP);
    return undefined;
  } catch (error) {
    if (error instanceof EntryFailure) return error;
    throw error;
  }
}
