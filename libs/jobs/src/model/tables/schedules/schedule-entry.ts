import { jobSource, jobSpec } from '../../records/jobs/job.js';
import type { JobSource, JobSpec } from '../../records/jobs/job.js';
import { keptRuns } from '../../records/schedules/kept-runs.js';
import type { KeptRuns } from '../../records/schedules/kept-runs.js';
import { refusedDeliveries } from '../../records/schedules/refused-deliveries.js';
import type { RefusedDeliveries } from '../../records/schedules/refused-deliveries.js';
import { added, count, flag, text } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { firingDecision, scheduleResults, scheduleRules, timerProgress } from '../../records/schedules/schedule.js';
import type {
  CountedOutcome,
  FiringDecision,
  ScheduleRecord,
  ScheduleResults,
  ScheduleRules,
  ScheduleSpec,
  TimerProgress,
} from '../../records/schedules/schedule.js';
import { Row } from '../../rows/rows.js';
import type { RowKind } from '../../rows/rows.js';
import { previousWebhookKey } from '../../records/schedules/webhook.js';
import type { PreviousWebhookKey } from '../../records/schedules/webhook.js';
import { ScheduleLedger } from './schedule-ledger.js';
import { runDays } from '../../records/schedules/run-days.js';
import type { RunDays } from '../../records/schedules/run-days.js';

const scheduleRow = record({
  scheduleId: text,
  createdAtMs: count,
  rules: scheduleRules,
  job: jobSpec,
  revision: count,
  paused: flag,
  pauseReason: text,
  changedAtMs: count,
  principal: text,
  decidedThroughMs: count,
  counts: record({ fired: count, caughtUp: count, skipped: count, missed: count }),
  ledger: list(firingDecision),
  source: added(jobSource),
  results: added(scheduleResults),
  previousWebhookKey: added(previousWebhookKey),
  kept: added(keptRuns, 'kept'),
  refusedDeliveries: added(refusedDeliveries, 'refusedDeliveries'),
  days: added(runDays, 'days'),
  progress: added(timerProgress, 'progress'),
  backfillCount: added(count, 'backfillCount'),
});
/** The replicated data of a schedule. */
export type ScheduleRow = ValueOf<typeof scheduleRow>;

export type DecisionCounts = Record<CountedOutcome, number>;

/**
 * The mutable form of a schedule, used inside the state machine. Queries get an immutable {@link ScheduleRecord}
 * instead.
 */
export class ScheduleEntry extends Row {
  revision = 0;
  paused = false;
  pauseReason = '';
  changedAtMs = 0;
  principal = '';
  /** Who submitted the schedule's definition and from which file, as the client reported it. */
  source: JobSource | undefined = undefined;
  results: ScheduleResults | undefined = undefined;
  previousWebhookKey: PreviousWebhookKey | undefined = undefined;
  refusedDeliveries: RefusedDeliveries | undefined = undefined;
  decidedThroughMs = 0;
  progress: TimerProgress | undefined = undefined;
  counts: DecisionCounts = { fired: 0, caughtUp: 0, skipped: 0, missed: 0 };
  backfillCount: number | undefined = undefined;
  ledger = ScheduleLedger.EMPTY;
  /** Undefined until the schedule runs or changes at feature level 13. The ledger names its kept runs until then. */
  kept: KeptRuns | undefined = undefined;
  /** Undefined until the schedule has a run at feature level 13. Read it with `daysOf`. */
  days: RunDays | undefined = undefined;

  constructor(
    readonly scheduleId: string,
    public createdAtMs: number,
    public rules: ScheduleRules,
    public job: JobSpec,
  ) {
    super();
  }

  get spec(): ScheduleSpec {
    return { ...this.rules, job: this.job };
  }

  record(decision: FiringDecision): void {
    if (decision.outcome !== 'notTaken') this.counts = counted(this.counts, decision.outcome, decision.count);
    this.ledger = this.ledger.with(decision);
  }

  toRecord(): ScheduleRecord {
    const { ledger } = this;
    return {
      scheduleId: this.scheduleId,
      spec: this.spec,
      revision: this.revision,
      paused: this.paused,
      pauseReason: this.pauseReason,
      createdAtMs: this.createdAtMs,
      changedAtMs: this.changedAtMs,
      principal: this.principal,
      source: this.source,
      results: this.results,
      previousWebhookKey: this.previousWebhookKey,
      ...(this.refusedDeliveries && { refusedDeliveries: this.refusedDeliveries }),
      decidedThroughMs: this.decidedThroughMs,
      ...(this.progress && { progress: this.progress }),
      ...(this.days?.frequency && { frequency: this.days.frequency }),
      counts: { ...this.counts },
      ...(this.backfillCount && { backfillCount: this.backfillCount }),
      // `ledger` is the history of the schedule's recent runs. It is decoded only on access, because most queries don't
      // need it.
      get ledger() {
        return ledger.decisions();
      },
    };
  }

  toRow(): ScheduleRow {
    const { scheduleId, createdAtMs, rules, job, revision, paused, pauseReason, changedAtMs } = this;
    const { principal, decidedThroughMs, counts, source, results, previousWebhookKey, kept } = this;
    const set = { scheduleId, createdAtMs, rules, job, revision, paused, pauseReason, changedAtMs };
    const row = { ...set, principal, decidedThroughMs, counts, ledger: this.ledger.decisions() };
    return {
      ...row,
      ...(source && { source }),
      ...(results && { results }),
      ...(previousWebhookKey && { previousWebhookKey }),
      ...(kept && { kept }),
      ...(this.days && { days: this.days }),
      ...(this.backfillCount && { backfillCount: this.backfillCount }),
      ...(this.progress && { progress: this.progress }),
      ...(this.refusedDeliveries && { refusedDeliveries: this.refusedDeliveries }),
    };
  }

  /** Rebuilds a schedule from its stored form, as produced by `toRow`. */
  static of({ scheduleId, createdAtMs, rules, job, ledger, ...row }: ScheduleRow): ScheduleEntry {
    const schedule = new ScheduleEntry(scheduleId, createdAtMs, rules, job);
    return Object.assign(schedule, row, { ledger: ScheduleLedger.of(ledger) });
  }
}

export const SCHEDULE_ROWS: RowKind<ScheduleEntry, ScheduleRow> = {
  letter: 't',
  shape: scheduleRow,
  valueOf: (schedule) => schedule.toRow(),
  rowsPerPage: 4,
};

function counted(counts: DecisionCounts, outcome: CountedOutcome, count: number): DecisionCounts {
  return { ...counts, [outcome]: counts[outcome] + count };
}
