import { added, count, integer, optional, text } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { Row } from '../../rows/rows.js';
import type { RowKind, RowTable } from '../../rows/rows.js';
import { TimerIndex } from '../../../collections/timer-index.js';
import type { Timed } from '../../../collections/timer-index.js';
import { duplicateJobs } from '../../records/jobs/unique-job.js';

const keyRow = record({
  key: text,
  /**
   * The first half of the hash of the submitted job specs; `specsHashB` is the second half. The hash detects an
   * idempotency key that is reused for different jobs. Keys stored before feature level 4 have 0 in both fields, and
   * for them only the number of jobs is compared.
   */
  specsHashA: integer,
  specsHashB: integer,
  slot: count,
  firstIndex: count,
  count,
  atMs: count,
  /**
   * The idempotency key's position in the order in which keys were added. The submission's first job id can't serve
   * that purpose, because a submission may have no jobs.
   */
  order: count,
  /** How long the key is remembered. Defaults to `JobsOptions.idempotencyKeyLifetimeMs`. */
  lifetimeMs: optional(count),
  duplicates: added(duplicateJobs),
});
/** The submission that used an idempotency key: the hash of its specs and the range of jobs that it created. */
export type KeyedSubmission = ValueOf<typeof keyRow>;

export class KeyEntry extends Row implements Timed {
  dueMs = 0;
  timerPlace = -1;

  constructor(readonly submission: KeyedSubmission) {
    super();
  }

  get timerKind(): 'key' {
    return 'key';
  }

  firesBefore(other: KeyEntry): boolean {
    return this.submission.order < other.submission.order;
  }
}

export const KEY_ROWS: RowKind<KeyEntry, KeyedSubmission> = {
  letter: 'k',
  shape: keyRow,
  valueOf: ({ submission }) => submission,
  rowsPerPage: 256,
};

/**
 * An idempotency key counts as short-lived if its lifetime is at most this long. The cluster has one limit on the
 * number of short-lived keys, and a separate limit for all other keys.
 */
const SHORT_KEY_LIFETIME_MS = 3_600_000;

/**
 * A key stores a job id for each duplicate in its submission. To bound that memory, every so many duplicates count as
 * one more key against the limit. Changing this needs a new feature level.
 */
const DUPLICATES_PER_KEY = 10;

function extraWeightOf({ duplicates }: KeyedSubmission): number {
  return duplicates === undefined ? 0 : Math.floor(Object.keys(duplicates).length / DUPLICATES_PER_KEY);
}

/** The keys that share a limit, in order of expiry. */
class KeyExpiry extends TimerIndex {
  /** How many more keys the stored duplicates count as. */
  extraWeight = 0;
}

/**
 * The idempotency keys that were added below feature level 13. Short-lived keys and other keys have a limit each, at
 * which the keys closest to expiry are dropped. From level 13 no key is added here, so the remaining ones all last until
 * they expire.
 */
export class EarlierKeys {
  private readonly byKey = new Map<string, KeyEntry>();
  private readonly expiry = new KeyExpiry();
  private readonly shortExpiry = new KeyExpiry();

  constructor(
    private readonly maxKeys: number,
    private readonly lifetimeMs: number,
    private readonly rows: RowTable<KeyEntry>,
  ) {}

  find(key: string, nowMs: number): KeyedSubmission | undefined {
    this.forgetExpired(nowMs);
    return this.byKey.get(key)?.submission;
  }

  /**
   * Whether the key is known and has not expired. Unlike `find`, this never changes the state, so read-only queries may
   * call it.
   */
  has(key: string, nowMs: number): boolean {
    return (this.byKey.get(key)?.dueMs ?? 0) > nowMs;
  }

  /**
   * Stores a submission's idempotency key. The key must be new, and `submission.order` must be higher than that of
   * every key added before.
   */
  add(submission: KeyedSubmission): void {
    const entry = new KeyEntry(submission);
    this.keep(entry);
    if (extraWeightOf(submission) === 0) this.rows.add(entry);
    else this.rows.addAlone(entry);
    const expiry = this.expiryOf(entry);
    while (expiry.size + expiry.extraWeight > this.maxKeys) this.forget(expiry.firstDue(Infinity) as KeyEntry);
  }

  /** How many idempotency keys are stored, as `[longLived, shortLived]`. Used by invariant checks. */
  get sizes(): readonly number[] {
    return [this.expiry.size, this.shortExpiry.size];
  }

  private expiryOf({ submission: { lifetimeMs } }: KeyEntry): KeyExpiry {
    return lifetimeMs !== undefined && lifetimeMs <= SHORT_KEY_LIFETIME_MS ? this.shortExpiry : this.expiry;
  }

  /** Restores a key from a checkpoint. Returns undefined if the key already exists. */
  restore(submission: KeyedSubmission): KeyEntry | undefined {
    if (this.byKey.has(submission.key)) return undefined;
    const entry = new KeyEntry(submission);
    this.keep(entry);
    return entry;
  }

  private keep(entry: KeyEntry): void {
    const { key, atMs, lifetimeMs } = entry.submission;
    this.byKey.set(key, entry);
    this.expiryOf(entry).extraWeight += extraWeightOf(entry.submission);
    this.expiryOf(entry).set(entry, atMs + (lifetimeMs ?? this.lifetimeMs));
  }

  private forgetExpired(nowMs: number): void {
    for (const expiry of [this.expiry, this.shortExpiry]) {
      for (let expired = expiry.firstDue(nowMs); expired !== undefined; expired = expiry.firstDue(nowMs)) {
        this.forget(expired as KeyEntry);
      }
    }
  }

  private forget(entry: KeyEntry): void {
    this.expiryOf(entry).set(entry, undefined);
    this.expiryOf(entry).extraWeight -= extraWeightOf(entry.submission);
    this.byKey.delete(entry.submission.key);
    this.rows.remove(entry);
  }
}
