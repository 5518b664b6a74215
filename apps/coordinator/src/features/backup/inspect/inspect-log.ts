import { UsageError } from '@synod/config';
import type { AcceptedEntry, Entry, Slot } from '@synod/consensus';
import { StorageError } from '@synod/storage';
import type { LogStore } from '@synod/storage';
import { callerOf } from '../../../kernel/state/entry-failure.js';
import { isMember } from '../../../kernel/storage/data-directory.js';
import { openLogCopy, whyUnreadable } from '../log-copy.js';
import { loggedCommands, targetOf } from '../logged-commands.js';
import type { LoggedCommand } from '../logged-commands.js';
import { abridge, commandWithoutSecrets } from './shown-command.js';

/** What `synod cluster inspect --output json` prints. The command line has its own copy of these types. */
export interface InspectedLog {
  readonly clusterId: string;
  readonly coordinatorId: string;
  /** The first slot that has not been trimmed. It is above `lastSlot` if the log is empty. */
  readonly firstSlot: Slot;
  readonly lastSlot: Slot;
  /** The coordinator knew that the entries up to this slot were chosen. Later ones may have been chosen too. */
  readonly chosenThroughSlot: Slot;
  readonly entries: readonly InspectedEntry[];
}

interface InspectedEntry {
  readonly slot: Slot;
  readonly kind: Entry['kind'] | 'missing' | 'damaged';
  readonly commandCount: number;
  /** The entry's commands. The overview of the latest entries has only the first few. */
  readonly commands: readonly InspectedCommand[];
  /** For a change of the members, the ids of the new members. */
  readonly members?: readonly string[];
}

interface InspectedCommand {
  /** The kind of command, or `undecodable`. */
  readonly type: string;
  readonly sizeBytes: number;
  /** What the command acts on, or why it can't be decoded. */
  readonly target: string;
  readonly caller?: string;
  readonly timeMs?: number;
  /** The command's fields, masked and abridged. Only present when one slot is inspected. */
  readonly body?: unknown;
}

const LATEST_ENTRIES = 20;
const COMMANDS_IN_OVERVIEW = 5;
/** The characters that the commands of one entry share, and the most that one command gets. */
const ENTRY_BUDGET = 256 * 1024;
const COMMAND_BUDGET = 16 * 1024;

/**
 * Describes one entry of a stopped member's log, or the latest entries if `slot` is undefined. The data directory is only
 * read: the log is copied into the empty directory `scratch`. Throws UsageError if there is no such log or slot.
 */
export async function inspectLog(directory: string, slot: Slot | undefined, scratch: string): Promise<InspectedLog> {
  const refuse = (reason: string) =>
    new UsageError({ code: 'invalidValue', option: 'data' }, `--data ${directory} ${reason}`);
  if (!isMember(directory)) throw refuse("is not a coordinator's data directory, or this user may not read it");
  const log = await openLogCopy(directory, scratch).catch((error: unknown) => {
    const advice =
      error instanceof StorageError
        ? "inspect another coordinator's log"
        : `the log is copied to ${scratch} first, and TMPDIR chooses another place`;
    throw refuse(whyUnreadable(error, advice));
  });
  try {
    const { trimmedThroughSlot, lastSlot, logChosenThroughSlot = 0 } = log.recover(slotBeforeFirst(log));
    const firstSlot = trimmedThroughSlot + 1;
    if (slot !== undefined && (slot < firstSlot || slot > lastSlot)) {
      const extent = firstSlot > lastSlot ? 'is empty' : `has slots ${firstSlot} to ${lastSlot}`;
      const message = `the log in ${directory} ${extent}: check the number, or look for slot ${slot} on another coordinator`;
      throw new UsageError({ code: 'invalidValue', option: 'slot' }, message);
    }
    const entries: InspectedEntry[] = [];
    const fromSlot = slot ?? Math.max(firstSlot, lastSlot - LATEST_ENTRIES + 1);
    for (let next = fromSlot; next <= (slot ?? lastSlot); next += 1) {
      entries.push(inspectEntry(log, next, slot !== undefined));
    }
    const { clusterId, nodeId: coordinatorId } = log.identity;
    return { clusterId, coordinatorId, firstSlot, lastSlot, chosenThroughSlot: logChosenThroughSlot, entries };
  } finally {
    await log.close();
  }
}

/** Returns a slot from which `recover` can follow the log without a checkpoint, so that it loads no chosen entries. */
function slotBeforeFirst(log: LogStore): Slot {
  const first = readFrom(log, 1, Number.MAX_SAFE_INTEGER);
  return first === undefined ? 0 : first.slot - 1;
}

/** Returns the first entry in a range of slots. If that entry is damaged, returns only its slot. */
function readFrom(log: LogStore, fromSlot: Slot, throughSlot: Slot): AcceptedEntry | { slot: Slot } | undefined {
  try {
    return log.read(fromSlot, throughSlot, 0)[0];
  } catch (error) {
    if (error instanceof StorageError && error.facts.code === 'slotUnknown') return { slot: error.facts.slot };
    throw error;
  }
}

function inspectEntry(log: LogStore, slot: Slot, inFull: boolean): InspectedEntry {
  const found = readFrom(log, slot, slot);
  if (found === undefined || !('entry' in found)) {
    return { slot, kind: found === undefined ? 'missing' : 'damaged', commandCount: 0, commands: [] };
  }
  const { entry } = found;
  const all = loggedCommands(entry);
  const budget = Math.min(COMMAND_BUDGET, ENTRY_BUDGET / all.length);
  const commands = inFull
    ? all.map((command) => inspectCommand(command, budget))
    : all.slice(0, COMMANDS_IN_OVERVIEW).map((command) => inspectCommand(command, undefined));
  const members = entry.kind === 'members' && { members: entry.set.members.map(({ nodeId }) => nodeId) };
  return { slot, kind: entry.kind, commandCount: all.length, commands, ...members };
}

/** The command's body is included if it is given a budget, in characters. */
function inspectCommand(command: LoggedCommand, budget: number | undefined): InspectedCommand {
  const { sizeBytes } = command;
  if (command.envelope === undefined) return { type: 'undecodable', sizeBytes, target: command.problem };
  const { envelope } = command;
  const { body, stampMs: timeMs } = envelope;
  const summary = { type: body.type, sizeBytes, target: targetOf(body), caller: callerOf(envelope), timeMs };
  return budget === undefined ? summary : { ...summary, body: abridge(commandWithoutSecrets(body), budget) };
}
