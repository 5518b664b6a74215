import { callUnary, knownFieldsMetadata } from '@synod/rpc';
import {
  ENUM_NAMES,
  PAGE_MAX_JOBS,
  readBackfillPlan,
  readCalendarRow,
  readGetDependentsResponse,
  readListScheduleDaysResponse,
  readTriggerScheduleResponse,
  writeBackfillScheduleRequest,
  writeTriggerScheduleRequest,
} from '@synod/wire';
import type { WireBackfillScheduleResponse, WireListSchedulesResponse, WireTriggerScheduleResponse } from '@synod/wire';
import { rejectBadArguments, throwOnBadArguments, type MethodRules } from '../arguments/check-arguments.js';
import { SCHEDULE_CALLS, SCHEDULE_ITERATORS } from '../arguments/group-rules.js';
import type { CallOptions, Calls, Once } from '../connection/calls.js';
import { checked, fieldsOf } from '../convert/checks.js';
import { givenValues } from '../convert/parameters.js';
import { scheduleFromWire, scheduleSpecToWire, timingToWire } from '../convert/schedule.js';
import { warningsField } from '../convert/warnings.js';
import { clientError } from '../errors.js';
import { toClientError } from '../connection/faults.js';
import type {
  CalendarQuery,
  DaysQuery,
  Dependents,
  DependentsQuery,
  OverlapPolicy,
  ScheduleDays,
} from '../generated/api-types.js';
import type {
  BackfillResult,
  BackfillSpan,
  CalendarRow,
  ChangeWarnings,
  Schedule,
  ScheduleDefinition,
  ScheduleFilter,
  ScheduleSpec,
  ScheduleTiming,
  SetScheduleResult,
  TriggerResult,
} from './schedule-types.js';
import { generateKey } from '../submit/own-keys.js';
import { sendSpecs } from '../stored-values/send-specs.js';
import type { ParameterValues } from '../types.js';

export interface SetScheduleOptions extends CallOptions {
  /**
   * If set, the call rejects with `aborted` unless the schedule has this revision. Revision 0 matches a schedule that
   * doesn't exist.
   */
  readonly ifRevision?: number;
  /** If true, a newly created schedule starts paused. It has no effect on a schedule that already exists. */
  readonly paused?: boolean;
  /** The file that defines the schedule. Stored with the schedule and its jobs, for information only. */
  readonly file?: string;
  /** If true, the result has the schedule, which saves a call of `get`. */
  readonly returnSchedule?: boolean;
}

export interface TriggerOptions extends CallOptions {
  /** Overrides the schedule's overlap policy for this run. A token with the role `runner` may not do that. */
  readonly overlap?: OverlapPolicy;
  /** Values for the schedule's parameters. The other parameters get their defaults. */
  readonly params?: ParameterValues;
  /** The day to run for, such as `2026-12-20`. Defaults to today in the schedule's time zone. */
  readonly date?: string;
  /** For 24 hours after a call has submitted a job, calls with the same schedule and key return that job. */
  readonly idempotencyKey?: string;
}

export interface RevisionOptions extends CallOptions {
  readonly ifRevision?: number;
}

/**
 * Manages schedules, which submit jobs at recurring times or on request. Available as `client.schedules`. All errors
 * are instances of {@link SynodClientError}.
 */
export class Schedules {
  static {
    rejectBadArguments(
      this.prototype,
      SCHEDULE_CALLS satisfies MethodRules<Schedules, Exclude<keyof Schedules, keyof typeof SCHEDULE_ITERATORS>>,
    );
    throwOnBadArguments(
      this.prototype,
      SCHEDULE_ITERATORS satisfies MethodRules<Schedules, keyof typeof SCHEDULE_ITERATORS>,
    );
  }

  /** @internal Use `client.schedules`. */
  constructor(
    private readonly calls: Calls,
    private readonly submitter: string,
  ) {}

  /**
   * Creates a schedule or replaces its definition. Setting the same definition again changes nothing. For example:
   * `set('backup', { cron: '30 2 * * *', timeZone: 'Europe/Berlin', job: { exec: { command: 'backup' } } })`.
   */
  async set(
    scheduleId: string,
    spec: ScheduleDefinition | ScheduleSpec,
    { ifRevision, paused = false, file = '', returnSchedule, ...options }: SetScheduleOptions = {},
  ): Promise<SetScheduleResult> {
    const { submitter } = this;
    const definition = { spec: scheduleSpecToWire(spec), paused, submitter, file, returnSchedule };
    const request = { ...atRevision(scheduleId, ifRevision), ...definition };
    const { revision, change, webhookKey, warnings, schedule } = await sendSpecs(
      this.calls,
      [request.spec.job],
      options,
      () =>
        this.calls.change(
          ({ schedules }, once) =>
            callUnary(schedules, 'setSchedule', request, { ...once, metadata: knownFieldsMetadata('ScheduleSpec') }),
          options,
        ),
    );
    return {
      revision: Number(revision),
      change,
      ...(webhookKey === undefined ? {} : { webhookKey }),
      ...(schedule && { schedule: scheduleFromWire(schedule) }),
      ...warningsField(warnings),
    };
  }

  /**
   * Returns a schedule.
   * @throws SynodClientError `notFound` if the schedule doesn't exist
   */
  async get(scheduleId: string, options: CallOptions = {}): Promise<Schedule> {
    const { schedule } = await this.calls.withFailover(
      ({ schedules }, once) => callUnary(schedules, 'getSchedule', { scheduleId }, once),
      options,
    );
    if (schedule === null)
      throw clientError('internal', 'the coordinator answered without a schedule: is it of a newer version?');
    return scheduleFromWire(schedule);
  }

  /** Iterates over the schedules, or over those that match a filter, sorted by id. Pages are fetched on demand. */
  async *list(options: ScheduleFilter & CallOptions = {}): AsyncGenerator<Schedule, void, undefined> {
    let pageToken = '';
    do {
      const page = await readPage(this.calls, { pageToken, pageSize: PAGE_MAX_JOBS }, options);
      yield* page.schedules.map(scheduleFromWire);
      pageToken = page.nextPageToken;
    } while (pageToken !== '');
  }

  /** Counts the schedules, or those that match a filter, with one request. */
  async count(options: ScheduleFilter & CallOptions = {}): Promise<number> {
    const { total = 0 } = await readPage(this.calls, { pageSize: 1 }, { ...options, prefix: options.prefix ?? '' });
    return total;
  }

  /** Deletes a schedule. Jobs that it has already submitted continue. */
  async delete(scheduleId: string, { ifRevision, ...options }: RevisionOptions = {}): Promise<ChangeWarnings> {
    const request = atRevision(scheduleId, ifRevision);
    const { warnings } = await this.calls.change(
      ({ schedules }, once) => callUnary(schedules, 'deleteSchedule', request, once),
      options,
    );
    return warningsField(warnings);
  }

  async pause(
    scheduleId: string,
    { reason = '', ifRevision, ...options }: RevisionOptions & { readonly reason?: string } = {},
  ): Promise<ChangeWarnings> {
    const request = { ...atRevision(scheduleId, ifRevision), reason };
    // Pausing may be urgent, so use `write`, which soon retries on another coordinator.
    const { warnings } = await this.calls.write(
      ({ schedules }, once) => callUnary(schedules, 'pauseSchedule', request, once),
      options,
    );
    return warningsField(warnings);
  }

  /** Resumes a paused schedule. Times that passed while it was paused don't fire. */
  async resume(scheduleId: string, { ifRevision, ...options }: RevisionOptions = {}): Promise<void> {
    const request = atRevision(scheduleId, ifRevision);
    await this.calls.change(({ schedules }, once) => callUnary(schedules, 'resumeSchedule', request, once), options);
  }

  /**
   * Fires a schedule now, even if it is paused. If the error of a call without an idempotency key has
   * `mayHaveTakenEffect`, check the schedule's history (`Schedule.ledger`) to see whether it fired.
   */
  async trigger(
    scheduleId: string,
    { overlap, idempotencyKey, params = {}, date, ...options }: TriggerOptions = {},
  ): Promise<TriggerResult> {
    const request = writeTriggerScheduleRequest(
      checked('TriggerScheduleRequest', {
        scheduleId,
        overlap,
        idempotencyKey,
        params: givenValues(params, 'params'),
        date,
      }),
    );
    const send: Once<WireTriggerScheduleResponse> = ({ schedules }, once) =>
      callUnary(schedules, 'triggerSchedule', request, once);
    const response = await (idempotencyKey
      ? this.calls.write(send, options, idempotencyKey)
      : this.calls.change(send, options).catch(adviseOnLedger(scheduleId)));
    return readTriggerScheduleResponse(response);
  }

  /**
   * Fires a schedule once for each of its scheduled times in a past period, which includes both ends. It fires
   * all of them, or is refused whole. If a coordinator fails halfway, the call goes on at another.
   */
  async backfill(scheduleId: string, span: BackfillSpan, options: CallOptions = {}): Promise<BackfillResult> {
    const idempotencyKey = span.idempotencyKey || (span.dryRun ? undefined : generateKey());
    const request = writeBackfillScheduleRequest(
      checked('BackfillScheduleRequest', {
        scheduleId,
        ...fieldsOf('BackfillScheduleRequest', span, 'span'),
        overlap: span.overlap ?? 'bufferAll',
        params: givenValues(span.params ?? {}, 'params'),
        idempotencyKey,
      }),
    );
    const send: Once<WireBackfillScheduleResponse> = ({ schedules }, once) =>
      callUnary(schedules, 'backfillSchedule', request, once);
    // A search for missing times can be slow, and a new try would start it from the beginning.
    const patiently = { ...options, enoughMs: Math.floor((options.deadlineMs ?? this.calls.deadlineMs) / 2) };
    const response = await (span.dryRun
      ? this.calls.withFailover(send, patiently)
      : this.calls.write(send, patiently, idempotencyKey));
    const { fired, skipped, firstFiredMs, lastFiredMs, succeeded, unfinished, plan, warnings } = response;
    return {
      fired: Number(fired),
      skipped: Number(skipped),
      ...(firstFiredMs === undefined ? {} : { firstFiredMs: Number(firstFiredMs), lastFiredMs: Number(lastFiredMs) }),
      ...(succeeded === undefined ? {} : { succeeded: Number(succeeded), unfinished: Number(unfinished) }),
      ...((span.downstream || span.dryRun) && { plan: plan.map(readBackfillPlan) }),
      ...(warnings.length > 0 && { warnings }),
    };
  }

  /**
   * Returns the next times at which a schedule will fire. The parameter `of` is either the id of an existing schedule,
   * or a cron expression or interval to try out. With the latter, `workdays` and `onDayOff` work as in a schedule.
   */
  async preview(
    of: string | ScheduleTiming,
    {
      count = 10,
      afterMs,
      workdays,
      onDayOff,
      ...options
    }: CallOptions & { readonly count?: number; readonly afterMs?: number } & Pick<
        ScheduleSpec,
        'workdays' | 'onDayOff'
      > = {},
  ): Promise<readonly number[]> {
    const what = typeof of === 'string' ? { scheduleId: of } : { timing: timingToWire(of) };
    const given = checked('PreviewScheduleRequest', { count, afterMs, workdays, onDayOff });
    const request = { ...given, onDayOff: onDayOff && ENUM_NAMES.DayOffPolicy[onDayOff], ...what };
    const { nominalMs } = await this.calls.withFailover(
      ({ schedules }, once) => callUnary(schedules, 'previewSchedule', request, once),
      options,
    );
    return nominalMs.map(Number);
  }

  /**
   * Returns the schedules that wait for this schedule, and those of their runs that have used the given days. Running
   * a day again makes such runs outdated, and `backfill` with `downstream` repeats them.
   */
  async dependents(scheduleId: string, days: DependentsQuery = {}, options: CallOptions = {}): Promise<Dependents> {
    const request = checked('GetDependentsRequest', { scheduleId, ...fieldsOf('GetDependentsRequest', days, 'days') });
    const response = await this.calls.withFailover(
      ({ schedules }, once) => callUnary(schedules, 'getDependents', request, once),
      options,
    );
    return readGetDependentsResponse(response);
  }

  /**
   * Returns how each of a schedule's times stands, day by day. A single day also lists its times and runs. The default
   * is today and the 30 days before.
   */
  async days(scheduleId: string, days: DaysQuery = {}, options: CallOptions = {}): Promise<ScheduleDays> {
    const request = checked('ListScheduleDaysRequest', {
      scheduleId,
      ...fieldsOf('ListScheduleDaysRequest', days, 'days'),
    });
    const response = await this.calls.withFailover(
      ({ schedules }, once) => callUnary(schedules, 'listScheduleDays', request, once),
      options,
    );
    return readListScheduleDaysResponse(response);
  }

  /** Iterates over the schedules in order of id. Each row has a schedule's past runs and its upcoming times. */
  async *calendar(query: CalendarQuery = {}, options: CallOptions = {}): AsyncGenerator<CalendarRow, void, undefined> {
    let pageToken = '';
    do {
      const request = { ...checked('GetCalendarRequest', query), pageToken };
      const page = await this.calls.withFailover(
        ({ schedules }, once) => callUnary(schedules, 'getCalendar', request, once),
        options,
      );
      for (const { past, ...row } of page.schedules.map(readCalendarRow))
        yield { ...row, past: past.flatMap(({ decision, jobState }) => (decision ? { ...decision, jobState } : [])) };
      pageToken = page.nextPageToken;
    } while (pageToken !== '');
  }
}

/** @throws SynodClientError `unimplemented` if the coordinator has ignored the filter */
async function readPage(
  calls: Calls,
  position: { readonly pageToken?: string; readonly pageSize: number },
  { prefix, queue, handler, ...options }: ScheduleFilter & CallOptions,
): Promise<WireListSchedulesResponse> {
  const request = { ...position, prefix, queue, handler };
  const page = await calls.withFailover(
    ({ schedules }, once) => callUnary(schedules, 'listSchedules', request, once),
    options,
  );
  if ((prefix ?? queue ?? handler) !== undefined && page.total === undefined)
    throw clientError('unimplemented', "the coordinator can't filter schedules: upgrade it to version 0.9 or later");
  return page;
}

/** Returns an error handler for a call that fires a schedule. It says how to find out an unknown outcome. */
function adviseOnLedger(scheduleId: string): (error: unknown) => never {
  return (error) => {
    const fault = toClientError(error);
    if (!fault.facts.mayHaveTakenEffect) throw fault;
    const message = `the answer was lost: the ledger of schedule ${scheduleId} says whether it fired`;
    throw clientError(fault.code, message, { reason: fault.facts.reason, mayHaveTakenEffect: true, cause: fault });
  };
}

/**
 * Builds the common fields of a request about one schedule.
 * @throws SynodClientError `invalidArgument`
 */
function atRevision(scheduleId: string, ifRevision: number | undefined) {
  return checked('DeleteScheduleRequest', { scheduleId, ifRevision });
}
