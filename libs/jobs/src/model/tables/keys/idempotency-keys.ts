import { assert } from '@synod/base';
import { fingerprintOf } from '../../records/jobs/idempotency-key.js';
import type {
  DroppedKey,
  Fingerprint,
  KeyPoolKind,
  StoredDuplicate,
  StoredKey,
} from '../../records/jobs/idempotency-key.js';
import { mintJobId, parseJobId } from '../../records/jobs/job-id.js';
import type { JobsOptions } from '../../records/options.js';
import type { DuplicateJobs } from '../../records/jobs/unique-job.js';
import type { RowTable } from '../../rows/rows.js';
import { EarlierKeys } from './earlier-keys.js';
import type { KeyedSubmission, KeyEntry } from './earlier-keys.js';
import type { KeyBlock } from './key-blocks.js';
import { KeyPool } from './key-pool.js';
import type { OnKeyForgotten } from './key-pool.js';

/** What an idempotency key remembers of its submission: the hash of the specs, and the jobs that it created. */
export type KnownSubmission = Pick<
  KeyedSubmission,
  'specsHashA' | 'specsHashB' | 'slot' | 'firstIndex' | 'count' | 'duplicates'
>;

export interface NewKey {
  readonly key: string;
  readonly kind: KeyPoolKind;
  /** The queue that the key counts for. */
  readonly queue: string;
  /** Defaults to `JobsOptions.idempotencyKeyLifetimeMs`. */
  readonly lifetimeMs: number | undefined;
  readonly submission: KnownSubmission;
}

/** Each new key removes this many expired keys from each pool, so that they go faster than new keys come. */
const EXPIRED_PER_KEY = 4;

/**
 * The idempotency keys of submissions and triggers. Users' keys and generated keys have a pool each (ADR 0043), but
 * share one namespace: a key is found whichever pool holds it.
 */
export class IdempotencyKeys {
  readonly earlier: EarlierKeys;
  readonly pools: Readonly<Record<KeyPoolKind, KeyPool>>;
  /** The key that was hashed last. A submission looks its key up several times before it stores the key. */
  private last: { readonly key: string; readonly fingerprint: Fingerprint } | undefined = undefined;

  constructor(
    private readonly options: JobsOptions,
    earlierRows: RowTable<KeyEntry>,
    blockRows: RowTable<KeyBlock>,
    onForgotten: OnKeyForgotten,
  ) {
    this.earlier = new EarlierKeys(options.maxIdempotencyKeys, options.idempotencyKeyLifetimeMs, earlierRows);
    this.pools = {
      user: new KeyPool('user', blockRows, options.maxQueues, onForgotten),
      generated: new KeyPool('generated', blockRows, options.maxQueues, onForgotten),
    };
  }

  /** Returns the key's submission, unless the key is unknown or has expired. This may remove expired keys. */
  find(key: string, nowMs: number): KnownSubmission | undefined {
    const earlier = this.earlier.find(key, nowMs);
    if (earlier !== undefined) return earlier;
    const stored = this.findInPools(key, nowMs);
    if (stored === undefined) return undefined;
    const { duplicates, ...submission } = stored;
    return duplicates === undefined ? submission : { duplicates: this.duplicateJobsOf(duplicates), ...submission };
  }

  /**
   * Whether the key is known and has not expired. Unlike `find`, this never changes the state, so read-only queries may
   * call it.
   */
  has(key: string, nowMs: number): boolean {
    return key !== '' && (this.earlier.has(key, nowMs) || this.findInPools(key, nowMs) !== undefined);
  }

  /** Like `find` for a key that was stored at feature level 13 or later, but never changes the state. */
  peek(key: string, nowMs: number): Omit<KnownSubmission, 'duplicates'> | undefined {
    return this.findInPools(key, nowMs);
  }

  /** Stores a key that `find` doesn't know. Returns the unexpired keys that its pool dropped to stay within `capacity`. */
  add({ key, kind, queue, lifetimeMs, submission }: NewKey, nowMs: number, capacity: number): readonly DroppedKey[] {
    const { specsHashA, specsHashB, slot, firstIndex, count, duplicates } = submission;
    const stored = {
      fingerprint: this.fingerprintOf(key),
      queue,
      specsHashA,
      specsHashB,
      slot,
      firstIndex,
      count,
      atMs: nowMs,
      lifetimeMs: lifetimeMs ?? this.options.idempotencyKeyLifetimeMs,
    };
    if (duplicates !== undefined) Object.assign(stored, { duplicates: storedDuplicatesOf(duplicates) });
    // An expired use of the same key may still be stored.
    this.pools.user.forget(stored.fingerprint);
    this.pools.generated.forget(stored.fingerprint);
    this.forgetExpired(nowMs, EXPIRED_PER_KEY);
    return this.pools[kind].add(stored, capacity);
  }

  /** Removes about `limit` expired keys from each pool. */
  forgetExpired(nowMs: number, limit: number): void {
    this.pools.user.forgetExpired(nowMs, limit);
    this.pools.generated.forgetExpired(nowMs, limit);
  }

  /** Does the work that remains after all blocks of a checkpoint were restored, pausing after each block. */
  *finishRestore(): Generator<void> {
    yield* this.pools.user.finishRestore();
    yield* this.pools.generated.finishRestore();
  }

  private findInPools(key: string, nowMs: number): StoredKey | undefined {
    const fingerprint = this.fingerprintOf(key);
    return this.pools.user.find(fingerprint, nowMs) ?? this.pools.generated.find(fingerprint, nowMs);
  }

  fingerprintOf(key: string): Fingerprint {
    if (this.last?.key !== key) this.last = { key, fingerprint: fingerprintOf(key) };
    return this.last.fingerprint;
  }

  private duplicateJobsOf(duplicates: readonly StoredDuplicate[]): DuplicateJobs {
    const { groupId } = this.options;
    return Object.fromEntries(
      duplicates.map(({ position, slot, index }) => [position, mintJobId(groupId, slot, index)]),
    );
  }
}

function storedDuplicatesOf(duplicates: DuplicateJobs): StoredDuplicate[] {
  return Object.entries(duplicates).map(([position, jobId]) => {
    const id = parseJobId(jobId);
    assert(id !== undefined, 'a duplicate is merged into a job with a valid id');
    return { position: Number(position), slot: id.slot, index: id.index };
  });
}
