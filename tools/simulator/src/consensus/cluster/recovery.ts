import { compareBallots, succeed, survivingEntries } from '@synod/consensus';
import type { NodeId, Slot, SlotEntry } from '@synod/consensus';
import type { Counts } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import { digestOf } from './checker.js';
import { successorOrigin } from './group.js';
import type { Group } from './group.js';
import type { GroupOrigin } from './group-origin.js';
import type { Remains, SimulatedHost } from './host.js';
import type { KeyValueMachine, SimulatedStateMachine } from './key-value.js';
import { truthAt } from './outcome.js';

/**
 * How many log slots the recovery check examines, counted from the highest slot that any surviving node knows to be
 * chosen. Later slots may have been chosen without the survivors knowing, but rarely more than this many.
 */
const OPEN_SLOTS = 64;

/**
 * What a restored or recovered consensus group needs for its new identity: a new cluster id, and the wall-clock time on
 * its first host.
 */
export interface Naming {
  readonly newId: string;
  readonly wallMs: number;
}

/** A backup: the state of a group at one moment. */
export interface Backup {
  readonly of: GroupOrigin;
  readonly slot: Slot;
  readonly atMs: number;
  readonly machine: SimulatedStateMachine;
  readonly truth: KeyValueMachine;
}

/**
 * True if a disaster recovery can start from this host's disk. The disk must hold the state that the consensus group
 * started from. Also, there must be no gap between the disk's checkpoint and the start of its log.
 */
export function hasState({ startsAfter }: Group, { log, goodCheckpointSlot }: SimulatedHost): boolean {
  return (
    log.trimmedThroughSlot <= goodCheckpointSlot && Math.max(log.chosenThroughSlot, goodCheckpointSlot) >= startsAfter
  );
}

export function hasLastChosen({ checker }: Group, { log, goodCheckpointSlot }: SimulatedHost): boolean {
  const slot = checker.chosenThroughSlot;
  const held = log.accepted.get(slot)?.entry;
  const chosen = checker.entryAt(slot);
  return (
    slot <= goodCheckpointSlot || chosen === undefined || (held !== undefined && digestOf(held) === digestOf(chosen))
  );
}

/**
 * True if two hosts that survived a disaster disagree about a log slot: one accepted the chosen value, and another
 * accepted a different value. Slots that a survivor already knows to be chosen are not compared.
 */
export function disagree({ checker }: Group, survivors: readonly SimulatedHost[]): boolean {
  const known = Math.max(
    ...survivors.map(({ log, goodCheckpointSlot }) => Math.max(log.chosenThroughSlot, goodCheckpointSlot)),
  );
  for (let slot = known + 1; slot <= known + OPEN_SLOTS; slot += 1) {
    const chosen = checker.entryAt(slot);
    if (chosen === undefined) return false;
    const held = survivors.flatMap(({ log }) => log.accepted.get(slot) ?? []);
    const isChosen = held.map(({ entry }) => digestOf(entry) === digestOf(chosen));
    if (isChosen.includes(true) && isChosen.includes(false)) return true;
  }
  return false;
}

/**
 * Creates a one-member consensus group from the log entries that the surviving hosts have accepted, as `synod cluster
 * recover` does. A chosen entry is always preserved if a survivor accepted it in the Paxos ballot that chose the entry,
 * or in a later ballot. So nothing is lost if every possible quorum contains a survivor with intact data.
 */
export function recovered(
  group: Group,
  survivors: readonly SimulatedHost[],
  { newId, wallMs }: Naming,
  events: Counts,
): GroupOrigin {
  const found = survivors.map((host) => ({ host, ...host.survey() }));
  const able = found.filter(({ host }) => hasState(group, host));
  const furthest = able.sort((left, right) => appliedOf(right) - appliedOf(left))[0];
  expectThat(furthest !== undefined, 'recovery', 'a survivor has a state');
  const { host, machine } = furthest;
  const appliedSlot = appliedOf(furthest);
  const logs = found.map(({ durable }) => durable.accepted);
  const entries = survivingEntries(appliedSlot, logs);
  const outcome = expectAllKnown(group, survivors, appliedSlot, entries);
  events.add(outcome === 'whole' ? 'recoveredWhole' : 'recoveredInPart');
  const truth = truthAt(group, appliedSlot);
  for (const { slot, entry } of entries) for (const copy of [machine, truth]) copy.apply(slot, entry);
  const slot = entries.at(-1)?.slot ?? appliedSlot;
  const succession = succeed({ ...group.origin, slot, atMs: wallMs }, newId, wallMs);
  return successorOrigin(group.origin, succession, host.nodeId, { machine, truth });
}

/** Creates a one-member group from a backup, as `synod cluster restore` does. */
export function restored(backup: Backup, nodeId: NodeId, { newId, wallMs }: Naming): GroupOrigin {
  const { of, slot, atMs } = backup;
  return successorOrigin(of, succeed({ ...of, slot, atMs }, newId, wallMs), nodeId, backup);
}

function appliedOf({ durable }: Remains): Slot {
  return durable.chosenThroughSlot;
}

/**
 * Checks that a disaster recovery lost no log entry needlessly. A chosen entry after `appliedSlot` must be preserved if
 * a surviving host accepted that entry in the Paxos ballot that chose it, or in a later ballot.
 */
function expectAllKnown(
  { checker, durability }: Group,
  survivors: readonly SimulatedHost[],
  appliedSlot: Slot,
  entries: readonly SlotEntry[],
): 'whole' | 'lacking' {
  const { chosenThroughSlot } = checker;
  let lacking = 0;
  for (let slot = appliedSlot + 1; slot <= chosenThroughSlot; slot += 1) {
    const chosen = checker.chosenAt(slot);
    if (chosen === undefined) break;
    const kept = entries[slot - appliedSlot - 1]?.entry;
    if (kept !== undefined && digestOf(kept) === digestOf(chosen.entry)) continue;
    const knows = survivors.find(({ log }) => {
      const held = log.damaged.has(slot) ? undefined : log.accepted.get(slot);
      return held !== undefined && compareBallots(held.ballot, chosen.ballot) >= 0;
    });
    expectThat(knows === undefined, 'recovery keeps what is known', `slot ${slot}, which ${knows?.nodeId} has`);
    lacking += 1;
  }
  const areEnough = durability.meetEachQuorum(survivors, appliedSlot + 1, chosenThroughSlot);
  expectThat(!areEnough || lacking === 0, 'nothing acknowledged is lost', `a recovery lacks ${lacking} slots`);
  return lacking === 0 ? 'whole' : 'lacking';
}
