import { count, integer, optional, text, word } from '../../../record-declarations/cells.js';
import { HashLanes } from '../../../record-declarations/hash-lanes.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

// All replicas must use the same values for the constants in this file, so a change needs a new feature level.

/**
 * Client libraries mark the keys that they generate with this prefix. Older coordinators accept it, while they would
 * refuse a new field. `libs/wire` has the same value for the clients.
 */
export const GENERATED_KEY_PREFIX = 'synod-auto-';
/** A UUID follows the prefix, so that a name such as `synod-auto-deploy-42` remains a user's key. */
const MARKED_KEY = new RegExp(`^${GENERATED_KEY_PREFIX}[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}`);
/** The lifetime of the keys that libraries and coordinators generate for submissions and messages. */
export const GENERATED_KEY_LIFETIME_MS = 3_600_000;

export const keyPoolKind = word('user', 'generated');
/** Whether a user chose an idempotency key, or a library generated it for its own retries. Each kind has its own pool. */
export type KeyPoolKind = ValueOf<typeof keyPoolKind>;

export const keyKind = word('user', 'generated', 'webhook');
/** The kinds of key by which a repeated request is recognized. `webhook` stands for the ids of webhook deliveries. */
export type KeyKind = ValueOf<typeof keyKind>;

/** Whether a library has marked this key as one that it has generated. */
export function isMarkedKey(key: string): boolean {
  return MARKED_KEY.test(key);
}

export const fingerprint = record({ a: integer, b: integer, c: integer, d: integer });
/** A 128-bit hash that stands for a key, so that a key takes the same room however long it is. */
export type Fingerprint = ValueOf<typeof fingerprint>;

const lanes = new HashLanes();

export function fingerprintOf(key: string): Fingerprint {
  const { a, b } = lanes.begin(1).text(key).finish();
  const { a: c, b: d } = lanes.begin(2).word(a).word(b).text(key).finish();
  return { a, b, c, d };
}

const storedDuplicate = record({ position: count, slot: count, index: count });
/** A job of a submission that was merged into a unique job, and the slot and index in that job's id. */
export type StoredDuplicate = ValueOf<typeof storedDuplicate>;

export const storedKey = record({
  fingerprint,
  /** The queue that the key counts for. */
  queue: text,
  specsHashA: integer,
  specsHashB: integer,
  slot: count,
  firstIndex: count,
  count,
  atMs: count,
  lifetimeMs: count,
  duplicates: optional(list(storedDuplicate)),
});
/** An idempotency key from feature level 13: the hash of its submission's specs, and the range of jobs that it created. */
export type StoredKey = ValueOf<typeof storedKey>;

/** So many duplicates take as much memory as one key. */
const DUPLICATES_PER_KEY = 5;

/** Returns how many keys a key with this many duplicates counts as. */
export function keyWeight(duplicateCount = 0): number {
  return 1 + Math.ceil(duplicateCount / DUPLICATES_PER_KEY);
}

/** A key that was forgotten before the end of its lifetime. */
export type DroppedKey = Pick<StoredKey, 'queue' | 'atMs' | 'lifetimeMs'>;

export const keyDrops = record({
  order: count,
  kind: keyKind,
  queue: text,
  count,
  lastAtMs: count,
  /** Until this time, the cluster warns that a repeated request may create a second job. */
  warnsUntilMs: count,
});
/** How many keys of one kind a queue has lost before the end of their lifetime. */
export type KeyDrops = ValueOf<typeof keyDrops>;

export function keyDropsId({ kind, queue }: Pick<KeyDrops, 'kind' | 'queue'>): string {
  return `${kind} ${queue}`;
}
