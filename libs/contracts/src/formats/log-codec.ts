import { assert } from '@synod/base';
import { COMMAND_VERSION, isCommandType, readAll, readOne, unstampedEnvelope, writeOne } from '@synod/jobs';
import type { Command, CommandEnvelope } from '@synod/jobs';
import { ContractError } from '../errors/errors.js';
import { leastBytes } from './least-bytes.js';
import { LOG_ENTRY_MAX_BYTES } from '../limits.js';
import { damagedCommand, parseJsonFrom, unknownCommand } from './log-damage.js';
import { decodeReleasedCommand, RELEASED_FORMAT_VERSION } from './released/log-codec.js';

// A command in the log has three parts: one byte of format version, a timestamp of 16 decimal digits, and JSON for
// everything else. The JSON holds arrays of field values without field names (see `record-declarations/` in
// `@synod/jobs`). JSON is used because Node parses it quickly and people can read it. The timestamp is kept outside the
// JSON so that the leader can set it without decoding the command.
//
// Several commands of one type can be joined (ADR 0074). They share the format version and the timestamp, and the JSON
// holds their number and their columns. A value that is the same in all of them is written and read only once.

const FORMAT_VERSION = 2;
const JOINED_FORMAT_VERSION = 3;
/** The most commands that are joined. */
export const MAX_JOINED_COMMANDS = 64;
/**
 * The format version as a one-byte string. It is a string so that it can be concatenated with the rest of the command,
 * and the whole encoded by a single `Buffer.from` call.
 */
const FORMAT_PREFIX = String.fromCharCode(FORMAT_VERSION);
const JOINED_FORMAT_PREFIX = String.fromCharCode(JOINED_FORMAT_VERSION);
/** The width of a command's timestamp, in decimal digits. Sixteen digits can hold any safe integer. */
const STAMP_DIGITS = 16;
const HEAD_BYTES = 1 + STAMP_DIGITS;
const ZERO_CODE = '0'.charCodeAt(0);
/** The start of a submission's body in the JSON. It can't occur within a string, where quotes are escaped. */
const SUBMISSION_TAG = Buffer.from('["submitJobs",');
const REPORTS_TAG = Buffer.from('["reportAttempts",');

/** Throws `commandTooLarge` if the encoded command doesn't fit in a log entry. */
export function encodeCommand(envelope: CommandEnvelope): Uint8Array {
  const columns = writeOne(unstampedEnvelope, envelope);
  checkFits(envelope.body, leastBytes(columns));
  const bytes = Buffer.from(FORMAT_PREFIX + stampText(envelope.stampMs) + JSON.stringify(columns), 'utf8');
  checkFits(envelope.body, bytes.length);
  return bytes;
}

/**
 * Encodes commands of one type as one item of a log entry. They all get the timestamp of the first. The caller makes
 * sure that they fit in an entry.
 */
export function encodeCommands(envelopes: readonly CommandEnvelope[]): Uint8Array {
  const [first] = envelopes;
  assert(first !== undefined && envelopes.length <= MAX_JOINED_COMMANDS, 'joined commands can be read back');
  if (envelopes.length === 1) return encodeCommand(first);
  const haveOneType = envelopes.every(({ body }) => body.type === first.body.type);
  assert(haveOneType, 'joined commands have one type');
  const json = JSON.stringify([envelopes.length, unstampedEnvelope.write(envelopes)]);
  return Buffer.from(JOINED_FORMAT_PREFIX + stampText(first.stampMs) + json, 'utf8');
}

/** Whether an item of a log entry holds more than one command. */
export function isJoined(bytes: Uint8Array): boolean {
  return bytes[0] === JOINED_FORMAT_VERSION;
}

function checkFits(command: Command, sizeBytes: number): void {
  if (sizeBytes <= LOG_ENTRY_MAX_BYTES) return;
  const size = `at least ${sizeBytes} bytes in the log, where an entry holds ${LOG_ENTRY_MAX_BYTES}`;
  throw new ContractError(
    { code: 'commandTooLarge', sizeBytes, limitBytes: LOG_ENTRY_MAX_BYTES },
    command.type === 'retryJob' && command.ended !== undefined
      ? `Job ${command.jobId} has moved to the history, and bringing it back with its results takes ${size}: submit it again as a new job.`
      : `The request (${command.type}) takes ${size}: send less at a time.`,
  );
}

/**
 * Returns a copy of an encoded command with a new timestamp. The original is not modified, as it may already be in a
 * log.
 */
export function stampCommand(command: Uint8Array, stampMs: number): Uint8Array {
  const stamped = Buffer.from(command);
  stamped.write(stampText(stampMs), 1, 'latin1');
  return stamped;
}

/**
 * Tells without decoding whether an encoded command may be a submission. It is true for every submission that this
 * release encodes, and rarely for another command.
 */
export function mayBeSubmission(command: Uint8Array): boolean {
  return Buffer.from(command.buffer, command.byteOffset, command.length).includes(SUBMISSION_TAG);
}

/** Like {@link mayBeSubmission}, for a worker's reports. */
export function mayBeReports(command: Uint8Array): boolean {
  return Buffer.from(command.buffer, command.byteOffset, command.length).includes(REPORTS_TAG);
}

function stampText(stampMs: number): string {
  assert(Number.isSafeInteger(stampMs) && stampMs >= 0, 'stamps are safe integers from 0', () => String(stampMs));
  return String(stampMs).padStart(STAMP_DIGITS, '0');
}

/** Decodes an item of a log entry, which holds one command or several joined ones. Throws like `decodeCommand`. */
export function decodeCommands(bytes: Uint8Array): readonly CommandEnvelope[] {
  if (!isJoined(bytes)) return [decodeCommand(bytes)];
  const json = parseJsonFrom(bytes, HEAD_BYTES, damagedCommand);
  const stampMs = readStamp(bytes);
  const [count, columns] = Array.isArray(json) ? (json as readonly unknown[]) : [];
  if (!isJoinedCount(count) || !Array.isArray(columns)) throw damagedCommand('joined commands');
  stopIfUnknown(columns);
  try {
    return readAll(unstampedEnvelope, columns, count).map((envelope) => Object.assign(envelope, { stampMs }));
  } catch (cause) {
    throw damagedCommand('envelope', cause);
  }
}

function isJoinedCount(count: unknown): count is number {
  return typeof count === 'number' && Number.isInteger(count) && count >= 2 && count <= MAX_JOINED_COMMANDS;
}

/**
 * Decodes a command that is not joined with others. Throws `damagedCommand` if the bytes are corrupt. Throws `unknownCommand` if a newer
 * release wrote the command, in which case the replica must stop without applying it.
 */
export function decodeCommand(bytes: Uint8Array): CommandEnvelope {
  const formatVersion = bytes[0];
  if (formatVersion === undefined || formatVersion === 0) throw damagedCommand('no format version');
  if (formatVersion === RELEASED_FORMAT_VERSION) {
    return decodeReleasedCommand(parseJsonFrom(bytes, HEAD_BYTES, damagedCommand), readStamp(bytes));
  }
  if (formatVersion !== FORMAT_VERSION) throw unknownCommand('log format', formatVersion);
  const columns = parseJsonFrom(bytes, HEAD_BYTES, damagedCommand);
  const stampMs = readStamp(bytes);
  stopIfUnknown(columns);
  try {
    return Object.assign(readOne(unstampedEnvelope, columns), { stampMs });
  } catch (cause) {
    throw damagedCommand('envelope', cause);
  }
}

/**
 * Throws if this release doesn't know the command's version or type. `columns` is the command's parsed JSON, an array
 * of field values. Every release stores the version and the type at the same array positions, so the check also works
 * on commands from newer releases.
 */
function stopIfUnknown(columns: unknown): void {
  const [, [version] = [], , , , [type] = []] = columns as readonly [unknown, [unknown]?, ...(readonly [unknown?][])];
  if (typeof type !== 'string' || !Number.isSafeInteger(version)) throw damagedCommand('version or type');
  if (!isCommandType(type) || (version as number) > COMMAND_VERSION) throw unknownCommand(type, version as number);
}

function readStamp(bytes: Uint8Array): number {
  let stampMs = 0;
  for (let at = 1; at < HEAD_BYTES; at += 1) {
    const digit = (bytes[at] ?? 0) - ZERO_CODE;
    if (digit < 0 || digit > 9) throw damagedCommand('stampMs');
    stampMs = stampMs * 10 + digit;
  }
  if (!Number.isSafeInteger(stampMs)) throw damagedCommand('stampMs');
  return stampMs;
}
