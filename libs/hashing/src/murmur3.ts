declare const TextEncoder: new () => { encode(text: string): Uint8Array };

const utf8Encoder = new TextEncoder();

/**
 * MurmurHash3 (the 32-bit x86 variant) of the UTF-8 bytes of a text. It is used to place jobs on workers.
 *
 * This hash was chosen because it spreads short, similar keys such as `w1` and `w2` evenly. It also takes a seed, and
 * needs only 32-bit multiplication (`Math.imul`). FNV-1a is simpler, but gives numbered names hashes that lie close
 * together. xxHash32 is faster only for keys of several hundred bytes.
 *
 * The hash is not cryptographic. Someone who chooses worker ids could make the placement uneven, but do no other harm.
 */
export function murmur3(text: string, seed: number): number {
  return murmur3Signed(text, seed) >>> 0;
}

/**
 * Like `murmur3`, but returns the hash as a signed 32-bit number. That is faster, because V8 may allocate a number of
 * 2^31 or more on the heap.
 *
 * Keep this function short, so that V8 can inline it into its callers.
 */
export function murmur3Signed(text: string, seed: number): number {
  const length = text.length;
  let hash = seed | 0;
  for (let at = 0; ; at += 4) {
    const left = length - at;
    let block = 0;
    let allCodes = 0;
    if (left > 3) {
      const first = text.charCodeAt(at);
      const second = text.charCodeAt(at + 1);
      const third = text.charCodeAt(at + 2);
      const fourth = text.charCodeAt(at + 3);
      allCodes = first | second | third | fourth;
      block = first | (second << 8) | (third << 16) | (fourth << 24);
    } else if (left > 0) {
      // Read the last few characters without a loop. Their number varies, so the CPU would often mispredict a loop's
      // end.
      const first = text.charCodeAt(at);
      const second = left > 1 ? text.charCodeAt(at + 1) : 0;
      const third = left > 2 ? text.charCodeAt(at + 2) : 0;
      allCodes = first | second | third;
      block = first | (second << 8) | (third << 16);
    }
    if (allCodes > 127) return murmur3OfUtf8(text, seed);
    hash ^= scramble(block);
    if (left < 4) return avalancheSigned(hash ^ length);
    hash = (Math.imul((hash << 13) | (hash >>> 19), 5) + 0xe6546b64) | 0;
  }
}

function murmur3OfUtf8(text: string, seed: number): number {
  return murmur3OfBytes(utf8Encoder.encode(text), seed) | 0;
}

/** MurmurHash3 over raw bytes. */
export function murmur3OfBytes(bytes: Uint8Array, seed: number): number {
  const length = bytes.length;
  const blocksEnd = length & ~3;
  let hash = seed | 0;
  for (let at = 0; at < blocksEnd; at += 4) {
    const low = (bytes[at] as number) | ((bytes[at + 1] as number) << 8);
    hash = step(hash ^ scramble(low | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24)));
  }
  let rest = 0;
  for (let at = length - 1; at >= blocksEnd; at -= 1) rest = (rest << 8) | (bytes[at] as number);
  return avalanche(hash ^ scramble(rest) ^ length);
}

/**
 * MurmurHash3's final mixing step. It scrambles a 32-bit number so that every output bit depends on every input bit.
 * Different inputs give different results. The result is unsigned.
 */
export function avalanche(value: number): number {
  return avalancheSigned(value) >>> 0;
}

function avalancheSigned(value: number): number {
  let hash = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

/**
 * Scrambles one 4-byte block of the input. A block of zeros gives 0, which leaves the hash unchanged. So callers may
 * pass the input's final partial block even if that block is empty.
 */
function scramble(block: number): number {
  const mixed = Math.imul(block, 0xcc9e2d51);
  return Math.imul((mixed << 15) | (mixed >>> 17), 0x1b873593);
}

/** Mixes the hash state after each full block. */
function step(hash: number): number {
  return (Math.imul((hash << 13) | (hash >>> 19), 5) + 0xe6546b64) | 0;
}
