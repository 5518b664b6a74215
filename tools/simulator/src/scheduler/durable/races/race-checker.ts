import { isDeepStrictEqual } from 'node:util';
import { expectThat } from '../../../common/violation.js';
import type { CountEvent } from '../../../common/counts.js';
import { ROUNDS } from './race-model.js';
import type { CallOutcome, RaceJob, RaceModel, RaceRun, Winner } from './race-model.js';

const RULES = {
  winner: 'a select has the same winner in every replay',
  order: 'of the sources that are there already, a signal wins, then a call, and then a message',
  message: 'each accepted message is taken once and in order, or is shown as unread',
  signal: 'a select gets the signal that the cluster has accepted',
  outcome: 'a select or cancelCall gets the real outcome of its call',
} as const;

/** The kinds of winner, by their precedence. */
const KINDS: readonly Winner['kind'][] = ['signal', 'call', 'message', 'timeout'];

interface Attempt {
  readonly fencingToken: string;
}

/** Checks what selects and cancelled calls give to handlers against the log. */
export class RaceChecker {
  /** The ids of the races that have come to their end at least once. */
  private readonly ended = new Set<string>();

  constructor(
    private readonly model: RaceModel,
    private readonly count: CountEvent,
  ) {}

  /** Checks the last of `winners`, which are all that the attempt has got so far. */
  selected({ fencingToken }: Attempt, winners: readonly Winner[]): void {
    const run = this.model.runs.get(fencingToken) as RaceRun;
    const { job } = run;
    const round = winners.length - 1;
    const winner = winners[round] as Winner;
    const detail = `${job.jobId} with ${fencingToken} got ${JSON.stringify(winners)}`;
    const earlier = run.winners[round];
    if (earlier !== undefined) {
      expectThat(isDeepStrictEqual(winner, earlier), RULES.winner, `${detail} after ${JSON.stringify(earlier)}`);
      return this.count('selectReplayed');
    }
    run.winners[round] = winner;
    this.count(`won by ${winner.kind}`);

    const takenCount = countMessages(winners.slice(0, round));
    this.checkOrder(run, round, takenCount, detail);
    if (winner.kind === 'call') this.checkOutcome(winner, detail);
    if (winner.kind === 'signal') expectThat(job.signals.get(winner.name) === winner.data, RULES.signal, detail);
    if (winner.kind === 'message') expectThat(job.messages[takenCount] === winner.data, RULES.message, detail);
  }

  cancelled({ fencingToken }: Attempt, outcome: CallOutcome): void {
    this.checkOutcome(outcome, `${fencingToken} got ${JSON.stringify(outcome)}`);
    this.count(outcome.result === undefined ? 'cancelledCallStopped' : 'cancelledCallSucceeded');
  }

  /** Checks the number of unread messages that a race shows once it has succeeded. */
  succeeded({ jobId, run, messages }: RaceJob, unreadCount: number): void {
    const takenCount = countMessages(run.winners);
    const detail = `${jobId} has taken ${takenCount} and shows ${unreadCount} of ${messages.length}`;
    expectThat(takenCount + unreadCount === messages.length, RULES.message, detail);
    if (unreadCount > 0) this.count('losingMessageStayed');
  }

  /** Notes that a race has come to its end, and returns whether that is the first time. */
  noteEnd(jobId: string): boolean {
    const isFirst = !this.ended.has(jobId);
    this.ended.add(jobId);
    return isFirst;
  }

  /** This also finds a signal, an outcome or a message that was lost, because something behind it then wins. */
  private checkOrder({ waitingSources, winners }: RaceRun, round: number, takenCount: number, detail: string): void {
    const waiting = waitingSources.get(ROUNDS[round] as string);
    if (waiting === undefined) return;
    const isThere = [waiting.hasSignal, waiting.hasCall, waiting.messageCount > takenCount];
    const first = isThere.indexOf(true);
    const rank = KINDS.indexOf((winners[round] as Winner).kind);
    expectThat(first < 0 || rank <= first, RULES.order, `${detail} after ${JSON.stringify(waiting)}`);
    if (isThere.filter(Boolean).length > 1) this.count('severalSourcesWereThere');
  }

  private checkOutcome({ jobId, result }: CallOutcome, detail: string): void {
    const ends = [...(this.model.entrants.get(jobId)?.ends ?? [])];
    const isReal =
      result === undefined
        ? ends.some((state) => state !== 'succeeded')
        : ends.includes('succeeded') && isDeepStrictEqual(result, { jobId });
    expectThat(isReal, RULES.outcome, `${detail}, but ${jobId} has ended as [${ends.join(', ')}]`);
  }
}

function countMessages(winners: readonly Winner[]): number {
  return winners.filter(({ kind }) => kind === 'message').length;
}
