import { types } from 'node:util';
import { encodeCommands, MAX_JOINED_COMMANDS } from '@synod/contracts';
import { JOINED_COMMANDS_LEVEL, specCharge } from '@synod/jobs';
import type { Command, CommandEnvelope } from '@synod/jobs';

/**
 * The largest submission that is joined with others. JSON takes at most six bytes for a character, so
 * `MAX_JOINED_COMMANDS` of them always fit in a log entry.
 */
export const MAX_JOINABLE_BYTES = 4 * 1024;

/** A command that is either encoded already, or is encoded with its neighbours each time that it is sent. */
interface Outgoing {
  readonly command: Uint8Array | CommandEnvelope;
}

/** One item of a log entry, and the commands that it holds. */
export interface LogItem<Held extends Outgoing> {
  readonly bytes: Uint8Array;
  readonly commands: readonly Held[];
}

/**
 * Returns the estimated size of a command that may be joined with others (ADR 0074), which is the submission of one
 * small job. Returns undefined for any other command.
 */
export function joinableBytes(command: Command, featureLevel: number): number | undefined {
  if (featureLevel < JOINED_COMMANDS_LEVEL || command.type !== 'submitJobs') return undefined;
  const { specs, source } = command;
  const [spec] = specs;
  if (spec === undefined || specs.length > 1) return undefined;
  const bytes = specCharge(spec) + (source === undefined ? 0 : source.submitter.length + source.file.length);
  return bytes <= MAX_JOINABLE_BYTES ? bytes : undefined;
}

/** Turns commands into log items, in the same order. Neighbours that are not encoded yet share an item. */
export function joinCommands<Held extends Outgoing>(outgoing: readonly Held[]): LogItem<Held>[] {
  const items: LogItem<Held>[] = [];
  let envelopes: CommandEnvelope[] = [];
  for (const [index, held] of outgoing.entries()) {
    if (types.isUint8Array(held.command)) {
      items.push({ bytes: held.command, commands: [held] });
      continue;
    }
    envelopes.push(held.command);
    const next = outgoing[index + 1];
    const joinsNext = next !== undefined && !types.isUint8Array(next.command);
    if (joinsNext && envelopes.length < MAX_JOINED_COMMANDS) continue;
    items.push({ bytes: encodeCommands(envelopes), commands: outgoing.slice(index + 1 - envelopes.length, index + 1) });
    envelopes = [];
  }
  return items;
}
