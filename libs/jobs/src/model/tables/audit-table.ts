import { FairPool } from '@synod/base';
import { OrderedSequence } from '../../collections/ordered-sequence.js';
import { auditRecord } from '../records/cluster/audit.js';
import type { AuditRecord, AuditSubject } from '../records/cluster/audit.js';
import { writeOne } from '../../record-declarations/shape.js';
import { Row } from '../rows/rows.js';
import type { RowKind, RowTable } from '../rows/rows.js';
import { DELIVERY_AUDIT_ACTION } from '../records/schedules/webhook.js';

// The two limits below apply separately to each category of audit record. That way, a flood of records about job
// submissions can't push out the records about access tokens.
export const MAX_AUDIT_RECORDS = 5_000;
const MAX_CHARACTERS = 4 * 1024 * 1024;
/** Repeats of the same submission or request within this time share one audit record, which counts them. */
const FOLD_MS = 60_000;

export class AuditEntry extends Row {
  /**
   * The length of the encoded audit record, which counts towards the audit log's size limit. The record's repeat
   * `count` is taken as 0, because it can grow later. Otherwise a replica that restores the record from a checkpoint
   * would compute a different length than the other replicas.
   */
  readonly characters: number;

  constructor(public record: AuditRecord) {
    super();
    this.characters = JSON.stringify(writeOne(auditRecord, { ...record, count: 0 })).length;
  }
}

export const AUDIT_ROWS: RowKind<AuditEntry, AuditRecord> = {
  letter: 'u',
  shape: auditRecord,
  valueOf: (entry) => entry.record,
  rowsPerPage: 16,
};

type AuditCategory = AuditSubject | 'delivery' | 'signal';

/** The audit records of one category. */
class Section {
  readonly oldestFirst = new OrderedSequence<AuditEntry, AuditEntry>(
    (left, right) => left.record.sequence < right.record.sequence,
  );
  readonly pool = new FairPool<AuditEntry>({
    userOf: ({ record }) => userOf(record),
    orderOf: ({ record }) => record.sequence,
    sizeOf: ({ characters }) => characters,
  });
}

interface AddOptions {
  /** Whether the record gets a checkpoint record of its own. */
  readonly alone: boolean;
  /** Whether a full category drops the records of its largest user. Otherwise it drops its oldest records. */
  readonly isFair: boolean;
  /** Whether the time can be reset. A repeat is then not counted in a record with a later time. */
  readonly canTimeFall?: boolean;
}

/** The audit log: a bounded list of the most recent actions by users. */
export class AuditTable {
  private readonly sections = new Map<AuditCategory, Section>();
  /**
   * The newest audit record for each {@link foldKey}, a key that is equal for repeats of the same action. A repeat
   * increases that record's `count` instead of adding a new record.
   */
  private readonly foldable = new Map<string, AuditEntry>();
  private restored: AuditEntry[] = [];
  private lastSequence = 0;

  constructor(private readonly rows: RowTable<AuditEntry>) {}

  /** Adds a record to the audit log. The new record is kept however large it is, at least until the next one comes. */
  add(record: Omit<AuditRecord, 'sequence'>, { alone, isFair, canTimeFall }: AddOptions): void {
    const same = this.foldable.get(foldKey(record));
    const sinceMs = record.atMs - (same?.record.atMs ?? 0);
    if (same !== undefined && sinceMs < FOLD_MS && (sinceMs >= 0 || !canTimeFall)) {
      // Object.assign is faster than a spread here: on Node 20 it is slow to spread the result of a spread.
      same.record = Object.assign({}, same.record, { count: same.record.count + record.count });
      return this.rows.change(same);
    }
    const entry = new AuditEntry({ sequence: this.lastSequence + 1, ...record });
    if (alone) this.rows.addAlone(entry);
    else this.rows.add(entry);
    const section = this.sectionOf(entry.record);
    if (isFair) this.makeRoom(section);
    this.file(entry);
    if (!isFair) this.dropOldest(section);
  }

  /** Returns the matching records, newest first. */
  find(matches: (record: AuditRecord) => boolean, limit: number): readonly AuditRecord[] {
    const newest = [...this.sections.values()].flatMap(({ oldestFirst }) =>
      [...oldestFirst.ascending()].filter(({ record }) => matches(record)).slice(-limit),
    );
    return newest
      .map(({ record }) => record)
      .sort((left, right) => right.sequence - left.sequence)
      .slice(0, limit);
  }

  /** Restores a record from a checkpoint. Records may arrive in any order. */
  restore(record: AuditRecord): AuditEntry {
    const entry = new AuditEntry(record);
    this.restored.push(entry);
    return entry;
  }

  finishRestore(): void {
    for (const entry of this.restored.sort((left, right) => left.record.sequence - right.record.sequence))
      this.file(entry);
    this.restored = [];
  }

  private sectionOf(record: AuditRecord): Section {
    const category = categoryOf(record);
    const section = this.sections.get(category) ?? new Section();
    this.sections.set(category, section);
    return section;
  }

  private file(entry: AuditEntry): void {
    const { record } = entry;
    const section = this.sectionOf(record);
    section.oldestFirst.insert(entry);
    section.pool.add(entry);
    this.lastSequence = record.sequence;
    const key = foldKey(record);
    if (key !== '') this.foldable.set(key, entry);
  }

  /** Drops the oldest records of the largest users, until the section is within its limits and can take one more. */
  private makeRoom(section: Section): void {
    for (;;) {
      const entry = section.pool.nextToEvict({ maxCount: MAX_AUDIT_RECORDS - 1, maxSize: MAX_CHARACTERS });
      if (entry === undefined) return;
      this.drop(section, entry);
    }
  }

  private dropOldest(section: Section): void {
    const { oldestFirst, pool } = section;
    while (pool.count > MAX_AUDIT_RECORDS || (pool.count > 1 && pool.size > MAX_CHARACTERS))
      this.drop(section, oldestFirst.first() as AuditEntry);
  }

  private drop(section: Section, entry: AuditEntry): void {
    section.oldestFirst.remove(entry);
    section.pool.remove(entry);
    const key = foldKey(entry.record);
    if (this.foldable.get(key) === entry) this.foldable.delete(key);
    this.rows.remove(entry);
  }
}

/**
 * Signals, such as approvals, have a category of their own, so that they also outlast a bulk action that spreads over
 * thousands of queues. A signal without a queue was recorded below feature level 13, and stays among the jobs.
 */
function categoryOf({ subject, action, queue }: AuditRecord): AuditCategory {
  if (action === DELIVERY_AUDIT_ACTION) return 'delivery';
  const isSignal = action === 'signalled' || action === 'rejected';
  return isSignal && queue !== undefined ? 'signal' : subject;
}

/** The actions whose target is a queue, or a schedule that may be started as often as a queue gets jobs. */
const SHARED_BY_TARGET: ReadonlySet<string> = new Set(['submitted', 'triggered', DELIVERY_AUDIT_ACTION]);

/**
 * Returns the user of the audit log that a record belongs to: one caller's actions of one kind in one queue. The caller
 * alone would not do, because all callers of an open cluster have the same name. Nor would the target, because every
 * record of a bulk action would then be a user of its own.
 */
function userOf({ subject, action, principal, target, queue = '' }: AuditRecord): string {
  const place = subject === 'queue' || SHARED_BY_TARGET.has(action) ? target : queue;
  return `${action}\n${principal}\n${place}`;
}

/**
 * Returns the key by which repeated actions are merged into one audit record. Only submissions, requests and webhook
 * deliveries are merged, because they repeat in large numbers. Other actions get an empty key and stay separate,
 * because their order matters.
 */
function foldKey({ principal, address, action, target, detail }: Omit<AuditRecord, 'sequence'>): string {
  if (action === DELIVERY_AUDIT_ACTION) return `${address}\n${target}`;
  return action === 'submitted' || action === 'requested' ? `${principal}\n${address}\n${target}\n${detail}` : '';
}

/** True if the checkpoint record with this key holds audit log entries. */
export function isAuditPage(key: string): boolean {
  return key.startsWith(`${AUDIT_ROWS.letter}/`);
}
