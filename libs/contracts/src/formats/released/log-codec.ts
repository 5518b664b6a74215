import { COMMAND_VERSION, isCommandType } from '@synod/jobs';
import type { CommandEnvelope } from '@synod/jobs';
import { damagedCommand, unknownCommand } from '../log-damage.js';

/**
 * The version number of the first release's log format, which stores each command as a JSON object with named fields.
 */
export const RELEASED_FORMAT_VERSION = 1;

/**
 * Decodes a command in the first release's log format. Only the command's type is validated. The other fields are
 * trusted, because Synod wrote them and the log's checksums have been verified.
 */
export function decodeReleasedCommand(envelope: unknown, stampMs: number): CommandEnvelope {
  const { version, origin, body } = (envelope ?? {}) as Partial<CommandEnvelope>;
  if (typeof origin?.nodeId !== 'string' || typeof body?.type !== 'string') throw damagedCommand('envelope');
  if (!isCommandType(body.type) || version !== COMMAND_VERSION) throw unknownCommand(body.type, version ?? 0);
  return { ...(envelope as CommandEnvelope), stampMs };
}
