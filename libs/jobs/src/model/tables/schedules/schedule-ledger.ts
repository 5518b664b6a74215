import { assert } from '@synod/base';
import { mintJobId, parseJobId } from '../../records/jobs/job-id.js';
import { FIRING_ORIGINS } from '../../records/jobs/job.js';
import type { FiringOrigin } from '../../records/jobs/job.js';
import { FIRING_OUTCOMES, FIRING_REASONS, MAX_KEPT_DECISIONS } from '../../records/schedules/schedule.js';
import type { FiringDecision, FiringOutcome, FiringReason } from '../../records/schedules/schedule.js';

// Each decision about a schedule's run takes a few consecutive elements of one number array. The following constants
// are the offsets of a decision's fields within those elements.
const FROM_MS = 0;
const THROUGH_MS = 1;
const COUNT = 2;
const DECIDED_AT_MS = 3;
/**
 * An array offset within one stored decision. The element there holds the log-slot part of the created job's id, or 0
 * if no job was created.
 */
const JOB_SLOT = 4;
/**
 * An array offset within one stored decision. The element there holds the group and index parts of the created job's
 * id, packed into one number.
 */
const JOB_REST = 5;
/**
 * An array offset within one stored decision. The element there packs three enum indexes, one byte each: the decision's
 * `origin`, `outcome` and `reason`.
 */
const WORDS = 6;
const LINE = 7;
/** The number of distinct values of one byte. It is the base for packing several enum indexes into one number. */
const WORD = 256;
const INDEX = 2 ** 20;

/** The fields of a decision that are texts. Most decisions have none. */
type Texts = Pick<FiringDecision, 'workdays' | 'movedFrom'>;

/**
 * A schedule's recent history. Each entry is a decision: whether a due run was started, skipped or missed. The ledger
 * keeps the last {@link MAX_KEPT_DECISIONS} decisions, oldest first. It is immutable, so it can be shared without
 * copying.
 *
 * Decisions are stored as plain numbers in one array. As objects, the histories of 20,000 schedules would take 200 MB.
 */
export class ScheduleLedger {
  static readonly EMPTY = new ScheduleLedger(new Float64Array(0));

  private constructor(
    private readonly cells: Float64Array,
    /** The texts of each decision. Undefined as long as no decision has had any. */
    private readonly texts?: readonly (Texts | undefined)[],
  ) {}

  static of(decisions: readonly FiringDecision[]): ScheduleLedger {
    assert(decisions.length <= MAX_KEPT_DECISIONS, 'S4 ledgers are bounded');
    const cells = new Float64Array(decisions.length * LINE);
    for (const [at, decision] of decisions.entries()) write(cells, at, decision);
    const texts = decisions.map(textsOf);
    return new ScheduleLedger(cells, texts.some((it) => it !== undefined) ? texts : undefined);
  }

  get length(): number {
    return this.cells.length / LINE;
  }

  get bytes(): number {
    return this.cells.byteLength;
  }

  /** When the newest decision was made, or 0. */
  get lastDecidedAtMs(): number {
    return this.length === 0 ? 0 : this.cell(this.length - 1, DECIDED_AT_MS);
  }

  decisions(): FiringDecision[] {
    return Array.from({ length: this.length }, (_, at) => this.decision(at));
  }

  /**
   * Returns a copy of this schedule's history with `decision` added. Consecutive decisions that are alike and created
   * no job, such as a series of skipped runs, are merged into one entry with a count.
   */
  with(decision: FiringDecision): ScheduleLedger {
    const { length } = this;
    const last = length === 0 ? undefined : this.decision(length - 1);
    if (last !== undefined && isContinued(last, decision)) {
      const cells = this.cells.slice();
      const { throughMs, decidedAtMs } = decision;
      write(cells, length - 1, { ...last, throughMs, decidedAtMs, count: last.count + decision.count });
      return new ScheduleLedger(cells, this.texts);
    }
    const kept = Math.min(length, MAX_KEPT_DECISIONS - 1);
    const cells = new Float64Array((kept + 1) * LINE);
    cells.set(this.cells.subarray((length - kept) * LINE));
    write(cells, kept, decision);
    const texts = textsOf(decision);
    if (this.texts === undefined && texts === undefined) return new ScheduleLedger(cells);
    const keptTexts = Array.from({ length: kept }, (_, at) => this.texts?.[length - kept + at]);
    return new ScheduleLedger(cells, [...keptTexts, texts]);
  }

  /** Returns a copy in which no decision was made after `timeMs`. The scheduled times stay as they are. */
  rewoundTo(timeMs: number): ScheduleLedger {
    const cells = this.cells.map((cell, at) => (at % LINE === DECIDED_AT_MS ? Math.min(cell, timeMs) : cell));
    return new ScheduleLedger(cells, this.texts);
  }

  private decision(at: number): FiringDecision {
    const words = this.cell(at, WORDS);
    const slot = this.cell(at, JOB_SLOT);
    const rest = this.cell(at, JOB_REST);
    return {
      origin: FIRING_ORIGINS[words % WORD] as FiringOrigin,
      outcome: FIRING_OUTCOMES[Math.floor(words / WORD) % WORD] as FiringOutcome,
      reason: FIRING_REASONS[Math.floor(words / WORD ** 2)] as FiringReason,
      fromMs: this.cell(at, FROM_MS),
      throughMs: this.cell(at, THROUGH_MS),
      count: this.cell(at, COUNT),
      jobId: slot === 0 ? undefined : mintJobId(Math.floor(rest / INDEX), slot, rest % INDEX),
      decidedAtMs: this.cell(at, DECIDED_AT_MS),
      ...this.texts?.[at],
    };
  }

  private cell(at: number, which: number): number {
    return this.cells[at * LINE + which] as number;
  }
}

/** A line names either the set that skipped its times, or the day from which its job was moved. */
function textsOf({ workdays, movedFrom }: FiringDecision): Texts | undefined {
  if (workdays !== undefined) return { workdays };
  return movedFrom === undefined ? undefined : { movedFrom };
}

function write(cells: Float64Array, at: number, decision: FiringDecision): void {
  const { origin, outcome, reason, fromMs, throughMs, count, jobId, decidedAtMs } = decision;
  const job = jobId === undefined ? undefined : parseJobId(jobId);
  assert(job !== undefined || jobId === undefined, 'a decision names a job by its id', () => `${jobId}`);
  const start = at * LINE;
  cells[start + FROM_MS] = fromMs;
  cells[start + THROUGH_MS] = throughMs;
  cells[start + COUNT] = count;
  cells[start + DECIDED_AT_MS] = decidedAtMs;
  cells[start + JOB_SLOT] = job?.slot ?? 0;
  cells[start + JOB_REST] = job === undefined ? 0 : job.groupId * INDEX + job.index;
  const words = [FIRING_ORIGINS.indexOf(origin), FIRING_OUTCOMES.indexOf(outcome), FIRING_REASONS.indexOf(reason)];
  cells[start + WORDS] = words.reduceRight((sum, word) => sum * WORD + word, 0);
}

function isContinued(last: FiringDecision, next: FiringDecision): boolean {
  return (
    last.jobId === undefined &&
    next.jobId === undefined &&
    last.outcome === next.outcome &&
    last.outcome !== 'notTaken' &&
    last.reason === next.reason &&
    last.origin === next.origin &&
    last.workdays === next.workdays &&
    next.fromMs > last.throughMs
  );
}
