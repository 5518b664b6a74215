import { createHash } from 'node:crypto';
import { types } from 'node:util';
import type { WireCalledJob } from '@synod/wire';
import type { HandlerJob } from '../../types.js';
import { plainFormOf } from '../../values/payload-copies.js';
import { isPlainObject } from '../../values/plain.js';
import { unlessThrown } from '../../values/text-of.js';
import { plainValueOf } from '../handlers/plain-value.js';

const HASH_CHARACTERS = 12;

/** How the jobs that a handler lists in a replay correspond to the jobs that the call has created. */
export interface CallMatch {
  /** For each listed job, the index of its stored job. */
  readonly storedIndexes: readonly number[];
  /** How many listed jobs have a stored job with another handler, payload or options. */
  readonly changedJobs: number;
  /** The index of a listed job that matches no stored job, while the stored job at that index belongs to another. */
  readonly newJobIndex?: number | undefined;
}

/** Returns a hash of a job's handler and payload, followed by a hash of its options without the description. */
export function fingerprintOf(
  { handler, description: _, ...options }: HandlerJob,
  formOf = (payload: unknown) => payload,
): string {
  const { payload, json } = handler;
  const value = payload === undefined ? json : unlessThrown(() => plainValueOf(Buffer.from(payload)));
  return hashOf([handler.handler, formOf(value)]) + hashOf(options);
}

/** Returns the jobs' fingerprints. A job that version 0.8 has recorded keeps the fingerprint that it got there. */
export function fingerprintsOf(jobs: readonly HandlerJob[], stored: readonly WireCalledJob[]): string[] {
  const recorded = new Set(stored.map(({ fingerprint }) => fingerprint));
  return jobs.map((job) => {
    const current = fingerprintOf(job);
    if (recorded.size === 0 || recorded.has(current)) return current;
    const earlier = fingerprintOf(job, plainFormOf);
    return recorded.has(earlier) ? earlier : current;
  });
}

function hashOf(value: unknown): string {
  // A job that JSON can't hold is refused before it is sent.
  const text = unlessThrown(() => JSON.stringify(value, withSortedKeys)) ?? '';
  return createHash('sha256').update(text).digest('base64url').slice(0, HASH_CHARACTERS);
}

function withSortedKeys(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return `${value}n`;
  if (types.isSet(value) || types.isMap(value)) return [...value];
  if (!isPlainObject(value)) return value;
  const keys = Object.keys(value).sort();
  return Object.fromEntries(keys.map((key) => [key, value[key]]));
}

/**
 * Pairs equal jobs first, then jobs that differ only in their options, each in order. The rest are matched by position,
 * as is a call that was stored without fingerprints.
 */
export function matchJobs(fingerprints: readonly string[], stored: readonly WireCalledJob[]): CallMatch {
  const storedIndexes = [...fingerprints.keys()];
  if (!stored.some(({ fingerprint }) => fingerprint)) return { storedIndexes, changedJobs: 0 };
  const unpairedListed = new Map(fingerprints.entries());
  const unpairedStored = new Map(stored.map(({ fingerprint = '' }, index) => [index, fingerprint]));

  function pairByPrefix(length: number): void {
    for (const [index, fingerprint] of unpairedListed) {
      const prefix = fingerprint.slice(0, length);
      for (const [storedIndex, other] of unpairedStored) {
        if (!other.startsWith(prefix)) continue;
        storedIndexes[index] = storedIndex;
        unpairedListed.delete(index);
        unpairedStored.delete(storedIndex);
        break;
      }
    }
  }

  pairByPrefix(2 * HASH_CHARACTERS);
  const changedJobs = unpairedListed.size;
  pairByPrefix(HASH_CHARACTERS);
  const newJobIndex = [...unpairedListed.keys()].find((index) => !unpairedStored.has(index));
  return { storedIndexes, changedJobs, newJobIndex };
}

/** Rearranges values that are in the order of the listed jobs. */
export function inStoredOrder<Item>(items: readonly Item[], { storedIndexes }: CallMatch): Item[] {
  const ordered = [...items];
  for (const [index, storedIndex] of storedIndexes.entries()) ordered[storedIndex] = items[index] as Item;
  return ordered;
}
