import type { JobsState } from '../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../model/records/jobs/job.js';
import { MAX_KEPT_ATTEMPTS } from '../model/records/options.js';
import { isSuspensionConsistent } from '../model/records/journals/journal.js';
import { waitProperties } from '../model/records/jobs/wait-reasons.js';
import { readPage } from '../model/rows/page-records.js';
import { isPackable, JOB_ROWS } from '../model/storage/job-entry.js';
import type { JobEntry, JobRow } from '../model/storage/job-entry.js';
import { hasOnlyPlainTexts } from '../model/storage/job-pack.js';
import { checkStoredHashes, isStoredPack, readStoredPack, rowsOfPack } from '../model/storage/stored-pack.js';
import type { LoadedPack } from '../model/storage/stored-pack.js';
import { hasChildren } from '../model/tables/jobs/parents.js';
import { check, requireRestored } from './checks.js';

/** How thoroughly a checkpoint is checked while it is read. */
export interface RestoreChecks {
  /**
   * Whether every packed job is hashed again, which takes much longer. Otherwise the hashes that are stored with a
   * pack are trusted if the pack's checksum is right (ADR 0073).
   */
  readonly rehashesAllJobs: boolean;
}

/**
 * One in this many packs is always hashed again, starting with the first. A checksum can't show that this program reads
 * or hashes jobs differently from the one that wrote them.
 */
const REHASHED_PACK_INTERVAL = 64;

/** Restores the pages of jobs, and lists the jobs that have to be linked to other records afterwards. */
export class JobsOfCheckpoint {
  readonly active: JobEntry[] = [];
  readonly finished: JobEntry[] = [];
  readonly liveChildren: JobEntry[] = [];
  private packCount = 0;

  constructor(
    private readonly state: JobsState,
    private readonly checks: RestoreChecks,
  ) {}

  /** Returns false for a duplicate or malformed page. Throws `recordDamaged` for invalid jobs. */
  restorePage(number: number, value: unknown): boolean {
    if (!isStoredPack(value)) {
      const rows = readPage(JOB_ROWS, value);
      return rows !== undefined && this.restore(number, undefined, rows);
    }
    const stored = readStoredPack(value);
    check(stored.groupId === this.state.options.groupId, `is of group ${stored.groupId}`);
    if (!stored.hasCurrentHashes) return this.restore(number, undefined, rowsOfPack(stored));
    if (this.checks.rehashesAllJobs || this.packCount % REHASHED_PACK_INTERVAL === 0) checkStoredHashes(stored);
    this.packCount += 1;
    for (const { fields } of stored.jobs) checkRow(fields);
    return this.restore(number, stored, stored.otherRows);
  }

  private restore(number: number, stored: LoadedPack | undefined, rows: readonly JobRow[]): boolean {
    const others = rows.map((row) => this.entryOf(row));
    const packed = this.state.jobRows.restore(number, stored, others);
    if (packed === undefined) return false;
    const hasPlainTexts = stored !== undefined && hasOnlyPlainTexts(stored.pack);
    return packed.every((job) => this.index(job, hasPlainTexts)) && others.every((job) => this.index(job));
  }

  private entryOf(row: JobRow): JobEntry {
    checkRow(row);
    const { jobs, specs } = this.state;
    // A job that is about to be packed gains nothing from sharing its spec.
    return requireRestored(jobs.entryOf(row, isPackable(row) ? specs.classify(row.spec) : specs.share(row.spec)));
  }

  /** Returns false if the job's id is taken. */
  private index(job: JobEntry, hasPlainTexts = false): boolean {
    const { state } = this;
    if (job.finishedOrder > 0) {
      this.finished.push(job);
      return state.jobs.restore(job);
    }
    if (job.activeAttempt !== undefined) this.active.push(job);
    if (job.part === undefined) state.bundles.retain(job.specWithoutPackedPayload);
    else this.liveChildren.push(job);
    state.backlog.add(job, hasPlainTexts);
    if (job.state === 'running' && hasChildren(job)) state.parents.addRunning(job);
    return state.jobs.restore(job);
  }
}

/** Checks that a job's state is consistent with its other fields, because the job table relies on that. */
function checkRow(row: JobRow): void {
  const { state, attempts, parts, waitReason, waitsUntilMs = 0, finishedOrder = 0, firing } = row;
  check(attempts.length <= MAX_KEPT_ATTEMPTS, 'has too many attempts');
  let isActive = false;
  for (const attempt of attempts) {
    check(!isActive, 'has an active attempt before the last');
    check(attempt.end === undefined || attempt.end.outcome === attempt.state, 'has an attempt with two ends');
    isActive = attempt.end === undefined;
  }
  const isWithWorker = parts === undefined && (state === 'assigned' || state === 'running');
  check(isActive === isWithWorker, 'has a state that its attempts deny');
  check((waitReason !== undefined) === (state === 'waiting'), 'has a state that its wait denies');
  check(waitReason !== 'overlap' || firing !== undefined, 'waits for others that it has none of');
  check(isSuspensionConsistent(row), 'has a wait that its journal denies');
  const { endTime } = waitProperties(waitReason);
  check(endTime === 'optional' || endTime === (waitsUntilMs > 0 ? 'always' : 'never'), 'has a wait without its end');
  check(finishedOrder > 0 === FINAL_JOB_STATES.has(state), 'has a state that its end denies');
}
