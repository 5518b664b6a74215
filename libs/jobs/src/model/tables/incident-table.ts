import type { IncidentRecord } from '../records/cluster/notification.js';
import type { KeyedRow } from '../rows/keyed-rows.js';
import { SharedRows } from '../rows/shared-rows.js';

/** The incidents, with an index by subject that spares a lookup for each notification. */
export class IncidentTable extends SharedRows<string, IncidentRecord> {
  private readonly keysBySubjectId = new Map<string, Set<string>>();

  /** Whether any incident, open or over, has a subject with this id. */
  hasSubjectId(id: string): boolean {
    return this.keysBySubjectId.has(id);
  }

  override set(incident: IncidentRecord): void {
    super.set(incident);
    this.indexSubject(incident);
  }

  override restore(incident: IncidentRecord): KeyedRow<IncidentRecord> | undefined {
    this.indexSubject(incident);
    return super.restore(incident);
  }

  override delete(incident: IncidentRecord): void {
    super.delete(incident);
    const keys = this.keysBySubjectId.get(incident.subject.id);
    keys?.delete(this.keyOf(incident));
    if (keys?.size === 0) this.keysBySubjectId.delete(incident.subject.id);
  }

  private indexSubject(incident: IncidentRecord): void {
    const keys = this.keysBySubjectId.get(incident.subject.id) ?? new Set<string>();
    this.keysBySubjectId.set(incident.subject.id, keys.add(this.keyOf(incident)));
  }
}
