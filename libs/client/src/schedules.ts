import { callUnary } from '@synod/rpc';
import {
  readCalendarRow,
  readTriggerScheduleResponse,
  writeBackfillScheduleRequest,
  writeTriggerScheduleRequest,
} from '@synod/wire';
import type { CallOptions, Calls } from './calls.js';
import { checked } from './convert/checks.js';
import { scheduleFromWire, scheduleSpecToWire, timingToWire } from './convert/schedule.js';
import { clientError, type SynodClientError } from './errors.js';
import { toClientError } from './faults.js';
import type { CalendarQuery, FiringOutcome, OverlapPolicy } from './generated/api-types.js';
import type { CalendarRow, Schedule, ScheduleDefinition, ScheduleSpec, ScheduleTiming } from './schedule-types.js';

export interface SetScheduleOptions extends CallOptions {
  /** `aborted` unless it has this revision; 0: unless it doesn't exist. Default: whatever it has. */
  readonly ifRevision?: number;
  /** Where it is made: begin paused. */
  readonly paused?: boolean;
  /** Where it stood, for people who look at it or at its jobs later. */
  readonly file?: string;
}

export interface RevisionOptions extends CallOptions {
  readonly ifRevision?: number;
}

/** Schedules: jobs that are submitted again and again. All errors are `SynodClientError`s. */
export class Schedules {
  /** @internal Made by the client: `client.schedules`. */
  constructor(
    private readonly calls: Calls,
    private readonly submitter: string,
  ) {}

  /**
   * Makes a schedule or replaces its definition; the same one again changes nothing. As in
   * `set('backup', { cron: '30 2 * * *', timeZone: 'Europe/Berlin', job: { exec: { command: 'backup' } } })`.
   */
  async set(
    scheduleId: string,
    spec: ScheduleDefinition | ScheduleSpec,
    { ifRevision, paused = false, file = '', ...options }: SetScheduleOptions = {},
  ): Promise<{ readonly revision: number; readonly change: string }> {
    const { submitter } = this;
    const definition = { spec: scheduleSpecToWire(spec), paused, submitter, file };
    const request = { ...atRevision(scheduleId, ifRevision), ...definition };
    const { revision, change } = await this.calls.change(
      ({ schedules }, once) => callUnary(schedules, 'setSchedule', request, once),
      options,
    );
    return { revision: Number(revision), change };
  }

  /** @throws SynodClientError `notFound` */
  async get(scheduleId: string, options: CallOptions = {}): Promise<Schedule> {
    const { schedule } = await this.calls.withFailover(
      ({ schedules }, once) => callUnary(schedules, 'getSchedule', { scheduleId }, once),
      options,
    );
    if (schedule === null)
      throw clientError('internal', 'the coordinator answered without a schedule: is it of a newer version?');
    return scheduleFromWire(schedule);
  }

  /** Sorted by id; pages are fetched as they are read. */
  async *list(options: CallOptions = {}): AsyncGenerator<Schedule, void, undefined> {
    for (let pageToken = ''; ;) {
      const token = pageToken;
      const page = await this.calls.withFailover(
        ({ schedules }, once) => callUnary(schedules, 'listSchedules', { pageToken: token }, once),
        options,
      );
      yield* page.schedules.map(scheduleFromWire);
      pageToken = page.nextPageToken;
      if (pageToken === '') return;
    }
  }

  /** Its jobs go on. */
  async delete(scheduleId: string, { ifRevision, ...options }: RevisionOptions = {}): Promise<void> {
    const request = atRevision(scheduleId, ifRevision);
    await this.calls.change(({ schedules }, once) => callUnary(schedules, 'deleteSchedule', request, once), options);
  }

  async pause(
    scheduleId: string,
    { reason = '', ifRevision, ...options }: RevisionOptions & { readonly reason?: string } = {},
  ): Promise<void> {
    const request = { ...atRevision(scheduleId, ifRevision), reason };
    // It may be urgent, and without a revision a repetition has the same answer.
    const how = ifRevision === undefined ? 'withFailover' : 'change';
    await this.calls[how](({ schedules }, once) => callUnary(schedules, 'pauseSchedule', request, once), options);
  }

  /** Times that passed while it was paused are not made up for. */
  async resume(scheduleId: string, { ifRevision, ...options }: RevisionOptions = {}): Promise<void> {
    const request = atRevision(scheduleId, ifRevision);
    await this.calls.change(({ schedules }, once) => callUnary(schedules, 'resumeSchedule', request, once), options);
  }

  /**
   * Fires now, paused or not. Never repeated by itself: when an answer is lost (`unavailable`, `deadlineExceeded`), the ledger says
   * whether it fired.
   */
  async trigger(
    scheduleId: string,
    { overlap, ...options }: CallOptions & { readonly overlap?: OverlapPolicy } = {},
  ): Promise<{ readonly outcome: FiringOutcome; readonly reason: string; readonly jobId: string | undefined }> {
    const request = writeTriggerScheduleRequest(checked('TriggerScheduleRequest', { scheduleId, overlap }));
    const response = await this.once(scheduleId, options, (schedules, once) =>
      callUnary(schedules, 'triggerSchedule', request, once),
    );
    return readTriggerScheduleResponse(response);
  }

  /** Fires for the nominal times from `fromMs` to `toMs`, both inclusive; not repeated by itself, as `trigger`. Default `bufferAll`. */
  async backfill(
    scheduleId: string,
    span: { readonly fromMs: number; readonly toMs: number; readonly overlap?: OverlapPolicy },
    options: CallOptions = {},
  ): Promise<{ readonly fired: number; readonly skipped: number }> {
    const request = writeBackfillScheduleRequest(
      checked('BackfillScheduleRequest', { scheduleId, overlap: 'bufferAll', ...span }),
    );
    const { fired, skipped } = await this.once(scheduleId, options, (schedules, once) =>
      callUnary(schedules, 'backfillSchedule', request, once),
    );
    return { fired: Number(fired), skipped: Number(skipped) };
  }

  /** The next nominal times of a schedule, or of a timing that is none yet. */
  async preview(
    of: string | ScheduleTiming,
    { count = 10, afterMs, ...options }: CallOptions & { readonly count?: number; readonly afterMs?: number } = {},
  ): Promise<readonly number[]> {
    const what = typeof of === 'string' ? { scheduleId: of } : { timing: timingToWire(of) };
    const request = { ...what, ...checked('PreviewScheduleRequest', { count, afterMs }) };
    const { nominalMs } = await this.calls.withFailover(
      ({ schedules }, once) => callUnary(schedules, 'previewSchedule', request, once),
      options,
    );
    return nominalMs.map(Number);
  }

  /** What past times became, and which are to come; sorted by id. */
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

  /** One try, at a coordinator that has just answered. */
  private async once<Answer>(
    scheduleId: string,
    options: CallOptions,
    call: (
      schedules: ReturnType<Calls['channels']['current']>['schedules'],
      once: { deadlineMs: number; signal: AbortSignal | undefined },
    ) => Promise<Answer>,
  ): Promise<Answer> {
    await this.get(scheduleId, options);
    const { deadlineMs = this.calls.deadlineMs, signal } = options;
    try {
      return await call(this.calls.channels.current().schedules, { deadlineMs, signal });
    } catch (error) {
      throw unknownOutcome(scheduleId, toClientError(error));
    }
  }
}

/** A lost answer leaves open what was done; anything else says that nothing was. */
function unknownOutcome(scheduleId: string, fault: SynodClientError): SynodClientError {
  if (fault.code !== 'unavailable' && fault.code !== 'deadlineExceeded') return fault;
  const message = `the answer was lost: the ledger of schedule ${scheduleId} says whether it fired`;
  return clientError(fault.code, message, { reason: fault.facts.reason, cause: fault });
}

/** What requests about one schedule begin with. @throws SynodClientError `invalidArgument` */
function atRevision(scheduleId: string, ifRevision: number | undefined) {
  return checked('DeleteScheduleRequest', { scheduleId, ifRevision });
}
