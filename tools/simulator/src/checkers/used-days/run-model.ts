import { stepsOf } from '@synod/jobs';
import type { JobEvent, JobRecord, JobState, Step } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import type { Day, Outcome, Reading } from './day.js';
import { isAcceptedSignal, recordOf } from '../observed-entry.js';
import type { ObservedEntry } from '../observed-entry.js';
import { RepairChecker } from './repair-checker.js';
import { RULES } from './rules.js';
import type { CountSituation } from './rules.js';
import { Run } from './run.js';
import type { EndedWait } from './run.js';
import { ScheduleDays } from './schedule-days.js';

type Submitted = Extract<JobEvent, { type: 'jobSubmitted' }>;

/**
 * Follows the runs of all schedules through commands and events, and checks each wait that ends and each step that is
 * created. From job records it takes only what no event tells: specs, and the steps that a retry keeps.
 */
export class RunModel {
  readonly days = new ScheduleDays();
  readonly runs = new Map<string, Run>();
  /** The run and the step of each step's job. */
  private readonly steps = new Map<string, { readonly run: Run; readonly name: string }>();
  private readonly finished = new Set<Run>();
  private readonly repairs = new RepairChecker();

  constructor(private readonly count: CountSituation) {}

  learn(entry: ObservedEntry): void {
    this.noteSignals(entry);
    for (const event of entry.events) this.follow(event, entry);
  }

  /** Whether a day for which the run has waited no longer stands as succeeded, and so may hold its steps back. */
  mayBeHeldBack(jobId: string): boolean {
    const run = this.runs.get(jobId);
    if (run === undefined) return false;
    // In a repair, a skipped wait holds steps back too, and a skip has no event.
    if (
      run.firing?.repairSlot !== undefined &&
      run.steps.some((step) => run.awaitedBy(step) && !run.stepJobs.has(step.name))
    )
      return true;
    return [...run.waits].some(([name, wait]) => this.read(run, name, wait).some(holdsBack));
  }

  /** A signal has no event, so it counts from the start of its entry. */
  private noteSignals({ commands }: ObservedEntry): void {
    for (const { body, reply } of commands) {
      if (body.type !== 'signalJob' || body.rejected || !isAcceptedSignal(reply)) continue;
      const run = this.runs.get(body.jobId);
      const step = body.part === undefined ? undefined : run?.steps[body.part];
      if (step !== undefined) run?.signalled.add(step.name);
      const named = this.steps.get(body.jobId);
      named?.run.signalled.add(named.name);
    }
  }

  private follow(event: JobEvent, entry: ObservedEntry): void {
    if (event.type === 'scheduleChanged') return this.days.change(event, entry);
    if (event.type === 'jobSubmitted' && event.part === undefined) return this.addRun(event, entry);
    if (!('jobId' in event)) return;
    if (event.part !== undefined) return this.followChild(event, event.part, entry);
    const run = this.runs.get(event.jobId);
    if (run === undefined) return;
    // An attempt that was given back never finishes, and doesn't count.
    if (event.type === 'attemptFinished') run.hasBegunWork = true;
    if (event.type === 'jobFinished') this.finished.add(run);
    if (event.type === 'jobReopened') this.finished.delete(run);
    // A finished run stays finished when its payload is corrected.
    if (event.type === 'jobChanged' && this.finished.has(run)) return;
    if (event.type === 'jobChanged' || event.type === 'jobReopened') this.redefine(run, event, entry);
    if (event.type === 'jobFinished') this.finishRun(run, event.state, entry);
  }

  private addRun({ jobId, firing }: Submitted, entry: ObservedEntry): void {
    const record = recordOf(entry, jobId);
    if (firing?.date === undefined || record === undefined) return;
    const run = new Run(jobId, firing, stepsOf(record.spec));
    this.runs.set(jobId, run);
    const day = this.days.get(firing.scheduleId, firing.date);
    const isCopy = !entry.events.some((event) => event.type === 'scheduleDecided' && event.decision.jobId === jobId);
    if (!isCopy)
      this.days.fixTimes(
        day,
        entry.accepted.map(({ body }) => body),
      );
    day.hasDoubtfulTimes ||= day.times === undefined;
    this.repairs.add(run, (scheduleId, date) => this.days.get(scheduleId, date));
    this.dayOf(run)?.unfinished.add(jobId);
    this.noteSignals(entry);
  }

  /** Decides again whether a run counts for its day, after a retry has changed it or a duplicate has replaced it. */
  private redefine(run: Run, cause: JobEvent, entry: ObservedEntry): void {
    const record = recordOf(entry, run.jobId);
    if (record === undefined) return;
    this.dayOf(run)?.unfinished.delete(run.jobId);
    run.firing = record.firing;
    run.steps = stepsOf(record.spec);
    this.dayOf(run)?.unfinished.add(run.jobId);
    if (cause.type === 'jobChanged') return;
    run.reopen(record);
    this.noteSignals(entry);
    // The record shows only the entry's last retry, so nothing tells which steps an earlier retry kept.
    const retries = entry.events.filter((event) => event.type === 'jobReopened' && event.jobId === run.jobId);
    const day = this.dayOf(run);
    if (day !== undefined && retries.length > 1) day.isUncertain = true;
    if (cause !== retries.at(-1)) noteMarkedSteps(run, entry);
  }

  private followChild(
    event: Extract<JobEvent, { jobId: string }>,
    { parent, index }: NonNullable<JobEvent['part']>,
    entry: ObservedEntry,
  ): void {
    const ofItem = this.steps.get(parent);
    const run = this.runs.get(parent) ?? ofItem?.run;
    if (run === undefined) return;
    if (event.type === 'attemptAssigned') run.hasBegunWork = true;
    if (ofItem !== undefined) {
      const job = run.stepJobs.get(ofItem.name);
      if (job !== undefined && event.type === 'jobSubmitted') job.itemCreators.set(index, job);
      return;
    }
    const step = run.steps[index];
    if (step === undefined) return;
    if (event.type === 'jobSubmitted') this.createStep(run, step, event.jobId, entry);
    if (event.type !== 'jobFinished') return;
    if (event.state === 'succeeded') this.finishStep(run, step, entry);
    else if (step.allowFailure) this.passWait(run, step, 'failed');
  }

  /** Notes that the run goes on although this step has not succeeded, if the step is a wait for a schedule. */
  private passWait(run: Run, step: Step, unmet: NonNullable<EndedWait['unmet']>): void {
    const awaited = run.awaitedBy(step);
    if (awaited === undefined) return;
    const wait = { ...awaited, firstDates: new Set<string>(), isRead: false, unmet };
    const readings = this.read(run, step.name, wait);
    run.waits.set(step.name, { ...wait, firstReadings: readings, lastReadings: readings });
  }

  private createStep(run: Run, step: Step, jobId: string, entry: ObservedEntry): void {
    const before = run.stepsBefore(step);
    for (const other of run.steps) {
      if (before.has(other.name) && !run.waits.has(other.name)) this.passWait(run, other, 'withoutJob');
    }
    const notes = recordOf(entry, run.jobId)?.parts?.notes ?? [];
    const leftOut = notes.flatMap((note) =>
      note.jobId === '' && note.reason !== '' ? (run.steps[note.index] ?? []) : [],
    );
    // A clean-up, or a step that handles a failure, runs however the days stand.
    const isExempt = step.always || Object.values(step.needs).some((need) => need === 'failed' || need === 'finished');
    const readings = new Map<string, readonly Reading[]>();
    for (const [name, wait] of run.waits) {
      if (!before.has(name)) continue;
      const now = this.read(run, name, wait);
      const broken = now.find(holdsBack);
      if (broken !== undefined && !isExempt) {
        throw new Violation(RULES.gate, `step ${step.name} of ${run.jobId} is behind ${broken.day.toString()}`);
      }
      if (wait.firstReadings.some(({ day, changes, wentWithout }) => !wentWithout && day.changes > changes)) {
        this.count('stepCreatedAfterRerun');
      }
      const mayHaveLostWork = wait.unmet !== undefined || leftOut.some((other) => run.stepsBefore(other).has(name));
      if (!wait.isRead) wait.firstReadings = mayHaveLostWork ? [...wait.firstReadings, ...now] : now;
      wait.lastReadings = now;
      wait.isRead = true;
      readings.set(name, now);
    }
    run.stepJobs.set(step.name, {
      jobId,
      readings,
      itemCreators: new Map(run.stepJobs.get(step.name)?.itemCreators),
      succeededItems: 0,
      isKept: true,
    });
    this.steps.set(jobId, { run, name: step.name });
  }

  private finishStep(run: Run, step: Step, entry: ObservedEntry): void {
    const job = run.stepJobs.get(step.name);
    if (job !== undefined) job.succeededItems = recordOf(entry, job.jobId)?.parts?.size ?? 0;
    this.endWait(run, step);
  }

  private endWait(run: Run, step: Step): void {
    const awaited = run.awaitedBy(step);
    if (awaited === undefined) return;
    const { scheduleId, dates } = awaited;
    this.repairs.checkEndOfWait(run, step.name);
    const open = dates
      .map((date) => this.days.get(scheduleId, date))
      .filter((day) => !day.hasSucceeded || this.days.lacksTimes(day));
    const firstDays = run.isOverridden(step.name) ? [] : open;
    const isOwn = scheduleId === run.firing?.scheduleId;
    const early = firstDays.find((day) => !day.isUncertain && (!isOwn || day.changes + day.unfinished.size > 0));
    if (early !== undefined) {
      throw new Violation(RULES.waitEnds, `step ${step.name} of ${run.jobId} waited for ${early.toString()}`);
    }
    const wait = { ...awaited, firstDates: new Set(firstDays.map(({ date }) => date)), isRead: false };
    const readings = this.read(run, step.name, wait);
    run.waits.set(step.name, { ...wait, firstReadings: readings, lastReadings: readings });
  }

  private finishRun(run: Run, state: JobState, entry: ObservedEntry): void {
    const outcome = this.outcomeOf(run, state);
    const record = recordOf(entry, run.jobId);
    if (record?.state === 'succeeded' && outcome.succeeded && run.waits.size > 0) run.success = { outcome, record };
    const day = this.dayOf(run);
    day?.unfinished.delete(run.jobId);
    const isUntouched = state === 'cancelled' && !run.hasBegunWork && !seemsToHaveWorked(record);
    if (day === undefined || run.firing === undefined) return;
    if (isUntouched) {
      // A rerun that is cancelled before any work keeps the day's success, unless the day's status has become `unknown`.
      // The model can't tell whether that has happened to a day with doubtful times.
      day.isUncertain ||= day.hasDoubtfulTimes && day.standing.some(({ succeeded }) => succeeded);
      return;
    }
    const { origin, nominalMs } = run.firing;
    // Such a run may be older than the mark that says that it doesn't count.
    const isOnRequest = origin === 'trigger' || origin === 'webhook';
    day.isUncertain ||= isOnRequest && day.hasDoubtfulTimes;
    day.record(nominalMs, outcome);
  }

  private outcomeOf(run: Run, state: JobState): Outcome {
    const succeeded = state === 'succeeded';
    const waits = succeeded ? [...run.waits] : [];
    const readings = waits.flatMap(([name, wait]) => {
      const kept = run.keptReadings(name);
      // A run with no step behind a wait still vouches for the wait's days.
      return kept.length > 0 ? kept : wait.lastReadings;
    });
    return { jobId: run.jobId, succeeded, readings, firstReadings: waits.flatMap(([, wait]) => wait.firstReadings) };
  }

  private read(
    run: Run,
    name: string,
    wait: Pick<EndedWait, 'scheduleId' | 'dates' | 'firstDates' | 'unmet'>,
  ): Reading[] {
    return wait.dates.map((date) => {
      const day = this.days.get(wait.scheduleId, date);
      // A schedule's first run doesn't wait for its own earlier days, so it uses none of their runs, even later ones.
      if (wait.firstDates.has(date)) return { day, changes: 0, wentWithout: true };
      return day.read(run.isOverridden(name) || wait.unmet !== undefined);
    });
  }

  /** Returns the day that a run counts for, if any. */
  private dayOf({ firing }: Run): Day | undefined {
    if (firing?.date === undefined || firing.otherValues || firing.noTime) return undefined;
    return this.days.get(firing.scheduleId, firing.date);
  }
}

/** Notes the steps that any of the entry's retries has marked as succeeded, because a later retry can remove a mark. */
function noteMarkedSteps(run: Run, entry: ObservedEntry): void {
  const indexes = entry.accepted.flatMap(({ body: command }) =>
    command.type === 'retryJob' && command.jobId === run.jobId ? (command.markedSteps ?? []) : [],
  );
  for (const [index, { name }] of run.steps.entries()) if (indexes.includes(index)) run.marked.add(name);
}

/** If the log's time has not advanced between a run's last attempt and its retry, that attempt counts as the retry's. */
function seemsToHaveWorked(run: JobRecord | undefined): boolean {
  return run?.attempts.some(({ assignedAtMs }) => assignedAtMs >= (run.retriedAtMs ?? 0)) ?? false;
}

function holdsBack({ day, wentWithout }: Reading): boolean {
  return !wentWithout && !day.isForgotten && !day.isUncertain && !day.hasSucceeded;
}
