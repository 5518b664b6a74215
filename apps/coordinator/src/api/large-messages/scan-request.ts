import { invalidArgument } from '@synod/rpc';
import { messageShape } from '@synod/wire';
import type { FieldShape } from '@synod/wire';
import {
  emptyMessageBytes,
  itemBytes,
  MAX_DECODED_BYTES,
  MAX_LIST_ITEMS,
  TOO_MANY_ITEMS,
  tooLargeToDecode,
} from './decoded-size.js';

export interface ScanLimits {
  readonly maxDecodedBytes: number;
  readonly maxListItems: number;
}

export const REQUEST_LIMITS: ScanLimits = { maxDecodedBytes: MAX_DECODED_BYTES, maxListItems: MAX_LIST_ITEMS };

/** A smaller request is not scanned. Whatever it holds, it decodes to less than 1 MiB. */
const MIN_SCANNED_BYTES = 2_048;
/** The protobuf library refuses messages that are nested deeper. */
const MAX_DEPTH = 100;

const VARINT = 0;
const FIXED_64 = 1;
const LENGTH_DELIMITED = 2;
const FIXED_32 = 5;
const MAX_VARINT_32_BYTES = 5;
const MAX_VARINT_BYTES = 10;

/**
 * Checks an encoded request without decoding it, and returns the memory that it will take, or 0 for a small request.
 * Throws INVALID_ARGUMENT if it exceeds a limit or is malformed.
 */
export function scanRequest(message: string, bytes: Uint8Array, limits: ScanLimits): number {
  if (bytes.length < MIN_SCANNED_BYTES) return 0;
  const scan = new Scan(bytes, limits);
  scan.message(message, bytes.length, 0);
  return scan.decodedBytes;
}

class Scan {
  decodedBytes = 0;
  private at = 0;

  constructor(
    private readonly bytes: Uint8Array,
    private readonly limits: ScanLimits,
  ) {}

  /** Scans the message that starts at the current offset, and ends at `end`. */
  message(name: string, end: number, depth: number): void {
    if (depth > MAX_DEPTH) throw refusal('request', `is nested too deeply: at most ${MAX_DEPTH} levels are allowed`);
    const { fields, emptyBytes } = layoutOf(name);
    this.charge(emptyBytes);
    let listItems = 0;
    while (this.at < end) {
      const tag = this.tagOrLength();
      const field = fields[tag >>> 3];
      const wireType = tag & 7;
      if (field === undefined) {
        this.skip(wireType);
      } else if (field.kind !== 'message' || field.isMap) {
        this.scalar(field, wireType);
      } else {
        if (wireType !== LENGTH_DELIMITED) throw malformed();
        if (field.repeated) listItems += 1;
        if (listItems > this.limits.maxListItems) throw refusal(field.name, TOO_MANY_ITEMS);
        this.message(field.type, this.endOfValue(), depth + 1);
      }
    }
    if (this.at !== end) throw malformed();
  }

  /**
   * The protobuf library reads a known field by its declared type, whatever its wire type. A field that it would read
   * differently from this scan is refused, because it could hide messages.
   */
  private scalar(field: FieldShape, wireType: number): void {
    const from = this.at;
    this.skip(wireType);
    const length = this.at - from;
    if (wireType === wireTypeOf(field)) {
      const isTooLongFor32Bits = wireType === VARINT && length > MAX_VARINT_32_BYTES && length !== MAX_VARINT_BYTES;
      if (isTooLongFor32Bits && !field.type.endsWith('64')) throw malformed();
      if (field.repeated || field.isMap) this.charge(itemBytes(field));
    } else if (field.repeated && wireType === LENGTH_DELIMITED) {
      // In a packed list of numbers, each byte may be an item.
      this.charge(length * itemBytes(field));
    } else {
      throw malformed();
    }
  }

  private skip(wireType: number): void {
    if (wireType === VARINT) this.varint(MAX_VARINT_BYTES);
    else if (wireType === LENGTH_DELIMITED) this.at = this.endOfValue();
    else if (wireType === FIXED_64) this.at += 8;
    else if (wireType === FIXED_32) this.at += 4;
    else throw malformed();
  }

  /** Reads a length, and returns the offset at which the value of that length ends. */
  private endOfValue(): number {
    const length = this.tagOrLength();
    if (this.at + length > this.bytes.length) throw malformed();
    return this.at + length;
  }

  private tagOrLength(): number {
    return this.varint(MAX_VARINT_32_BYTES) >>> 0;
  }

  private varint(maxBytes: number): number {
    let value = 0;
    for (let count = 0, unit = 1; count < maxBytes && this.at < this.bytes.length; count += 1, unit *= 128) {
      const byte = this.bytes[this.at++] as number;
      value += (byte & 0x7f) * unit;
      if (byte < 0x80) return value;
    }
    throw malformed();
  }

  private charge(bytes: number): void {
    const { maxDecodedBytes } = this.limits;
    this.decodedBytes += bytes;
    if (this.decodedBytes > maxDecodedBytes) throw refusal('request', tooLargeToDecode(maxDecodedBytes));
  }
}

interface Layout {
  /** The message's fields, indexed by their numbers. */
  readonly fields: readonly (FieldShape | undefined)[];
  readonly emptyBytes: number;
}

const layouts = new Map<string, Layout>();

function layoutOf(message: string): Layout {
  const known = layouts.get(message);
  if (known !== undefined) return known;
  const fields: FieldShape[] = [];
  for (const field of messageShape(message).fields) fields[field.number] = field;
  const layout = { fields, emptyBytes: emptyMessageBytes(message) };
  layouts.set(message, layout);
  return layout;
}

function wireTypeOf({ isMap, type }: FieldShape): number {
  if (isMap || type === 'string' || type === 'bytes') return LENGTH_DELIMITED;
  if (type === 'double') return FIXED_64;
  return type === 'float' ? FIXED_32 : VARINT;
}

function malformed(): Error {
  return refusal('request', 'is not valid protobuf: check the client');
}

function refusal(field: string, description: string): Error {
  return invalidArgument([{ field, description }]);
}
