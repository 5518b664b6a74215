import { SeededRandom } from '@synod/testkit';
import { CONTAINERS, type Container } from './containers.js';

const KIB = 1024;
const MIB = 1024 * KIB;

/** A chat of this length fits a journal, with two entries for each turn. */
const MAX_COUNT = 450;
/** The range of a case's total size. It spans the inline limits of all containers, and the size of a request. */
const MIN_TOTAL_BYTES = 200 * KIB;
const MAX_TOTAL_BYTES = 10 * MIB;

export interface Case {
  readonly title: string;
  readonly container: Container;
  /** The size of each value as JSON, in bytes. */
  readonly sizes: readonly number[];
}

export function uniformSizes(count: number, kib: number): number[] {
  return Array.from({ length: count }, () => kib * KIB);
}

function fixed(container: Container, count: number, kib: number): Case {
  return { title: `${count} ${container} of ${kib} KiB`, container, sizes: uniformSizes(count, kib) };
}

/** Values that are too large together, beside values that are each large enough for the store. */
export const FIXED_CASES: readonly Case[] = [
  fixed('batch payloads', 60, 200),
  fixed('batch payloads', 60, 300),
  fixed('workflow payloads', 1, 64 * 1024),
  fixed('item results', 100, 30),
  fixed('item results', 100, 70),
  fixed('call payloads', 50, 100),
  fixed('call payloads', 15, 1_000),
  fixed('chat messages', 30, 8),
  fixed('queued messages', 1, 100),
  fixed('digest messages', 20, 10),
  // These can be sent, so only the coordinator finds them too large.
  fixed('batch payloads', 16, 200),
  fixed('workflow payloads', 12, 200),
  fixed('call payloads', 16, 200),
];

/** The containers take turns in a random order, so that few draws cover all of them. */
export function drawCases(seed: number, draws: number): Case[] {
  const random = new SeededRandom(seed);
  const containers = random.shuffle(Object.keys(CONTAINERS) as Container[]);
  return Array.from({ length: draws }, (_, draw) => {
    const container = containers[draw % containers.length] as Container;
    const sizes = drawSizes(random);
    const range = `${Math.min(...sizes)} to ${Math.max(...sizes)} bytes`;
    return { title: `${sizes.length} ${container} of ${range} (seed ${seed}, draw ${draw})`, container, sizes };
  });
}

function drawSizes(random: SeededRandom): number[] {
  const logUniform = (min: number, max: number) => Math.round(min * (max / min) ** random.fraction());
  const commonSize = random.chance(0.5) ? logUniform(KIB, MIB) : undefined;
  const sizes: number[] = [];
  let leftBytes = logUniform(MIN_TOTAL_BYTES, MAX_TOTAL_BYTES);
  while (leftBytes > 0 && sizes.length < MAX_COUNT) {
    const size = commonSize ?? logUniform(KIB, MIB);
    sizes.push(size);
    leftBytes -= size;
  }
  return sizes;
}
