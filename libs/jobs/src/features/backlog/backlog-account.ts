import { KeyedRow, keyedRowKind } from '../../checkpoints/keyed-rows.js';
import type { RowTable } from '../../checkpoints/rows.js';
import type { JobEntry } from '../jobs/state/job-entry.js';
import { jobCharge, resultsCharge } from './charges.js';
import { SharedCharges } from './shared-charges.js';
import { backlogSettings } from './records.js';
import type { BacklogSettings } from './records.js';

/** The budget until an admin sets one. Changing it needs a new feature level. */
const DEFAULT_BUDGET_BYTES = 4 * 2 ** 30;

export const BACKLOG_ROWS = keyedRowKind('e', backlogSettings);

/**
 * The budget for unfinished jobs, and the sum of their charges. Only the budget is stored: a restore adds up the charges
 * again. The sum is kept at every feature level, so that it is right when the budget comes into force.
 */
export class BacklogAccount {
  private chargedBytes = 0;
  readonly shared = new SharedCharges();
  private settings: KeyedRow<BacklogSettings> | undefined = undefined;
  private readonly resultsResized = (units: number): void => this.adjust(resultsCharge(units));

  constructor(private readonly rows: RowTable<KeyedRow<BacklogSettings>>) {}

  get usedBytes(): number {
    return this.chargedBytes + this.shared.bytes;
  }

  get budgetBytes(): number {
    return this.settings?.value.budgetBytes ?? DEFAULT_BUDGET_BYTES;
  }

  /** Charges a job that has been created, reopened, replaced or restored. */
  add(job: JobEntry): void {
    this.chargedBytes += jobCharge(job);
    this.shared.count(job, 1);
    if (job.parts !== undefined) job.parts.onResize = this.resultsResized;
  }

  /** Takes back the charge of a job that finishes or is about to be replaced. */
  remove(job: JobEntry): void {
    this.chargedBytes -= jobCharge(job);
    this.shared.count(job, -1);
    if (job.parts !== undefined) job.parts.onResize = undefined;
  }

  /** Records that a charge has grown, or shrunk if `bytes` is negative. */
  adjust(bytes: number): void {
    this.chargedBytes += bytes;
  }

  setBudget(budgetBytes: number): void {
    if (this.settings !== undefined) this.rows.remove(this.settings);
    this.settings = new KeyedRow({ budgetBytes });
    this.rows.add(this.settings);
  }

  /** Loads the settings from a checkpoint. Returns undefined if they are already loaded. */
  restore(settings: BacklogSettings): KeyedRow<BacklogSettings> | undefined {
    if (this.settings !== undefined) return undefined;
    this.settings = new KeyedRow(settings);
    return this.settings;
  }
}
