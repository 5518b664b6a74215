import { added, count, integer, optional, text } from '../../record-declarations/cells.js';
import { list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { Row } from '../rows/rows.js';
import type { RowKind, RowTable } from '../rows/rows.js';
import { jobOrder } from '../records/jobs/sweep.js';

const releaseProgress = record({
  /** The oldest job that has not been checked yet. */
  next: jobOrder,
  /** Jobs from this id on were created after the release had started. */
  firstNew: jobOrder,
  failedJobs: count,
});
export type ReleaseProgress = ValueOf<typeof releaseProgress>;

const assignedJob = record({
  jobId: text,
  /** If set, `jobId` names a workflow or an array, and this is the index of a child whose job did not exist yet. */
  part: optional(count),
});
export type AssignedJob = ValueOf<typeof assignedJob>;

const omittedAssignments = record({
  jobs: list(assignedJob),
  /** For each schedule, the latest scheduled time whose job was both created and assigned by omitted entries. */
  runs: list(record({ scheduleId: text, nominalMs: integer })),
});
/** The `atMostOnce` work that the entries which a recovery left out may have assigned to workers. */
export type OmittedAssignments = ValueOf<typeof omittedAssignments>;

const recovery = record({
  /** The first slot of the former cluster's log that was left out. */
  beforeSlot: count,
  /** Absent if some omitted entries are unknown, so that any job may have been assigned. */
  assigned: optional(omittedAssignments),
});
/** Describes a recovery that continues from the state before one log entry. */
export type Recovery = ValueOf<typeof recovery>;

const hold = record({
  /**
   * The state machine's time when the backup was taken. After a restore, the state machine's clock stands still at this
   * time until an operator releases the cluster to run jobs again.
   */
  backupMs: count,
  /** The wall-clock time at which the group was restored. */
  restoredAtMs: count,
  /**
   * How long an attempt may keep running without contact with the cluster: the longest `lostAfterMs` among the
   * unfinished jobs. This matters because workers may still run attempts that began after the backup, and the restored
   * cluster doesn't know about those.
   */
  lostAfterMs: count,
  /** Present once a release has started that needs more than one command. */
  progress: added(releaseProgress),
  /** Present if the state comes from a recovery before a slot, and not from a backup. Available since feature level 13. */
  recovery: added(recovery, 'recovery'),
});
/**
 * Describes the pause of a cluster that was restored from a backup, or recovered to the state before a log entry. The
 * cluster starts no jobs until an operator ends the pause.
 */
export type Hold = ValueOf<typeof hold>;

export class HoldEntry extends Row {
  constructor(readonly hold: Hold) {
    super();
  }
}

export const HOLD_ROWS: RowKind<HoldEntry, Hold> = {
  letter: 'h',
  shape: hold,
  valueOf: (entry) => entry.hold,
  rowsPerPage: 1,
};

/** Stores whether the cluster is on hold, that is, restored from a backup and waiting for an operator to release it. */
export class HoldRow {
  private entry: HoldEntry | undefined = undefined;

  constructor(private readonly rows: RowTable<HoldEntry>) {}

  get hold(): Hold | undefined {
    return this.entry?.hold;
  }

  begin(value: Hold): void {
    this.end();
    this.entry = new HoldEntry(value);
    this.rows.add(this.entry);
  }

  end(): void {
    if (this.entry !== undefined) this.rows.remove(this.entry);
    this.entry = undefined;
  }

  /**
   * Loads from a checkpoint the record which says that the cluster is paused after a restore. Returns undefined if that
   * record is already loaded.
   */
  restore(value: Hold): HoldEntry | undefined {
    if (this.entry !== undefined) return undefined;
    this.entry = new HoldEntry(value);
    return this.entry;
  }
}
