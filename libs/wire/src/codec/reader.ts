import { UnusualMessage } from './layout.js';

/** A varint of this many bytes has 49 bits, so it is a safe integer. */
const MAX_SAFE_VARINT_BYTES = 7;
const MAX_VARINT_BYTES = 10;

/** Reads the values of one protobuf message. Throws `UnusualMessage` at the end of the bytes. */
export class Reader {
  offset = 0;

  constructor(private readonly buffer: Buffer) {}

  /** Reads a varint. It is returned as a bigint if it may not be a safe integer. */
  varint(): number | bigint {
    const { buffer, offset } = this;
    const end = Math.min(buffer.length, offset + MAX_SAFE_VARINT_BYTES);
    let value = 0;
    for (let at = offset, unit = 1; at < end; at += 1, unit *= 0x80) {
      const byte = buffer[at] as number;
      value += (byte & 0x7f) * unit;
      if (byte < 0x80) {
        this.offset = at + 1;
        return value;
      }
    }
    return this.bigVarint();
  }

  /** Reads a varint below 2^32, such as a tag or a length. */
  uint32(): number {
    const first = this.buffer[this.offset];
    if (first !== undefined && first < 0x80) {
      this.offset += 1;
      return first;
    }
    const value = this.varint();
    if (typeof value === 'bigint' || value >= 2 ** 32) throw new UnusualMessage();
    return value >>> 0;
  }

  int32(): number {
    const value = this.varint();
    return typeof value === 'bigint' ? Number(BigInt.asIntN(32, value)) : value | 0;
  }

  double(): number {
    if (this.offset + 8 > this.buffer.length) throw new UnusualMessage();
    this.offset += 8;
    return this.buffer.readDoubleLE(this.offset - 8);
  }

  /** Reads a length, and returns the offset at which the content that follows it ends. */
  endOfContent(): number {
    const end = this.uint32() + this.offset;
    if (end > this.buffer.length) throw new UnusualMessage();
    return end;
  }

  /** The result shares its memory with the message. */
  bytes(): Buffer {
    const end = this.endOfContent();
    const start = this.offset;
    this.offset = end;
    return this.buffer.subarray(start, end);
  }

  string(): string {
    const end = this.endOfContent();
    const start = this.offset;
    this.offset = end;
    return start === end ? '' : this.buffer.toString(undefined, start, end);
  }

  private bigVarint(): bigint {
    let value = 0n;
    for (const [index, byte] of this.buffer.subarray(this.offset, this.offset + MAX_VARINT_BYTES).entries()) {
      value |= BigInt(byte & 0x7f) << BigInt(7 * index);
      if (byte < 0x80) {
        this.offset += index + 1;
        return BigInt.asUintN(64, value);
      }
    }
    throw new UnusualMessage();
  }
}
