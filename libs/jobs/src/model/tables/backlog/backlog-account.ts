import { KeyedRow, keyedRowKind } from '../../rows/keyed-rows.js';
import type { RowTable } from '../../rows/rows.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { attemptsCharge, jobCharge, resultsCharge } from '../../storage/charges.js';
import { CalledCharges } from './called-charges.js';
import { FanOutCharges } from './fan-out-charges.js';
import { MemoryAccount } from './memory-account.js';
import { SharedCharges } from './shared-charges.js';
import { backlogSettings } from '../../records/queues/backlog.js';
import type { BacklogSettings, MemoryLimit } from '../../records/queues/backlog.js';

/** The budget until an admin sets one. Changing it needs a new feature level. */
const DEFAULT_BUDGET_BYTES = 4 * 2 ** 30;
const NO_LIMITS: readonly MemoryLimit[] = [];

export const BACKLOG_ROWS = keyedRowKind('e', backlogSettings);

/**
 * The budget for unfinished jobs, and the sum of their charges. Only the limits are stored: a restore adds up the charges
 * again. The sum is kept at every feature level, so that it is right when the budget comes into force.
 */
export class BacklogAccount {
  private chargedBytes = 0;
  readonly shared = new SharedCharges();
  readonly called = new CalledCharges();
  readonly fanOuts = new FanOutCharges();
  readonly memory = new MemoryAccount();
  private settings: KeyedRow<BacklogSettings> | undefined = undefined;
  private readonly resultsResized = (units: number): void => {
    this.adjust(resultsCharge(units));
    this.memory.countResults(resultsCharge(units));
  };

  constructor(private readonly rows: RowTable<KeyedRow<BacklogSettings>>) {}

  get usedBytes(): number {
    return this.chargedBytes + this.shared.bytes;
  }

  get budgetBytes(): number {
    return this.settings?.value.budgetBytes ?? DEFAULT_BUDGET_BYTES;
  }

  get memoryLimits(): readonly MemoryLimit[] {
    return this.settings?.value.memoryLimits ?? NO_LIMITS;
  }

  /**
   * Charges a job that has been created, reopened, replaced or restored. A caller that knows that the job has only plain
   * texts (see `hasOnlyPlainTexts`) saves the search for characters that take more than one byte.
   */
  add(job: JobEntry, hasPlainTexts = false): void {
    const charge = jobCharge(job);
    this.chargedBytes += charge;
    this.memory.countJob(job, charge, 1, hasPlainTexts);
    this.shared.count(job, 1);
    this.called.count(job, 1);
    if (job.part !== undefined) this.fanOuts.count(job, 1);
    if (job.parts !== undefined) job.parts.onResize = this.resultsResized;
  }

  /** Takes back the charge of a job that finishes or is about to be replaced. */
  remove(job: JobEntry): void {
    const charge = jobCharge(job);
    this.chargedBytes -= charge;
    this.memory.countJob(job, charge, -1);
    this.shared.count(job, -1);
    this.called.count(job, -1);
    if (job.part !== undefined) this.fanOuts.count(job, -1);
    if (job.parts !== undefined) job.parts.onResize = undefined;
  }

  /**
   * Takes back the charges of a job's attempts and journal before they change (-1), and adds them again afterwards (1).
   */
  countAttempts(job: JobEntry, sign: 1 | -1): void {
    if (job.attempts.length === 0 && job.journal === undefined) return;
    this.chargedBytes += sign * attemptsCharge(job);
    this.memory.countAttempts(job, sign);
  }

  /** Records that a charge has grown, or shrunk if `bytes` is negative. */
  adjust(bytes: number): void {
    this.chargedBytes += bytes;
  }

  setBudget(budgetBytes: number): void {
    this.store({ ...this.settings?.value, budgetBytes });
  }

  setMemoryLimits(memoryLimits: readonly MemoryLimit[]): void {
    this.store({ budgetBytes: this.budgetBytes, memoryLimits });
  }

  /** Loads the settings from a checkpoint. Returns undefined if they are already loaded. */
  restore(settings: BacklogSettings): KeyedRow<BacklogSettings> | undefined {
    if (this.settings !== undefined) return undefined;
    this.settings = new KeyedRow(settings);
    return this.settings;
  }

  private store(settings: BacklogSettings): void {
    if (this.settings !== undefined) this.rows.remove(this.settings);
    this.settings = new KeyedRow(settings);
    this.rows.add(this.settings);
  }
}
