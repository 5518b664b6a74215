import { COMMAND_VERSION, isCommandType } from '@synod/jobs';
import type { CommandEnvelope } from '@synod/jobs';
import { damagedCommand, unknownCommand } from '../log-damage.js';

/** The first release's log format, in which an envelope is a JSON object with named fields. */
export const RELEASED_FORMAT_VERSION = 1;

/**
 * Only the body's type is validated. The rest is trusted, because a release wrote it and the log's checksums passed.
 */
export function decodeReleasedCommand(envelope: unknown, stampMs: number): CommandEnvelope {
  const { version, origin, body } = (envelope ?? {}) as Partial<CommandEnvelope>;
  if (typeof origin?.nodeId !== 'string' || typeof body?.type !== 'string') throw damagedCommand('envelope');
  if (!isCommandType(body.type) || version !== COMMAND_VERSION) throw unknownCommand(body.type, version ?? 0);
  return { ...(envelope as CommandEnvelope), stampMs };
}
