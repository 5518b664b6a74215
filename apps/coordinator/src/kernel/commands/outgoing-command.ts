import { types } from 'node:util';
import { encodeCommand } from '@synod/contracts';
import type { CommandEnvelope } from '@synod/jobs';

/**
 * A command on its way to the log. It is encoded, unless it submits one small job. The leader may add a worker to such a
 * submission (ADR 0069), and would otherwise have to decode it and encode it again.
 */
export type OutgoingCommand = Uint8Array | CommandEnvelope;

export function isEncoded(command: OutgoingCommand): command is Uint8Array {
  return types.isUint8Array(command);
}

export function encoded(command: OutgoingCommand): Uint8Array {
  return isEncoded(command) ? command : encodeCommand(command);
}
