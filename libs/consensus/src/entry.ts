import { equalMembers } from './membership.js';
import type { Entry } from './types.js';

/**
 * A log entry that does nothing. A new leader uses it to fill holes in the log, and to get a first slot chosen under
 * its own ballot.
 */
export const NOOP: Entry = Object.freeze({ kind: 'noop' });

/**
 * The estimated size of a log entry apart from its commands. It is used for flow control, and need not match the
 * encoding.
 */
export const ENTRY_OVERHEAD_BYTES = 32;
/** The estimated size of a command apart from its payload. */
export const COMMAND_OVERHEAD_BYTES = 8;
const MEMBER_BYTES = 128;

const NO_COMMANDS: readonly Uint8Array[] = Object.freeze([]);

/** Returns the entry's commands, or an empty list for other kinds of entry. */
export function commandsOf(entry: Entry): readonly Uint8Array[] {
  return entry.kind === 'commands' ? entry.commands : NO_COMMANDS;
}

/** Estimates an entry's size, for flow control and for cache limits. */
export function entrySizeBytes(entry: Entry): number {
  if (entry.kind === 'members') return ENTRY_OVERHEAD_BYTES + entry.set.members.length * MEMBER_BYTES;
  let bytes = ENTRY_OVERHEAD_BYTES;
  for (const command of commandsOf(entry)) bytes += command.length + COMMAND_OVERHEAD_BYTES;
  return bytes;
}

export function equalEntries(left: Entry, right: Entry): boolean {
  if (left === right) return true;
  if (left.kind === 'members' && right.kind === 'members') return equalMembers(left.set, right.set);
  if (left.kind !== 'commands' || right.kind !== 'commands') return left.kind === right.kind;
  if (left.commands.length !== right.commands.length) return false;
  return left.commands.every((command, index) => equalBytes(command, right.commands[index]));
}

function equalBytes(left: Uint8Array, right: Uint8Array | undefined): boolean {
  if (right === undefined || left.length !== right.length) return false;
  for (let index = 0; index < left.length; index += 1) if (left[index] !== right[index]) return false;
  return true;
}
