/** Small messages are written here and then copied, so that each needs only one allocation of its exact size. */
const scratch = Buffer.allocUnsafeSlow(32 * 1024);

/** Shorter ASCII text is copied faster by a loop than by a call into Node. */
const MIN_NATIVE_TEXT_LENGTH = 48;

/**
 * Writes the values of one protobuf message from back to front. A length precedes its content in protobuf, so in this
 * order each length is known when it is written, and nothing has to be measured first. Only one writer may be in use at
 * a time.
 */
export class BackwardWriter {
  private buffer = scratch;
  /** The offset of the first byte that has been written. */
  private start = scratch.length;
  /** How many bytes have been written. */
  length = 0;

  /** Writes a safe integer that is not negative. */
  varint(value: number): void {
    if (value < 0x80 && this.start > 0) {
      this.start -= 1;
      this.length += 1;
      this.buffer[this.start] = value;
      return;
    }
    let size = 1;
    for (let limit = 0x80; value >= limit; limit *= 0x80) size += 1;
    let at = this.reserve(size);
    let rest = value;
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.buffer[at++] = (rest & 0x7f) | 0x80;
    this.buffer[at] = rest;
  }

  /** Writes any 64-bit integer. A negative one is written as its two's complement. */
  bigVarint(value: bigint): void {
    const bytes: number[] = [];
    let rest = BigInt.asUintN(64, value);
    for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
    bytes.push(Number(rest));
    const at = this.reserve(bytes.length);
    this.buffer.set(bytes, at);
  }

  double(value: number): void {
    const at = this.reserve(8);
    this.buffer.writeDoubleLE(value, at);
  }

  /** Writes bytes and their length. */
  bytes(value: Uint8Array): void {
    const at = this.reserve(value.length);
    this.buffer.set(value, at);
    this.varint(value.length);
  }

  /** Writes text as UTF-8, and its length. */
  string(text: string): void {
    if (text.length < MIN_NATIVE_TEXT_LENGTH && this.tryAscii(text)) return this.varint(text.length);
    const size = Buffer.byteLength(text);
    const at = this.reserve(size);
    this.buffer.write(text, at, size);
    this.varint(size);
  }

  finish(): Buffer {
    if (this.buffer !== scratch) return this.buffer.subarray(this.start);
    const message = Buffer.allocUnsafe(this.length);
    message.set(new Uint8Array(scratch.buffer, this.start, this.length));
    return message;
  }

  /** Writes the text and returns true if it is ASCII and fits into the buffer. */
  private tryAscii(text: string): boolean {
    const { buffer } = this;
    const at = this.start - text.length;
    if (at < 0) return false;
    for (let index = 0; index < text.length; index += 1) {
      const code = text.charCodeAt(index);
      if (code >= 0x80) return false;
      buffer[at + index] = code;
    }
    this.start = at;
    this.length += text.length;
    return true;
  }

  /** Adds `size` bytes at the front, and returns their offset. This may replace the buffer. */
  private reserve(size: number): number {
    if (size > this.start) {
      const larger = Buffer.allocUnsafe(2 * this.length + size + scratch.length);
      this.buffer.copy(larger, larger.length - this.length, this.start);
      this.buffer = larger;
      this.start = larger.length - this.length;
    }
    this.start -= size;
    this.length += size;
    return this.start;
  }
}
