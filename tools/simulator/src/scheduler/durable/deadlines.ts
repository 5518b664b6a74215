import { Violation } from '../../common/violation.js';

/** How many log entries the state machine may take for work that it spreads over several. */
const SLACK_ENTRIES = 50;

/** Tracks the jobs to which something must happen soon. */
export class Deadlines {
  /** For each such job, the slot since which it has been due. */
  private readonly dueSince = new Map<string, number>();

  constructor(private readonly rule: string) {}

  add(jobId: string, slot: number): void {
    if (!this.dueSince.has(jobId)) this.dueSince.set(jobId, slot);
  }

  /** Returns whether the job was due. */
  remove(jobId: string): boolean {
    return this.dueSince.delete(jobId);
  }

  check(slot: number): void {
    for (const [jobId, sinceSlot] of this.dueSince) {
      if (slot > sinceSlot + SLACK_ENTRIES) throw new Violation(this.rule, `${jobId} is due since slot ${sinceSlot}`);
    }
  }
}
