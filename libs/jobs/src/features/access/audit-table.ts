import { auditRecord } from './audit.js';
import type { AuditRecord, AuditSubject } from './audit.js';
import { writeOne } from '../../record-declarations/shape.js';
import { Row } from '../../checkpoints/rows.js';
import type { RowKind, RowTable } from '../../checkpoints/rows.js';

// Each subject has bounds of its own, so that a flood of submissions or cancellations doesn't push out who made a token.
export const MAX_AUDIT_RECORDS = 5_000;
const MAX_CHARACTERS = 4 * 1024 * 1024;
/** What is repeated within a minute is counted in one record. */
const FOLD_MS = 60_000;

export class AuditEntry extends Row {
  /** Without the count, which changes: a replica that read the record from a checkpoint has to find the same. */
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

interface Section {
  /** Oldest first. */
  readonly entries: AuditEntry[];
  characters: number;
}

/** The newest records of who did what. */
export class AuditTable {
  private readonly sections = new Map<AuditSubject, Section>();
  /** The newest record for each {@link foldKey}. */
  private readonly foldable = new Map<string, AuditEntry>();
  private restored: AuditEntry[] = [];
  private lastSequence = 0;

  constructor(private readonly rows: RowTable<AuditEntry>) {}

  add(record: Omit<AuditRecord, 'sequence'>): void {
    const same = this.foldable.get(foldKey(record));
    if (same !== undefined && record.atMs < same.record.atMs + FOLD_MS) {
      same.record = { ...same.record, count: same.record.count + record.count };
      return this.rows.change(same);
    }
    const entry = new AuditEntry({ sequence: this.lastSequence + 1, ...record });
    this.rows.add(entry);
    const section = this.file(entry);
    const { entries } = section;
    while (entries.length > MAX_AUDIT_RECORDS || (entries.length > 1 && section.characters > MAX_CHARACTERS))
      this.dropOldest(section);
  }

  /** Newest first. */
  find(matches: (record: AuditRecord) => boolean, limit: number): readonly AuditRecord[] {
    const newest = [...this.sections.values()].flatMap(({ entries }) =>
      entries.filter(({ record }) => matches(record)).slice(-limit),
    );
    return newest
      .map(({ record }) => record)
      .sort((left, right) => right.sequence - left.sequence)
      .slice(0, limit);
  }

  /** A row of a checkpoint; they come in any order. */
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
    const section = this.sections.get(record.subject) ?? { entries: [], characters: 0 };
    this.sections.set(record.subject, section);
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

/** Submissions come by the thousand, and clients repeat requests by themselves. Empty for all else, whose order matters. */
function foldKey({ principal, address, action, target, detail }: Omit<AuditRecord, 'sequence'>): string {
  return action === 'submitted' || action === 'requested' ? `${principal}\n${address}\n${target}\n${detail}` : '';
}

/** Whether a record of a checkpoint is a page of the audit. */
export function isAuditPage(key: string): boolean {
  return key.startsWith(`${AUDIT_ROWS.letter}/`);
}
