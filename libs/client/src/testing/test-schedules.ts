import { isDeepStrictEqual } from 'node:util';
import { services, writeTriggerScheduleRequest, type WireScheduleInput } from '@synod/wire';
import { checked } from '../convert/checks.js';
import { givenValues } from '../convert/parameters.js';
import { scheduleFromWire, scheduleSpecToWire } from '../convert/schedule.js';
import { clientError } from '../errors.js';
import { isFinal } from '../types.js';
import type {
  Schedule,
  ScheduleDefinition,
  ScheduleFilter,
  ScheduleSpec,
  SetScheduleResult,
  TriggerResult,
} from '../schedules/schedule-types.js';
import type { RevisionOptions, Schedules, SetScheduleOptions, TriggerOptions } from '../schedules/schedules.js';
import { refusedValue } from '../values/text-of.js';
import { clusterRules, type CheckedSchedule } from './cluster-rules.js';
import { readRequest } from './read-request.js';
import type { TestJobs } from './test-jobs.js';
import { TestKeys } from './test-keys.js';
import { testTime } from './test-time.js';

type Stored = WireScheduleInput & { revision: number; fired: number; skipped: number; checkedSpec: CheckedSchedule };

/** Records the schedules of a test client. A schedule never fires by itself, but `trigger` runs its job. */
export class TestSchedules {
  private readonly schedules = new Map<string, Stored>();
  private readonly triggerKeys = new TestKeys();

  constructor(private readonly jobs: TestJobs) {}

  /** Replaces the methods of `client.schedules` that need no cluster. */
  replace(schedules: Schedules): void {
    schedules.set = async (scheduleId, spec, options) => {
      const result = this.set(scheduleId, spec, options);
      return options?.returnSchedule ? { ...result, schedule: this.get(scheduleId) } : result;
    };
    schedules.get = async (scheduleId) => this.get(scheduleId);
    schedules.list = (filter) => this.list(filter);
    schedules.count = async (filter) => this.matching(filter).length;
    schedules.delete = async (scheduleId, options) => {
      this.delete(scheduleId, options);
      return {};
    };
    schedules.pause = async (scheduleId, options) => {
      this.setPaused(scheduleId, true, options);
      return {};
    };
    schedules.resume = async (scheduleId, options) => this.setPaused(scheduleId, false, options);
    schedules.trigger = async (scheduleId, options) => this.trigger(scheduleId, options);
  }

  private set(
    scheduleId: string,
    definition: ScheduleDefinition | ScheduleSpec,
    { ifRevision, paused = false, file = '' }: SetScheduleOptions = {},
  ): SetScheduleResult {
    const spec = scheduleSpecToWire(definition);
    const { SetSchedule } = services.ScheduleService.service;
    const checkedSpec = this.jobs.values.sendSpecs([spec.job], () =>
      readRequest(SetSchedule, { scheduleId, spec, file }, clusterRules.readSchedule),
    );
    this.checkRevision(scheduleId, ifRevision);
    const nowMs = testTime.wallMs();
    const stored = this.schedules.get(scheduleId);
    if (stored === undefined) {
      const counts = { revision: 1, fired: 0, skipped: 0 };
      this.schedules.set(scheduleId, {
        scheduleId,
        spec,
        checkedSpec,
        paused,
        file,
        createdAtMs: nowMs,
        changedAtMs: nowMs,
        ...counts,
      });
      return { revision: 1, change: 'created' };
    }
    if (isDeepStrictEqual(scheduleOf(stored).spec, scheduleOf({ spec }).spec)) {
      return { revision: stored.revision, change: 'unchanged' };
    }
    Object.assign(stored, { spec, checkedSpec, file, revision: stored.revision + 1, changedAtMs: nowMs });
    return { revision: stored.revision, change: 'updated' };
  }

  private get(scheduleId: string): Schedule {
    const stored = this.find(scheduleId);
    const runs = [...this.jobs.list({ schedule: scheduleId })].reverse();
    const activeJobIds = runs.filter(({ state }) => !isFinal(state)).map(({ jobId }) => jobId);
    return scheduleOf({ ...stored, activeJobIds });
  }

  private async *list(filter?: ScheduleFilter): AsyncGenerator<Schedule, void, undefined> {
    yield* this.matching(filter);
  }

  private matching({ prefix, queue, handler }: ScheduleFilter = {}): Schedule[] {
    const ids = [...this.schedules.keys()].filter((scheduleId) => scheduleId.startsWith(prefix ?? '')).sort();
    return ids
      .map((scheduleId) => this.get(scheduleId))
      .filter(({ spec }) => !queue || (spec.job.queue || 'default') === queue)
      .filter(({ spec }) => !handler || spec.job.handler?.handler === handler);
  }

  private delete(scheduleId: string, { ifRevision }: RevisionOptions = {}): void {
    this.find(scheduleId);
    this.checkRevision(scheduleId, ifRevision);
    this.schedules.delete(scheduleId);
  }

  private setPaused(
    scheduleId: string,
    paused: boolean,
    { ifRevision, reason = '' }: RevisionOptions & { readonly reason?: string } = {},
  ): void {
    const stored = this.find(scheduleId);
    this.checkRevision(scheduleId, ifRevision);
    if (stored.paused !== paused) Object.assign(stored, { paused, pauseReason: reason, revision: stored.revision + 1 });
  }

  private trigger(scheduleId: string, options: TriggerOptions = {}): TriggerResult {
    const { overlap, date, idempotencyKey } = options;
    const params = givenValues(options.params ?? {}, 'params');
    const given = checked('TriggerScheduleRequest', { scheduleId, overlap, date, idempotencyKey, params });
    readRequest(services.ScheduleService.service.TriggerSchedule, writeTriggerScheduleRequest(given), (request) => {
      clusterRules.triggerScheduleFromWire(request);
      clusterRules.checkScheduleValues(this.find(scheduleId).checkedSpec, request.params);
    });
    const key = idempotencyKey ? `${idempotencyKey} of the schedule ${scheduleId}` : '';
    const known = this.triggerKeys.answerTo<TriggerResult>(key, { params, date });
    if (known !== undefined) return { ...known, replayed: true };
    const result = this.fire(scheduleId, options);
    if (result.jobId !== undefined) this.triggerKeys.remember(key, { params, date }, result);
    return result;
  }

  private fire(scheduleId: string, { overlap: given, params = {}, date }: TriggerOptions): TriggerResult {
    const stored = this.find(scheduleId);
    const { spec, activeJobIds } = this.get(scheduleId);
    const overlap = given ?? spec.overlap;
    if (activeJobIds.length > 0 && overlap === 'skip') {
      stored.skipped += 1;
      return { outcome: 'skipped', reason: 'overlap', jobId: undefined, replayed: false, warnings: [] };
    }
    if (activeJobIds.length > 0 && overlap !== 'allowAll') {
      const message = `a TestClient can't apply the overlap policy ${overlap}: wait for the earlier run, or use synod dev`;
      throw clientError('unimplemented', message);
    }
    const job = spec.params ? { ...spec.job, params: spec.params, paramValues: params } : spec.job;
    const jobId = this.jobs.fire(job, { scheduleId, nominalMs: testTime.wallMs(), date: date ?? todayOf(spec) });
    stored.fired += 1;
    return { outcome: 'fired', reason: 'due', jobId, replayed: false, warnings: [] };
  }

  private find(scheduleId: string): Stored {
    const stored = this.schedules.get(scheduleId);
    if (stored !== undefined) return stored;
    throw clientError('notFound', `there is no schedule ${scheduleId}`, { reason: 'SCHEDULE_UNKNOWN' });
  }

  private checkRevision(scheduleId: string, ifRevision: number | undefined): void {
    const revision = this.schedules.get(scheduleId)?.revision ?? 0;
    if (ifRevision === undefined || ifRevision === revision) return;
    throw clientError(
      'aborted',
      `the schedule ${scheduleId} has revision ${revision}, not ${refusedValue(ifRevision)}`,
      { reason: 'REVISION_MISMATCH' },
    );
  }
}

/** Converts a schedule to protobuf bytes and back, so that it looks like one from a coordinator. */
function scheduleOf(stored: WireScheduleInput): Schedule {
  const { GetSchedule } = services.ScheduleService.service;
  const { schedule } = GetSchedule.responseDeserialize(GetSchedule.responseSerialize({ schedule: stored }));
  if (schedule === null) throw clientError('internal', 'a stored schedule could not be read');
  // A coordinator fills in this default, which differs from that of other schedules.
  if (schedule.spec?.timing?.onRequest && schedule.spec.overlap === 'OVERLAP_POLICY_UNSPECIFIED') {
    schedule.spec.overlap = 'OVERLAP_POLICY_ALLOW_ALL';
  }
  return scheduleFromWire(schedule);
}

function todayOf({ timing, timeZone = 'UTC' }: ScheduleSpec): string {
  return clusterRules.dateAt(testTime.wallMs(), ('cron' in timing && timing.timeZone) || timeZone);
}
