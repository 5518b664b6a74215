import { count, integer, optional, text } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { Row } from '../../../checkpoints/rows.js';
import type { RowKind, RowTable } from '../../../checkpoints/rows.js';
import { TimerIndex } from '../../../collections/timer-index.js';
import type { Timed } from '../../../collections/timer-index.js';

const keyRow = record({
  key: text,
  /** Hash of what was submitted; 0 and 0 of keys from before feature level 4, which fit any submission of as many jobs. */
  specsHashA: integer,
  specsHashB: integer,
  slot: count,
  firstIndex: count,
  count,
  atMs: count,
  /** Place in the order of the keys. Slot and first index don't give it: a submission without jobs takes no index. */
  order: count,
  /** For how long it is remembered; absent: as long as the state machine's options say. */
  lifetimeMs: optional(count),
});
/** What a submission under a key was: the hash of its specs, and the jobs it made. */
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

/** Keys that are to be remembered for no longer than this are bounded by themselves. */
export const SHORT_KEY_LIFETIME_MS = 3_600_000;

/**
 * Idempotency keys of submissions, forgotten by applied time, and above their number: those that would be forgotten first anyway go.
 *
 * Client libraries make a key for each submission, to repeat it when its answer is lost, and ask for a short life. Those are counted
 * apart, or thousands a second would push out what people gave a key that is to live for a day.
 */
export class IdempotencyKeys {
  private readonly byKey = new Map<string, KeyEntry>();
  private readonly expiry = new TimerIndex();
  private readonly shortExpiry = new TimerIndex();

  constructor(
    private readonly maxKeys: number,
    private readonly lifetimeMs: number,
    private readonly rows: RowTable<KeyEntry>,
  ) {}

  get size(): number {
    return this.byKey.size;
  }

  find(key: string, nowMs: number): KeyedSubmission | undefined {
    this.forgetExpired(nowMs);
    return this.byKey.get(key)?.submission;
  }

  /** For readers: unlike `find`, it forgets nothing. */
  has(key: string, nowMs: number): boolean {
    return (this.byKey.get(key)?.dueMs ?? 0) > nowMs;
  }

  /** The key must not be known; orders rise. */
  add(submission: KeyedSubmission): void {
    const entry = new KeyEntry(submission);
    this.keep(entry);
    this.rows.add(entry);
    const expiry = this.expiryOf(entry);
    while (expiry.size > this.maxKeys) this.forget(expiry.firstDue(Infinity) as KeyEntry);
  }

  /** Keys of either life, for checks. */
  get sizes(): readonly number[] {
    return [this.expiry.size, this.shortExpiry.size];
  }

  private expiryOf({ submission: { lifetimeMs } }: KeyEntry): TimerIndex {
    return lifetimeMs !== undefined && lifetimeMs <= SHORT_KEY_LIFETIME_MS ? this.shortExpiry : this.expiry;
  }

  /** A row of a checkpoint; undefined when the key is there already. */
  restore(submission: KeyedSubmission): KeyEntry | undefined {
    if (this.byKey.has(submission.key)) return undefined;
    const entry = new KeyEntry(submission);
    this.keep(entry);
    return entry;
  }

  private keep(entry: KeyEntry): void {
    const { key, atMs, lifetimeMs } = entry.submission;
    this.byKey.set(key, entry);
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
    this.byKey.delete(entry.submission.key);
    this.rows.remove(entry);
  }
}
