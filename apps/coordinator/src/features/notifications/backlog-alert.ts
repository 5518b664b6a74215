import { isRecovering } from '@synod/jobs';
import type { BacklogUsage, IncidentRecord, KeysView, ReviewIncidents } from '@synod/jobs';
import { backlogWarnings, keyRoomWarnings, warningText } from '../backlog/index.js';
import type { MemberMemory } from '../backlog/index.js';

/** How far below its thresholds the backlog must fall to end the alert, so that a hovering backlog is one incident. */
const RECOVERY_MARGIN = 0.1;

/** Decides when the leader raises and clears the alert about the backlog and the room for keys. */
export class BacklogAlert {
  private isReported = false;

  constructor(
    private readonly leader: MemberMemory,
    private readonly keys: Pick<KeysView, 'pools' | 'reservations'>,
  ) {}

  /** Makes the next review report an ongoing problem again. */
  reset(): void {
    this.isReported = false;
  }

  /** Returns what to propose, or undefined if there is no news. */
  review(usage: BacklogUsage, incidents: readonly IncidentRecord[]): ReviewIncidents['backlog'] {
    if (this.warnings(usage, RECOVERY_MARGIN).length === 0) {
      this.isReported = false;
      return incidents.some(isActiveBacklogAlert) ? { warnings: [] } : undefined;
    }
    const warnings = this.warnings(usage, 0);
    if (this.isReported || warnings.length === 0) return undefined;
    this.isReported = true;
    return { warnings };
  }

  private warnings(usage: BacklogUsage, margin: number): string[] {
    const ofKeys = keyRoomWarnings(this.keys, () => true, margin);
    return [...backlogWarnings(usage, [this.leader], margin), ...ofKeys].map(warningText);
  }
}

function isActiveBacklogAlert(incident: IncidentRecord): boolean {
  return incident.subject.kind === 'backlog' && !incident.isOver && !isRecovering(incident);
}
