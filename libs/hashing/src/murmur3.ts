import { utf8Bytes } from './utf8.js';

/**
 * MurmurHash3, x86, 32 bits, over the UTF-8 bytes of a text.
 *
 * Why this hash: placement needs every bit of the result to depend on every bit of short, regular keys (`w1`, `w2`, …).
 * It needs a seed, for virtual nodes, and only 32-bit multiplication, which JavaScript has in `Math.imul`. FNV-1a is
 * simpler, but the last input bytes barely affect its upper bits, so numbered names cluster on a ring. xxHash32 is as
 * good, but faster only above a few hundred bytes. MurmurHash3 doesn't resist an adversary: someone who chooses worker
 * ids can unbalance the placement, but do no other harm.
 */
export function murmur3(text: string, seed: number): number {
  return murmur3Signed(text, seed) >>> 0;
}

/**
 * The same hash as a signed number, for callers that only use the bits. V8 allocates a return value of 2^31 or more on
 * the heap, unless it inlines the function.
 *
 * Reading characters takes nearly all the time. The code is one short loop, so that V8 inlines it into ring lookups.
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
      // Key lengths vary, so a loop over the remaining characters would often be mispredicted by the CPU.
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
  return murmur3OfBytes(utf8Bytes(text), seed) | 0;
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
 * MurmurHash3's finalizer: a permutation of 32-bit numbers in which every output bit depends on every input bit.
 * Unsigned.
 */
export function avalanche(value: number): number {
  return avalancheSigned(value) >>> 0;
}

function avalancheSigned(value: number): number {
  let hash = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

/** Mixes one 4-byte block. A zero block gives 0, so an empty tail leaves the hash unchanged. */
function scramble(block: number): number {
  const mixed = Math.imul(block, 0xcc9e2d51);
  return Math.imul((mixed << 15) | (mixed >>> 17), 0x1b873593);
}

/** Mixes the hash state after each full block. */
function step(hash: number): number {
  return (Math.imul((hash << 13) | (hash >>> 19), 5) + 0xe6546b64) | 0;
}
