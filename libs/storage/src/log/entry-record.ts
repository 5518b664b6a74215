import { assert } from '@synod/base';
import { commandsOf } from '@synod/consensus';
import type { AcceptedEntry, Ballot, Entry, MemberSet, Slot } from '@synod/consensus';
import { checksum, readUint64, seal, unseal, writeUint64 } from '../bytes.js';

const VERSION = 1;
const KIND_NOOP = 0;
const KIND_COMMANDS = 1;
const KIND_MEMBERS = 2;
const KINDS = { noop: KIND_NOOP, commands: KIND_COMMANDS, members: KIND_MEMBERS } as const;
/** The size of a log record's header: 4 bytes of checksum, 1 of version, 1 of entry kind and 8 of slot number. */
const HEAD_BYTES = 14;

/** The encoded size of a ballot: 8 bytes of round, 8 of priority, 2 of length, then the node id. */
export function ballotBytes(ballot: Ballot): number {
  return 18 + Buffer.byteLength(ballot.nodeId);
}

export function writeBallot(target: Buffer, ballot: Ballot, start: number): number {
  let offset = writeUint64(target, ballot.round, start);
  offset = writeUint64(target, ballot.priority, offset);
  const length = Buffer.byteLength(ballot.nodeId);
  assert(length <= 0xffff, 'a node id has at most 65535 bytes');
  offset = target.writeUInt16BE(length, offset);
  return offset + target.write(ballot.nodeId, offset);
}

export function readBallot(source: Buffer, start: number): { ballot: Ballot; end: number } | undefined {
  if (source.length < start + 18) return undefined;
  const round = readUint64(source, start);
  const priority = readUint64(source, start + 8);
  const end = start + 18 + source.readUInt16BE(start + 16);
  if (round === undefined || priority === undefined || source.length < end) return undefined;
  return { ballot: { round, priority, nodeId: source.toString('utf8', start + 18, end) }, end };
}

/**
 * An encoded log record and its checksum. The store keeps a second copy of the checksum apart from the record.
 * Comparing the two detects a record that is intact but isn't the one last written.
 */
export interface EncodedEntry {
  readonly slot: Slot;
  readonly bytes: Buffer;
  readonly checksum: number;
}

/** Encodes an accepted entry as described in FORMAT.md. The result shares no memory with `accepted`. */
export function encodeEntry(accepted: AcceptedEntry): EncodedEntry {
  const { entry } = accepted;
  const commands = entry.kind === 'members' ? [Buffer.from(JSON.stringify(entry.set))] : commandsOf(entry);
  let size = HEAD_BYTES + ballotBytes(accepted.ballot) + 4;
  for (const command of commands) size += 4 + command.length;
  const bytes = Buffer.allocUnsafe(size);
  let offset = bytes.writeUInt8(VERSION, 4);
  offset = bytes.writeUInt8(KINDS[entry.kind], offset);
  offset = writeUint64(bytes, accepted.slot, offset);
  offset = writeBallot(bytes, accepted.ballot, offset);
  offset = bytes.writeUInt32BE(commands.length, offset);
  for (const command of commands) {
    offset = bytes.writeUInt32BE(command.length, offset);
    bytes.set(command, offset);
    offset += command.length;
  }
  assert(offset === size, 'an entry record fills its buffer');
  seal(bytes);
  return { slot: accepted.slot, bytes, checksum: bytes.readUInt32BE(0) };
}

/**
 * Decodes the log entry of `slot`. The returned commands share memory with `bytes`. Returns undefined if the record is
 * corrupt, belongs to another slot, or has a checksum other than `expected`.
 */
export function decodeEntry(bytes: Buffer | undefined, slot: number, expected: number): AcceptedEntry | undefined {
  const body = unseal(bytes);
  if (bytes === undefined || body === undefined || bytes.readUInt32BE(0) !== expected) return undefined;
  if (bytes.length < HEAD_BYTES || bytes.readUInt8(4) !== VERSION || readUint64(bytes, 6) !== slot) return undefined;
  const kind = bytes.readUInt8(5);
  const read = readBallot(bytes, HEAD_BYTES);
  if (read === undefined || bytes.length < read.end + 4) return undefined;
  const commands = decodeCommands(bytes, read.end);
  if (commands === undefined) return undefined;
  const entry = entryOf(kind, commands);
  return entry === undefined ? undefined : { slot, ballot: read.ballot, entry };
}

function entryOf(kind: number, commands: readonly Uint8Array[]): Entry | undefined {
  if (kind === KIND_NOOP && commands.length === 0) return { kind: 'noop' };
  if (kind === KIND_COMMANDS) return { kind: 'commands', commands };
  const [set] = commands;
  if (kind !== KIND_MEMBERS || set === undefined) return undefined;
  return { kind: 'members', set: JSON.parse(Buffer.from(set).toString('utf8')) as MemberSet };
}

function decodeCommands(bytes: Buffer, start: number): Uint8Array[] | undefined {
  const count = bytes.readUInt32BE(start);
  const commands: Uint8Array[] = [];
  let offset = start + 4;
  for (let index = 0; index < count; index++) {
    if (bytes.length < offset + 4) return undefined;
    const end = offset + 4 + bytes.readUInt32BE(offset);
    if (bytes.length < end) return undefined;
    commands.push(new Uint8Array(bytes.buffer, bytes.byteOffset + offset + 4, end - offset - 4));
    offset = end;
  }
  return offset === bytes.length ? commands : undefined;
}

/** Checks, without decoding, that the record belongs to `slot` and has a valid checksum equal to `expected`. */
export function entryMatches(bytes: Buffer | undefined, slot: number, expected: number): boolean {
  if (bytes === undefined || bytes.length < HEAD_BYTES) return false;
  return (
    bytes.readUInt32BE(0) === expected && checksum(bytes.subarray(4)) === expected && readUint64(bytes, 6) === slot
  );
}
