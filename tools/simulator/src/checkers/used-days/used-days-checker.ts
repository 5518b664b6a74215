import type { JobEvent, JobRecord, JobsView } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import type { Day, Outcome } from './day.js';
import type { ObservedEntry } from '../observed-entry.js';
import { RULES } from './rules.js';
import type { CountSituation } from './rules.js';
import { RunModel } from './run-model.js';
import type { Run } from './run.js';
import { Verdicts } from './verdicts.js';
import type { LogChecker } from '../log-checker.js';

/**
 * Checks the days of schedules, and the runs that are shown as outdated (ADR 0092), against a model of its own.
 * It reads none of the revisions or uses that the state machine stores.
 */
export class UsedDaysChecker implements LogChecker {
  readonly model: RunModel;
  /** The cause that each successful run was last shown with. */
  private readonly shown = new WeakMap<Outcome, string | undefined>();
  /** The times, by schedule, for which an outdated run has been shown. */
  private readonly outdatedTimes = new Set<string>();

  constructor(private readonly count: CountSituation) {
    this.model = new RunModel(count);
  }

  learn(entry: ObservedEntry): void {
    this.model.learn(entry);
    if (entry.events.some((event) => this.mayChangeADay(event))) this.check(entry.view);
  }

  /** Compares the model with a replica that has applied the same entries, such as one that was just restored. */
  check(view: JobsView): void {
    const verdicts = new Verdicts(view);
    const days = this.model.days.all();
    for (const day of days) this.checkDay(day, view);
    for (const run of this.model.runs.values()) {
      if (run.success !== undefined) this.checkRun(run, run.success, view, verdicts);
      else if (run.waits.size > 0 && view.job(run.jobId)?.parts?.heldBack !== undefined) this.count('stepHeldBack');
    }
    for (const day of days) checkList(day, view, verdicts);
  }

  private mayChangeADay(event: JobEvent): boolean {
    if (event.type === 'scheduleChanged') return true;
    const changesRun = ['jobSubmitted', 'jobReopened', 'jobChanged', 'jobFinished'].includes(event.type);
    return changesRun && 'jobId' in event && this.model.runs.has(event.part?.parent ?? event.jobId);
  }

  private checkDay(day: Day, view: JobsView): void {
    if (day.isUncertain) return;
    const { status } = view.scheduleDay(day.scheduleId, day.date);
    if (status === 'succeeded' && !day.hasSucceeded) throw new Violation(RULES.counts, day.toString());
    if (status !== 'succeeded' && day.hasSucceeded && !day.hasDoubtfulTimes) {
      throw new Violation(RULES.overlooked, `${day.toString()} is ${status}`);
    }
    const isPartial = day.unfinished.size === 0 && !day.hasSucceeded && day.standing.some(({ succeeded }) => succeeded);
    if (isPartial) this.count('dayLackedSomeTimes');
  }

  private checkRun(
    run: Run,
    { outcome, record }: { readonly outcome: Outcome; readonly record: JobRecord },
    view: JobsView,
    verdicts: Verdicts,
  ): void {
    const outdated = view.outdatedRun(record);
    const stale = verdicts.staleInputOf(outcome);
    if (outdated === undefined && stale !== undefined) {
      throw new Violation(RULES.missed, `${run.jobId} has used ${stale.toString()}`);
    }
    if (outdated !== undefined && !verdicts.mayBeOutdated(outcome)) {
      throw new Violation(RULES.falseAlarm, `${run.jobId} is shown with ${JSON.stringify(outdated)}`);
    }
    const time = `${run.firing?.scheduleId} ${run.firing?.nominalMs}`;
    if (!this.shown.has(outcome)) {
      this.countSuccess(run, outcome);
      if (outdated === undefined && this.outdatedTimes.delete(time)) this.count('runCurrentAfterRepair');
    }
    const before = this.shown.get(outcome);
    this.shown.set(outcome, outdated?.cause);
    if (before === 'runsAgain' && outdated === undefined) this.count('runCurrentAgain');
    if (outcome.readings.some(({ day }) => day.isForgotten)) this.count('usedDayForgotten');
    if (outdated === undefined || stale === undefined || before === outdated.cause) return;
    this.count(`outdated ${outdated.cause}`);
    this.outdatedTimes.add(time);
  }

  private countSuccess(run: Run, { readings }: Outcome): void {
    const used = readings.filter(({ wentWithout }) => !wentWithout);
    if (used.length === 0) return;
    if (used.some(({ day }) => day.hasSeveralTimes)) this.count('usedDay severalTimes');
    if ([...run.waits.values()].some(({ dates }) => dates.length > 1)) this.count('usedDay range');
    if (run.wasRetried && used.some(({ day, changes }) => day.changes > changes)) this.count('runKeptOlderStep');
    if (run.marked.size > 0) this.count('runSucceededWithMark');
  }
}

/** A repair and the calendar read this list, which must be right even for runs that the history has dropped. */
function checkList(day: Day, view: JobsView, verdicts: Verdicts): void {
  if (day.isUncertain) return;
  const listed = new Set(view.outdatedRuns(day.scheduleId, day.date, day.date).map(({ jobId }) => jobId));
  for (const outcome of day.standing) {
    const isListed = listed.delete(outcome.jobId);
    const isWrong = isListed ? !verdicts.mayBeOutdated(outcome) : verdicts.staleInputOf(outcome) !== undefined;
    if (!isWrong) continue;
    throw new Violation(RULES.listed, `${outcome.jobId} of ${day.toString()} is ${isListed ? 'listed' : 'not listed'}`);
  }
  if (listed.size > 0 && !day.hasDoubtfulTimes) {
    throw new Violation(RULES.listed, `${[...listed].join()} doesn't stand for ${day.toString()}`);
  }
}
