import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '@synod/base';
import { UsageError } from '@synod/config';
import { survivingEntries } from '@synod/consensus';
import type { Slot } from '@synod/consensus';
import { openCheckpointStore } from '@synod/storage';
import type { LogStore, RecoveredLog } from '@synod/storage';
import { replay } from '../../kernel/replica/replay.js';
import type { ReplicatedState } from '../../kernel/state/replicated-state.js';
import { isMember, ownerOf } from '../../kernel/storage/data-directory.js';
import { openLogCopy, whyUnreadable } from './log-copy.js';

/** The log of one surviving member of a cluster that has permanently lost a majority of its members. */
export interface Survivor {
  /** The data directory as given on the command line. */
  readonly directory: string;
  readonly log: Pick<LogStore, 'identity' | 'read'>;
  readonly found: RecoveredLog;
}

/**
 * Opens the logs of the surviving members, calls `use` with them, and closes them. Opening a log modifies it, so
 * temporary copies are opened instead of the originals. The copies go into a folder inside the directory `own`. That
 * folder gets a unique name, so that it can't collide with anything that the operator has put there.
 */
export async function withSurvivors<T>(
  directories: readonly string[],
  own: string,
  use: (survivors: readonly Survivor[]) => Promise<T>,
): Promise<T> {
  if (directories.length === 0) return use([]);
  const logs: LogStore[] = [];
  const scratch = await mkdtemp(join(own, 'survivors-being-read-'));
  try {
    const survivors: Survivor[] = [];
    for (const directory of directories) {
      const { log, checkpointSlot } = await openCopy(directory, join(scratch, `${logs.length + 1}`));
      logs.push(log);
      survivors.push({ directory, log, found: log.recover(checkpointSlot) });
    }
    return await use(survivors);
  } finally {
    await Promise.all(logs.map((log) => log.close()));
    await rm(scratch, { recursive: true, force: true });
  }
}

async function openCopy(
  directory: string,
  copy: string,
): Promise<{ readonly log: LogStore; readonly checkpointSlot: Slot }> {
  if (!isMember(directory)) throw refuse(directory, 'belongs to no member of a group');
  try {
    const log = await openLogCopy(directory, copy, { withCheckpoint: true });
    const checkpoint = await openCheckpointStore({ directory: copy, owner: ownerOf(log.identity) });
    const checkpointSlot = checkpoint.state?.slot ?? 0;
    await checkpoint.close();
    return { log, checkpointSlot };
  } catch (error) {
    throw refuse(directory, whyUnreadable(error, 'without it, what only this member had is lost'), error);
  }
}

function refuse(directory: string, reason: string, cause?: unknown): UsageError {
  return new UsageError({ code: 'invalidValue', option: 'survivor' }, `--survivor ${directory} ${reason}`, { cause });
}

/** Throws UsageError unless the logs belong to distinct members of one cluster. */
export function checkSurvivors(own: Survivor, others: readonly Survivor[]): void {
  const nodeIds = new Set([own.log.identity.nodeId]);
  for (const { directory, log } of others) {
    const { clusterId, nodeId } = log.identity;
    const { clusterId: ownId } = own.log.identity;
    if (clusterId !== ownId) throw refuse(directory, `belongs to cluster ${clusterId}, but --data belongs to ${ownId}`);
    if (nodeIds.has(nodeId))
      throw refuse(directory, `belongs to member ${nodeId}, which was already given: name each member once`);
    nodeIds.add(nodeId);
  }
}

/**
 * Sorts the logs of the other surviving members, so that they can be replayed after the log of `own` without a gap.
 *
 * Throws UsageError in these cases:
 * - The logs don't belong to distinct members of one cluster.
 * - Every order leaves a gap.
 * - A log entry is unreadable and `acceptLoss` is not set. Skipping that entry could lose an acknowledged write.
 */
export function orderSurvivors(
  own: Survivor,
  others: readonly Survivor[],
  { acceptLoss, logger }: { readonly acceptLoss: boolean; readonly logger: Logger },
): readonly Survivor[] {
  checkSurvivors(own, others);
  const ordered = others.toSorted((a, b) => intactAfterSlot(a) - intactAfterSlot(b));
  let throughSlot = own.found.chosenThroughSlot;
  for (const other of ordered) {
    if (intactAfterSlot(other) > throughSlot) throw tooFarAhead(other, own);
    throughSlot = Math.max(throughSlot, other.found.chosenThroughSlot);
  }
  for (const { directory, found } of [own, ...others]) {
    const slots = found.unknownSlots.filter((slot) => slot > throughSlot);
    if (slots.length === 0) continue;
    const message = `${slots.length} of the log entries that ${directory} has accepted can't be read any more, and may have been acknowledged`;
    if (!acceptLoss) {
      const advice = 'add other surviving members with --survivor, look for a better copy, or give --accept-loss';
      throw new UsageError({ code: 'invalidCombination', option: 'accept-loss' }, `${message}: ${advice}`);
    }
    logger.warn({ directory, slots: slots.slice(0, 100) }, `${message}: the recovery goes on without them`);
  }
  return ordered;
}

function tooFarAhead({ directory, log, found }: Survivor, own: Survivor): UsageError {
  const { nodeId } = log.identity;
  const hasState = found.chosenThroughSlot >= found.trimmedThroughSlot;
  const advice = hasState
    ? `recover ${nodeId} instead, with --id ${nodeId} --data ${directory} --survivor ${own.directory}`
    : 'and has lost its state: leave it out, or restore a backup';
  return refuse(directory, `is too far ahead of --data${hasState ? ':' : ','} ${advice}`);
}

/** Returns the highest slot that is trimmed or damaged in a surviving member's log. All entries above it are intact. */
function intactAfterSlot({ found }: Survivor): Slot {
  return Math.max(found.trimmedThroughSlot, found.damagedSlots.at(-1) ?? 0);
}

/**
 * Used when recovering a cluster that lost its majority. Applies to `state` every log entry that any surviving member
 * had accepted. `own` is the surviving member whose state is being rebuilt. `others` are the remaining survivors,
 * sorted by {@link orderSurvivors}.
 */
export async function applyAll(
  state: Pick<ReplicatedState, 'appliedSlot' | 'apply'>,
  own: Survivor,
  others: readonly Survivor[],
  written: () => Promise<void>,
): Promise<void> {
  for (const { log, found } of others) {
    await replay(log, state.appliedSlot, found.chosenThroughSlot, (slot, entry) => state.apply(slot, entry), written);
  }
  const logs = [own, ...others].map(({ found }) => found.accepted);
  for (const { slot, entry } of survivingEntries(state.appliedSlot, logs)) state.apply(slot, entry);
  await written();
}
