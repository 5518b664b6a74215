// Jute is ZooKeeper's message encoding. Numbers are big-endian. Strings and byte arrays are prefixed with their length,
// or -1 for null.

export class JuteWriter {
  private readonly chunks: Buffer[] = [];

  int(value: number): this {
    const bytes = Buffer.allocUnsafe(4);
    bytes.writeInt32BE(value);
    this.chunks.push(bytes);
    return this;
  }

  long(value: bigint): this {
    const bytes = Buffer.allocUnsafe(8);
    bytes.writeBigInt64BE(value);
    this.chunks.push(bytes);
    return this;
  }

  bool(value: boolean): this {
    this.chunks.push(Buffer.from([value ? 1 : 0]));
    return this;
  }

  /** Writes length-prefixed bytes. A string is encoded as UTF-8. */
  bytes(value: string | Buffer): this {
    const bytes = Buffer.from(value);
    this.int(bytes.length).chunks.push(bytes);
    return this;
  }

  /** Returns the written bytes as a complete message, prefixed with its length. */
  message(): Buffer {
    const body = Buffer.concat(this.chunks);
    return new JuteWriter().bytes(body).body();
  }

  body(): Buffer {
    return Buffer.concat(this.chunks);
  }
}

/** Reads a Jute message. Each method throws a RangeError if the message is truncated. */
export class JuteReader {
  private at = 0;

  constructor(private readonly message: Buffer) {}

  int(): number {
    this.at += 4;
    return this.message.readInt32BE(this.at - 4);
  }

  long(): bigint {
    this.at += 8;
    return this.message.readBigInt64BE(this.at - 8);
  }

  bytes(): Buffer {
    const length = Math.max(0, this.int());
    this.at += length;
    if (this.at > this.message.length) throw new RangeError('a message of ZooKeeper ends too early');
    return this.message.subarray(this.at - length, this.at);
  }

  text(): string {
    return this.bytes().toString();
  }

  texts(): readonly string[] {
    return Array.from({ length: Math.max(0, this.int()) }, () => this.text());
  }
}
