// As much of the protobuf encoding as the standby thread needs: unsigned integers, strings and nested messages.

const VARINT = 0;
const FIXED_64 = 1;
const LENGTH_DELIMITED = 2;

type FieldValue = number | bigint | string | Uint8Array | undefined;

/** Encodes a message, given as its values by field number. Undefined fields are left out. */
export function encodeMessage(fields: Readonly<Record<number, FieldValue>>): Buffer {
  const parts: Uint8Array[] = [];
  for (const [number, value] of Object.entries(fields)) {
    if (value === undefined) continue;
    if (typeof value === 'number' || typeof value === 'bigint') {
      parts.push(varint(Number(number) * 8 + VARINT), varint(value));
    } else {
      const bytes = typeof value === 'string' ? Buffer.from(value) : value;
      parts.push(varint(Number(number) * 8 + LENGTH_DELIMITED), varint(bytes.length), bytes);
    }
  }
  return Buffer.concat(parts);
}

function varint(value: number | bigint): Uint8Array {
  const bytes: number[] = [];
  let rest = BigInt(value);
  for (; rest >= 128n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128);
  return Uint8Array.of(...bytes, Number(rest));
}

/** A received message, whose fields are read by number. A missing field has its default value. */
export class DecodedMessage {
  private readonly integers = new Map<number, bigint>();
  private readonly delimited = new Map<number, Buffer[]>();
  private position = 0;

  constructor(readonly bytes: Buffer) {
    while (this.position < bytes.length) this.readField();
  }

  integer(field: number): bigint {
    return this.integers.get(field) ?? 0n;
  }

  text(field: number): string {
    return this.delimited.get(field)?.at(-1)?.toString() ?? '';
  }

  message(field: number): DecodedMessage | undefined {
    return this.messages(field).at(-1);
  }

  messages(field: number): DecodedMessage[] {
    return (this.delimited.get(field) ?? []).map((bytes) => new DecodedMessage(bytes));
  }

  private readField(): void {
    const tag = Number(this.readVarint());
    const field = tag >>> 3;
    const type = tag & 7;
    if (type === VARINT) {
      this.integers.set(field, this.readVarint());
    } else if (type === LENGTH_DELIMITED) {
      const length = Number(this.readVarint());
      const values = this.delimited.get(field) ?? [];
      values.push(this.bytes.subarray(this.position, this.position + length));
      this.delimited.set(field, values);
      this.position += length;
    } else {
      this.position += type === FIXED_64 ? 8 : 4;
    }
  }

  private readVarint(): bigint {
    let value = 0n;
    for (let shift = 0n; ; shift += 7n) {
      const byte = this.bytes.readUInt8(this.position++);
      value |= BigInt(byte & 127) << shift;
      if (byte < 128) return value;
    }
  }
}
