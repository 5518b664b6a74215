import { auditRecord } from '../records/audit.js';
import type { AuditRecord, AuditSubject } from '../records/audit.js';
import { writeOne } from '../../record-declarations/shape.js';
import { Row } from '../rows/rows.js';
import type { RowKind, RowTable } from '../rows/rows.js';
import { DELIVERY_AUDIT_ACTION } from '../records/webhook.js';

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

type AuditCategory = AuditSubject | 'delivery';

interface Section {
  /** The audit records of one category, oldest first. */
  readonly entries: AuditEntry[];
  characters: number;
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

  /** Adds a record to the audit log. If `alone` is true, it gets a checkpoint record of its own. */
  add(record: Omit<AuditRecord, 'sequence'>, alone = false): void {
    const same = this.foldable.get(foldKey(record));
    if (same !== undefined && record.atMs < same.record.atMs + FOLD_MS) {
      // Object.assign is faster than a spread here: on Node 20 it is slow to spread the result of a spread.
      same.record = Object.assign({}, same.record, { count: same.record.count + record.count });
      return this.rows.change(same);
    }
    const entry = new AuditEntry({ sequence: this.lastSequence + 1, ...record });
    if (alone) this.rows.addAlone(entry);
    else this.rows.add(entry);
    const section = this.file(entry);
    const { entries } = section;
    while (entries.length > MAX_AUDIT_RECORDS || (entries.length > 1 && section.characters > MAX_CHARACTERS))
      this.dropOldest(section);
  }

  /** Returns the matching records, newest first. */
  find(matches: (record: AuditRecord) => boolean, limit: number): readonly AuditRecord[] {
    const newest = [...this.sections.values()].flatMap(({ entries }) =>
      entries.filter(({ record }) => matches(record)).slice(-limit),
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

  private file(entry: AuditEntry): Section {
    const { record } = entry;
    const category = record.action === DELIVERY_AUDIT_ACTION ? 'delivery' : record.subject;
    const section = this.sections.get(category) ?? { entries: [], characters: 0 };
    this.sections.set(category, section);
    section.entries.push(entry);
    section.characters += entry.characters;
    this.lastSequence = record.sequence;
    const key = foldKey(record);
    if (key !== '') this.foldable.set(key, entry);
    return section;
  }

  private dropOldest(section: Section): void {
    const oldest = section.entries.shift() as AuditEntry;
    section.characters -= oldest.characters;
    const key = foldKey(oldest.record);
    if (this.foldable.get(key) === oldest) this.foldable.delete(key);
    this.rows.remove(oldest);
  }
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
