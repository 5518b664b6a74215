import type { IncidentRecord, JobsView, RunFacts } from '@synod/jobs';
import { datesOf, ScheduleTimes } from '../schedules/index.js';

/** What a run is for, as a webhook gets it. */
export interface MessageRun {
  readonly scheduleId: string | undefined;
  readonly nominalMs: number | undefined;
  readonly date: string | undefined;
  /** The first parameters, with long values cut. */
  readonly params: Readonly<Record<string, string>>;
  /** The number of parameters that `params` leaves out. */
  readonly moreParams: number;
}

/** A failed run that no success has made up for, as a webhook gets it. */
export interface MessageFailedRun {
  readonly jobId: string;
  readonly nominalMs: number;
  readonly date: string | undefined;
}

interface RunTime {
  readonly nominalMs: number;
  readonly origin: RunFacts['origin'];
  readonly date?: string | undefined;
}

/** Where a nominal time lies in the calendar of its schedule. */
export interface ScheduleDay {
  readonly date: string;
  readonly hasOtherRuns: boolean;
}

/** Returns undefined if the schedule no longer exists. */
export type FindScheduleDay = (scheduleId: string, nominalMs: number) => ScheduleDay | undefined;

/** The most failed runs that the text of a message names. A webhook's `failedRuns` has all that the incident lists. */
const MAX_NAMED_RUNS = 10;
/** Two runs of a daily schedule are at least this far apart, even when the clocks change. */
const SHORTEST_DAY_MS = 22 * 3_600_000;

export function scheduleDays(view: Pick<JobsView, 'schedule' | 'workdaySet'>): FindScheduleDay {
  const times = new ScheduleTimes(view);
  return (scheduleId, nominalMs) => {
    const record = view.schedule(scheduleId);
    if (record === undefined) return undefined;
    const [date = ''] = datesOf(record, [nominalMs]);
    const due = times.withDaysOff(record);
    // The time itself may not be one of the schedule's, for example if its timing has changed since.
    const dueMs = due.next(nominalMs - 1) ?? nominalMs;
    const hasEarlier = (due.next(dueMs - SHORTEST_DAY_MS) ?? Infinity) < dueMs;
    const hasLater = (due.next(dueMs) ?? Infinity) < dueMs + SHORTEST_DAY_MS;
    return { date, hasOtherRuns: hasEarlier || hasLater };
  };
}

/** Says which runs an incident is about. */
export class RunText {
  /** Empty if the incident is about no schedule, and about no run of one. */
  readonly scheduleId: string;

  constructor(
    private readonly incident: IncidentRecord,
    private readonly findDay: FindScheduleDay = () => undefined,
  ) {
    const { subject, facts } = incident;
    this.scheduleId = subject.kind === 'schedule' ? subject.id : (facts.run?.schedule?.scheduleId ?? '');
  }

  /** Completes the title of a problem, as in ` for 2026-12-20 and 2 other runs`. Empty if no run has a date. */
  ofProblem(): string {
    const { nominalMs, failedRuns } = this.incident.facts;
    if (nominalMs !== undefined) return suffix(this.dueDay(nominalMs));
    const latest = failedRuns?.open.at(-1);
    if (latest === undefined) return this.ofRun();
    const others = this.failedCount - 1;
    return suffix(this.day(latest)) + (others === 0 ? '' : ` and ${others} other ${others === 1 ? 'run' : 'runs'}`);
  }

  /** Completes a title with the day of the incident's run, as in ` for 2026-12-20`. Empty if it has none. */
  ofRun(): string {
    const { run } = this.incident.facts;
    return suffix(run === undefined ? '' : this.dayOfRun(run));
  }

  /** The details about the incident's run. */
  runDetails(): readonly string[] {
    const { subject, facts } = this.incident;
    const { run } = facts;
    if (run === undefined) return [];
    const values = run.params.map(({ name, value }) => `${name}=${quoted(value)}`);
    const more = run.moreParams === 0 ? [] : [`and ${run.moreParams} more`];
    const details = {
      Schedule: subject.kind === 'schedule' ? '' : this.scheduleId,
      Date: this.dayOfRun(run),
      Parameters: [...values, ...more].join(', '),
    };
    return Object.entries(details).flatMap(([name, value]) => (value === '' ? [] : `${name}: ${value}`));
  }

  /** The details about the runs that are left undone, unless that is only the job that the message describes. */
  undoneDetails(describedJobId: string | undefined): readonly string[] {
    const { failedRuns, nominalMs } = this.incident.facts;
    if (nominalMs !== undefined) return [`Late run: ${this.dueDay(nominalMs)}`];
    if (failedRuns === undefined) return [];
    const named = [...failedRuns.passed, ...failedRuns.open].slice(-MAX_NAMED_RUNS);
    const unnamed = this.failedCount - named.length;
    if (unnamed === 0 && named.every(({ jobId }) => jobId === describedJobId)) return [];
    const isAllowed = this.incident.subject.trouble === 'allowedFailure';
    const listing = isAllowed ? 'steps and items: synod jobs --child-jobs' : 'runs: synod jobs';
    // The command comes first, because chat services cut the end of a long message.
    return [
      `To list the failed ${listing} --schedule ${this.scheduleId} --state failed,expired`,
      ...named.map((run) => `Still failed: ${[this.day(run), oneLine(run.ownValues)].join(' ').trim()} (${run.jobId})`),
      ...(unnamed === 0 ? [] : [`Other runs that failed: ${unnamed}`]),
    ];
  }

  private get failedCount(): number {
    const { open = [], passed = [], unlisted = 0 } = this.incident.facts.failedRuns ?? {};
    return open.length + passed.length + unlisted;
  }

  private dueDay(nominalMs: number): string {
    return this.day({ nominalMs, origin: 'timer', date: this.findDay(this.scheduleId, nominalMs)?.date });
  }

  private dayOfRun({ schedule, origin, date }: RunFacts): string {
    return schedule === undefined ? (date ?? '') : this.day({ nominalMs: schedule.nominalMs, origin, date });
  }

  /** Formats a run's date. The nominal time is added if the run is one of several on that day. */
  private day({ nominalMs, origin, date }: RunTime): string {
    const time = `${new Date(nominalMs).toISOString().slice(0, 19).replace('T', ' ').replace(/:00$/, '')} UTC`;
    if (date === undefined) return time;
    const isForWholeDay = origin === 'trigger' || origin === 'webhook';
    if (isForWholeDay || this.findDay(this.scheduleId, nominalMs)?.hasOtherRuns !== true) return date;
    return time.startsWith(date) ? time : `${date} (${time})`;
  }
}

export function messageRun({ facts: { run } }: IncidentRecord): MessageRun | undefined {
  if (run === undefined) return undefined;
  const { schedule, date, moreParams } = run;
  const params = Object.fromEntries(run.params.map(({ name, value }) => [name, value]));
  return { scheduleId: schedule?.scheduleId, nominalMs: schedule?.nominalMs, date, params, moreParams };
}

export function messageFailedRuns({ facts: { failedRuns } }: IncidentRecord): readonly MessageFailedRun[] | undefined {
  if (failedRuns === undefined) return undefined;
  return [...failedRuns.passed, ...failedRuns.open].map(({ jobId, nominalMs, date }) => ({ jobId, nominalMs, date }));
}

function suffix(day: string): string {
  return day === '' ? '' : ` for ${day}`;
}

/** Quotes anything but a plain word, so that a value can't pass for another parameter or another line. */
function quoted(value: string): string {
  return /^[\w.:/@+-]+$/.test(value) ? value : JSON.stringify(oneLine(value));
}

/** Replaces line breaks and other control characters, so that a text can't pass for another detail. */
export function oneLine(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]+/gu, ' ');
}
