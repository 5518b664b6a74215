import { encodeCommands, MAX_JOINED_COMMANDS } from '@synod/contracts';
import { specCharge } from '@synod/jobs';
import type { Command, CommandEnvelope } from '@synod/jobs';
import { isEncoded } from './outgoing-command.js';
import type { OutgoingCommand } from './outgoing-command.js';

/**
 * The largest submission that is joined with others. JSON takes at most six bytes for a character, so
 * `MAX_JOINED_COMMANDS` of them always fit in a log entry.
 */
export const MAX_JOINABLE_BYTES = 4 * 1024;

/** A command that is either encoded already, or is encoded with its neighbours each time that it is sent. */
interface Outgoing {
  readonly command: OutgoingCommand;
  readonly sizeBytes: number;
}

/** One item of a log entry, and the commands that it holds. */
export interface LogItem<Held extends Outgoing> {
  readonly content: OutgoingCommand;
  /** The size of the content, or an estimate of it if the content is not encoded. */
  readonly sizeBytes: number;
  readonly commands: readonly Held[];
}

/**
 * Returns the estimated size of a command that may be joined with others (ADR 0074), which is the submission of one
 * small job. Returns undefined for any other command.
 */
export function joinableBytes(command: Command): number | undefined {
  if (command.type !== 'submitJobs') return undefined;
  const { specs, source } = command;
  const [spec] = specs;
  if (spec === undefined || specs.length > 1) return undefined;
  const bytes = specCharge(spec) + (source === undefined ? 0 : source.submitter.length + source.file.length);
  return bytes <= MAX_JOINABLE_BYTES ? bytes : undefined;
}

/**
 * Turns commands into log items, in the same order. Neighbours that are not encoded yet share an item. If only one
 * command is not encoded yet, it stays that way, because the leader may still amend it.
 */
export function joinCommands<Held extends Outgoing>(outgoing: readonly Held[]): LogItem<Held>[] {
  const hasSeveral = outgoing.filter(({ command }) => !isEncoded(command)).length > 1;
  const items: LogItem<Held>[] = [];
  let envelopes: CommandEnvelope[] = [];
  for (const [index, held] of outgoing.entries()) {
    const { command } = held;
    if (!hasSeveral || isEncoded(command)) {
      items.push({ content: command, sizeBytes: held.sizeBytes, commands: [held] });
      continue;
    }
    envelopes.push(command);
    const next = outgoing[index + 1];
    const joinsNext = next !== undefined && !isEncoded(next.command);
    if (joinsNext && envelopes.length < MAX_JOINED_COMMANDS) continue;
    const content = encodeCommands(envelopes);
    const commands = outgoing.slice(index + 1 - envelopes.length, index + 1);
    items.push({ content, sizeBytes: content.length, commands });
    envelopes = [];
  }
  return items;
}
