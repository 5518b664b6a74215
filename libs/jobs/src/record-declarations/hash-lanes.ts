/**
 * Computes a 64-bit hash of one record, as two 32-bit halves (lanes) that are mixed as in MurmurHash3.
 *
 * The hash is used to detect replicas whose states differ because of a fault. It is not cryptographic, so code that
 * acts on equal hashes must also compare the values. Each value is hashed with its length or a type tag, so that two
 * different records never feed the same sequence into the hash.
 */
export class HashLanes {
  a = 0;
  b = 0;
  /** The total length of the strings that were hashed since `begin`, in UTF-16 code units. */
  textUnits = 0;

  /**
   * Starts hashing a new record. `kind` seeds the hash, so records of different kinds differ even if their fields are
   * equal.
   */
  begin(kind: number): this {
    this.a = 0x2c1b3c6d ^ kind;
    this.b = 0x297a2d39 + kind;
    this.textUnits = 0;
    return this;
  }

  /** Adds a 32-bit integer to the hash. */
  word(value: number): this {
    this.a = mixIntoA(this.a, value);
    this.b = mixIntoB(this.b, value);
    return this;
  }

  /** Adds a safe integer, or the value undefined, to the hash. */
  integer(value: number | undefined): this {
    if (value === undefined) return this.word(0x5f3759df);
    return this.word(value | 0).word(Math.floor(value / 2 ** 32) ^ 0x10000000);
  }

  flag(value: boolean): this {
    return this.word(value ? 1 : 0);
  }

  text(value: string): this {
    const length = value.length;
    this.textUnits += length;
    this.word(length);
    const even = length & ~1;
    // Payloads make this the hottest loop of a checkpoint, and local variables stay in registers.
    let { a, b } = this;
    for (let at = 0; at < even; at += 2) {
      const pair = value.charCodeAt(at) | (value.charCodeAt(at + 1) << 16);
      a = mixIntoA(a, pair);
      b = mixIntoB(b, pair);
    }
    this.a = a;
    this.b = b;
    return even === length ? this : this.word(value.charCodeAt(even));
  }

  bytes(value: Uint8Array): this {
    const { length } = value;
    this.word(length);
    const view = new DataView(value.buffer, value.byteOffset, length);
    const whole = length - (length % 4);
    let { a, b } = this;
    for (let at = 0; at < whole; at += 4) {
      const word = view.getInt32(at, true);
      a = mixIntoA(a, word);
      b = mixIntoB(b, word);
    }
    this.a = a;
    this.b = b;
    for (let at = whole; at < length; at += 1) this.word(view.getUint8(at));
    return this;
  }

  texts(values: readonly string[]): this {
    this.word(values.length);
    for (const value of values) this.text(value);
    return this;
  }

  /** Adds a map of strings to the hash. The order of the map's keys doesn't affect the result. */
  textRecord(record: Readonly<Record<string, string>>): this {
    const keys = Object.keys(record);
    this.word(keys.length);
    if (keys.length > 1) keys.sort();
    for (const key of keys) this.text(key).text(record[key] as string);
    return this;
  }

  /** Runs MurmurHash3's final mixing step. Afterwards `a` and `b` hold the record's hash. */
  finish(): this {
    this.a = (this.a + this.b) | 0;
    this.b = (this.b + this.a) | 0;
    this.a = avalanche(this.a);
    this.b = avalanche(this.b);
    this.a = (this.a + this.b) | 0;
    this.b = (this.b + this.a) | 0;
    return this;
  }
}

/** Counts `textUnits` alone. It skips the characters, so a long string costs no more than a short one. */
export class TextCounter extends HashLanes {
  override text(value: string): this {
    this.textUnits += value.length;
    return this;
  }
}

function mixIntoA(lane: number, value: number): number {
  const mixed = Math.imul(rotateLeft(Math.imul(value, 0xcc9e2d51), 15), 0x1b873593);
  return (Math.imul(rotateLeft(lane ^ mixed, 13), 5) + 0xe6546b64) | 0;
}

function mixIntoB(lane: number, value: number): number {
  const mixed = Math.imul(rotateLeft(Math.imul(value, 0x239b961b), 16), 0xab0e9789);
  return (Math.imul(rotateLeft(lane ^ mixed, 17), 5) + 0x561ccd1b) | 0;
}

function rotateLeft(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits));
}

function avalanche(value: number): number {
  let mixed = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) | 0;
}

/** Formats the two 32-bit halves of a hash as 16 hexadecimal digits. */
export function formatLanes(a: number, b: number): string {
  return hex(a) + hex(b);
}

function hex(lane: number): string {
  return (lane >>> 0).toString(16).padStart(8, '0');
}
