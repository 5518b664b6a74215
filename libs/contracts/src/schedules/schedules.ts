import type {
  BackfillSchedule,
  CatchUpPolicy,
  DeleteSchedule,
  PauseSchedule,
  ScheduleJobs,
  ScheduleRecord,
  ScheduleSpec,
  SetSchedule,
  TriggerSchedule,
} from '@synod/jobs';
import {
  DEFAULT_KEEP_RUNS,
  MAX_BACKFILL_RUNNING,
  ON_REQUEST_TIMING,
  upstreamsOf,
  withoutSecrets,
  withoutWebhookKey,
  DATE_FORM,
  isCalendarDay,
} from '@synod/jobs';
import {
  ENUM_NAMES,
  JOBS_TOO_LARGE,
  writeSchedule,
  writeScheduleSpec,
  writeTiming,
  DELAY_MAX_MS,
  JITTER_MAX_MS,
  KEEP_RUNS_MAX,
  REPLY_ITEM_MAX_BYTES,
} from '@synod/wire';
import type {
  GivenTiming,
  WireBackfillScheduleRequest,
  WireGetCalendarRequest,
  WireJobSpec,
  WirePreviewScheduleRequest,
  WireScheduleInput,
  WireScheduleSpec,
  WireScheduleSpecInput,
  WireSetScheduleRequest,
  WireTimingInput,
  WireTriggerScheduleRequest,
} from '@synod/wire';
import { enumCodec, overlapPolicies } from '../enums.js';
import { CLUSTER_DEFAULTS, jobSpecToWire, readJobSpec } from '../specs/job-spec.js';
import { PAGE_DEFAULT_JOBS, PAGE_MAX_JOBS } from '@synod/wire';
import { readSource } from '../specs/job-source.js';
import { readGivenValues } from '../workflows/parameter-values.js';
import { readParameters, refuseParameters, requireDefaults } from '../workflows/parameters.js';
import { enumValue } from '../validation/reader.js';
import { readWhen, hasTiming, isOnRequest, readOnRequestZone, refuseTimedSettings } from './schedule-timing.js';
import type { TimingFields, TimingQuery } from './schedule-timing.js';
import { FILTER_VALUE_RULE } from '../jobs/job-filter.js';
import { fitsReply, withoutSteps } from '../jobs/reply-sizes.js';
import {
  DESCRIPTION_RULE,
  IDEMPOTENCY_KEY_RULE,
  QUALIFIED_NAME_FORM,
  REASON_RULE,
  SCHEDULE_ID_RULE,
  USE_DESCRIPTION,
} from '../validation/rules.js';
import { shown, Violations } from '../validation/violations.js';
import { readWebhook } from './webhook.js';
import { readWorkdays, requireMovableTimes } from './workdays.js';
import { checkOptions } from '../specs/option-rules.js';
import { refuseAliases } from '../specs/aliases.js';

// Validates ScheduleService requests and converts them to commands and queries. Each function throws `invalidRequest`,
// listing every problem. A schedule's cron expression or interval is not validated here, but by the code that computes
// its run times.

const readCatchUp = enumValue(enumCodec(ENUM_NAMES.CatchUpPolicy), 'latest');
const readOverlap = enumValue(overlapPolicies, undefined);

const ID_RULE = { ...SCHEDULE_ID_RULE, form: `${QUALIFIED_NAME_FORM} ${USE_DESCRIPTION}` };
const DAY_MS = 86_400_000;
const PREVIEW_DEFAULT = 10;
const PREVIEW_MAX = 1_000;

/**
 * A SetSchedule request that is validated except for `when`, its cron expression or interval. The caller must check
 * `when`, serialize it, and pass the text to `command`.
 */
export interface SetScheduleQuery {
  /** Undefined if the schedule runs only on request. */
  readonly when: TimingQuery | undefined;
  /** Builds the command that sets the schedule. `timingText` is the serialized form of `when`. */
  command(timingText: string | undefined): SetSchedule;
}

export function setScheduleFromWire(request: WireSetScheduleRequest): SetScheduleQuery {
  const violations = new Violations();
  const scheduleId = readId(violations, request.scheduleId);
  const wire = request.spec;
  if (wire === null) violations.add('', 'spec', 'is missing: say when to run what');
  const spec = wire === null ? undefined : readSpec(wire, violations);
  const paused = violations.flag('', 'paused', request.paused);
  const condition = readRevision(violations, request.ifRevision);
  const source = readSource(request, violations);
  violations.throwIfAny();
  const { when, rest } = spec as NonNullable<typeof spec>;
  return {
    when,
    command: (timingText = ON_REQUEST_TIMING) => ({
      type: 'setSchedule',
      scheduleId,
      spec: { timing: timingText, ...rest },
      paused,
      ...condition,
      ...source,
    }),
  };
}

function readSpec(
  wire: WireScheduleSpec,
  violations: Violations,
): { readonly when: TimingQuery | undefined; readonly rest: Omit<ScheduleSpec, 'timing'> } {
  const when = isOnRequest(wire) ? undefined : readWhen(wire, 'spec', violations);
  if (when === undefined) refuseTimedSettings(wire, violations);
  if (wire.job === null) violations.add('spec', 'job', 'is missing: say what to run');
  const params = readParameters(wire.params, 'spec', violations);
  if (when !== undefined) requireDefaults(params, 'the schedule has a timing', violations);
  else if (wire.webhook) requireDefaults(params, 'the schedule has a webhook', violations);
  if (wire.job) refuseParameters(wire.job, 'spec.job', 'declare parameters on the schedule', violations);
  const job = readJobSpec(
    wire.job ?? ({} as WireJobSpec),
    'spec.job',
    wire.job === null ? new Violations() : violations,
    CLUSTER_DEFAULTS,
    undefined,
    params,
  );
  checkOptions('scheduled', job, 'spec.job', violations);
  refuseAliases(job, 'spec.job', violations);
  if (!violations.any && !fitsReply(job)) {
    const size = `takes more than ${REPLY_ITEM_MAX_BYTES} bytes with what each step inherits, so it could not be read back`;
    violations.add(
      'spec.job',
      '',
      `${size}: send long scripts and values as files, or split the workflow`,
      JOBS_TOO_LARGE,
    );
  }
  const catchUp = readCatchUp(wire.catchUp, violations, 'spec', 'catch_up');
  const days = readWorkdays(wire, 'spec', violations);
  requireMovableTimes(when, days, 'spec', violations);
  const description = violations.text('spec', 'description', wire.description, DESCRIPTION_RULE);
  const rest = {
    job,
    overlap: readOverlap(wire.overlap, violations, 'spec', 'overlap') ?? (when === undefined ? 'allowAll' : 'skip'),
    catchUp,
    catchUpWindowMs: readWindow(wire, catchUp, violations),
    jitterMs: readUpTo(violations, 'jitter_ms', wire.jitterMs, JITTER_MAX_MS),
    ...readBounds(wire, violations),
    ...readLate(wire, violations),
    ...days,
    ...(params.length === 0 ? {} : { params }),
    ...readWebhook(wire.webhook, violations),
    ...readKeepRuns(wire, violations),
    ...readMaxRuns(wire, violations),
    ...(description === '' ? {} : { description }),
    ...(when === undefined ? readOnRequestZone(wire, violations) : {}),
  };
  return { when, rest };
}

function readWindow(wire: WireScheduleSpec, catchUp: CatchUpPolicy, violations: Violations): number {
  const windowMs = readUpTo(violations, 'catch_up_window_ms', wire.catchUpWindowMs, DELAY_MAX_MS);
  if (catchUp === 'window' && windowMs < 1_000) {
    violations.add('spec', 'catch_up_window_ms', `must be from 1000 to ${DELAY_MAX_MS} ms with CATCH_UP_POLICY_WINDOW`);
  }
  if (catchUp !== 'window' && windowMs > 0) {
    violations.add('spec', 'catch_up_window_ms', 'goes with CATCH_UP_POLICY_WINDOW only: leave it out');
  }
  return windowMs;
}

function readLate({ lateMs }: WireScheduleSpec, violations: Violations): { readonly lateMs?: number } {
  if (lateMs === undefined) return {};
  return {
    lateMs: violations.integer('spec', 'late_ms', Number(lateMs), { min: 1_000, max: DELAY_MAX_MS, unit: 'ms' }),
  };
}

/** The default is left out, so that naming it changes no definition, and older clients can still edit the schedule. */
function readKeepRuns({ keepRuns }: WireScheduleSpec, violations: Violations): { readonly keepRuns?: number } {
  if (keepRuns === undefined || keepRuns === DEFAULT_KEEP_RUNS) return {};
  return { keepRuns: violations.integer('spec', 'keep_runs', keepRuns, { min: 0, max: KEEP_RUNS_MAX }) };
}

function readMaxRuns({ maxRuns }: WireScheduleSpec, violations: Violations): { readonly maxRuns?: number } {
  if (maxRuns === 0) violations.add('spec', 'max_runs', 'must be at least 1: pause a schedule that should not run');
  return maxRuns ? { maxRuns } : {};
}

function readBounds(
  wire: WireScheduleSpec,
  violations: Violations,
): { readonly startAtMs?: number; readonly endAtMs?: number } {
  const read = (field: string, value: string | undefined): number | undefined =>
    value === undefined ? undefined : violations.unsigned('spec', field, value);
  const startAtMs = read('start_at_ms', wire.startAtMs);
  const endAtMs = read('end_at_ms', wire.endAtMs);
  if (startAtMs !== undefined && endAtMs !== undefined && startAtMs > endAtMs) {
    violations.add('spec', 'end_at_ms', 'is before start_at_ms: no time lies between them');
  }
  return { ...(startAtMs === undefined ? {} : { startAtMs }), ...(endAtMs === undefined ? {} : { endAtMs }) };
}

export function deleteScheduleFromWire(request: { scheduleId: string; ifRevision?: string }): DeleteSchedule {
  const violations = new Violations();
  const scheduleId = readId(violations, request.scheduleId);
  const condition = readRevision(violations, request.ifRevision);
  violations.throwIfAny();
  return { type: 'deleteSchedule', scheduleId, ...condition };
}

export function pauseScheduleFromWire(
  request: { scheduleId: string; reason?: string; ifRevision?: string },
  paused: boolean,
): PauseSchedule {
  const violations = new Violations();
  const scheduleId = readId(violations, request.scheduleId);
  const reason = violations.text('', 'reason', request.reason, REASON_RULE);
  const condition = readRevision(violations, request.ifRevision);
  violations.throwIfAny();
  return { type: 'pauseSchedule', scheduleId, paused, reason, ...condition };
}

/** Validates a trigger. Its parameters are checked once the schedule's declarations are known. */
export function triggerScheduleFromWire(request: WireTriggerScheduleRequest): TriggerSchedule {
  const violations = new Violations();
  const scheduleId = readId(violations, request.scheduleId);
  const overlap = readOverlap(request.overlap, violations, '', 'overlap');
  const idempotencyKey = violations.text('', 'idempotency_key', request.idempotencyKey, IDEMPOTENCY_KEY_RULE);
  const values = readParamsField(request.params, violations);
  const { date } = request;
  if (date && !isCalendarDay(date)) violations.add('', 'date', `must be ${DATE_FORM}, not ${shown(date)}`);
  violations.throwIfAny();
  return {
    type: 'triggerSchedule',
    scheduleId,
    ...(overlap === undefined ? {} : { overlap }),
    ...(idempotencyKey === '' ? {} : { idempotencyKey }),
    ...values,
    ...(date ? { date } : {}),
  };
}

function readParamsField(value: unknown, violations: Violations): Pick<TriggerSchedule, 'params'> {
  const params = readGivenValues(value, '', 'params', violations);
  return Object.keys(params).length === 0 ? {} : { params };
}

const MAX_TIME_CHARACTERS = 64;

export interface BackfillQuery extends Pick<BackfillSchedule, 'scheduleId' | 'overlap' | 'params' | 'maxRunning'> {
  /** If set, the times that have a successful or an unfinished run are left out. */
  readonly missing?: true;
  /** If set, the runs that the backfill makes outdated run again too. */
  readonly downstream?: true;
  readonly dryRun?: true;
  readonly idempotencyKey?: string;
  /** The start of the period: Unix milliseconds, or a date or time to read in the schedule's time zone. */
  readonly from: number | string;
  /** The end of the period, inclusive, in the same forms as `from`. */
  readonly through: number | string;
}

/** Validates a request to run a schedule for a past period. The period is checked once the schedule's zone is known. */
export function backfillScheduleFromWire(request: WireBackfillScheduleRequest): BackfillQuery {
  const violations = new Violations();
  const scheduleId = readId(violations, request.scheduleId);
  const readBound = (field: string, text: string, msField: string, timeMs: string): number | string => {
    if (text === '') return violations.unsigned('', msField, timeMs, 1);
    if (Number(timeMs) !== 0) violations.add('', field, `and ${msField} exclude each other: give one of them`);
    return violations.text('', field, text, { maxCharacters: MAX_TIME_CHARACTERS });
  };
  const from = readBound('from', request.from, 'from_ms', request.fromMs);
  const through = readBound('through', request.through, 'to_ms', request.toMs);
  const turns = readBackfillTurns(request, violations);
  const values = readParamsField(request.params, violations);
  const idempotencyKey = violations.text('', 'idempotency_key', request.idempotencyKey, IDEMPOTENCY_KEY_RULE);
  if (request.downstream && turns.overlap !== 'bufferAll' && turns.overlap !== 'allowAll') {
    const problem = `needs every run, which the overlap policy ${turns.overlap} could skip or cancel`;
    violations.add('', 'downstream', `${problem}: leave out one of them`);
  }
  violations.throwIfAny();
  return {
    scheduleId,
    from,
    through,
    ...turns,
    ...values,
    ...(request.missing && { missing: true }),
    ...(request.downstream && { downstream: true }),
    ...(request.dryRun && { dryRun: true }),
    ...(idempotencyKey !== '' && { idempotencyKey }),
  };
}

/** With `maxRunning`, the runs beyond that number wait. A limit of 1 is left out, because it is the default. */
function readBackfillTurns(
  request: WireBackfillScheduleRequest,
  violations: Violations,
): Pick<BackfillQuery, 'overlap' | 'maxRunning'> {
  const overlap = readOverlap(request.overlap, violations, '', 'overlap') ?? 'bufferAll';
  if (!request.maxRunning) return { overlap };
  const rule = { min: 1, max: MAX_BACKFILL_RUNNING, fallback: 1 };
  const maxRunning = violations.integer('', 'max_running', request.maxRunning, rule);
  if (overlap !== 'bufferAll' && overlap !== 'allowAll') {
    violations.add(
      '',
      'max_running',
      `makes runs wait, which the overlap policy ${overlap} doesn't: leave out one of them`,
    );
  }
  return { overlap: 'bufferAll', ...(maxRunning > 1 && { maxRunning }) };
}

export interface PreviewQuery {
  readonly of:
    | { readonly scheduleId: string }
    | ({ readonly when: TimingQuery } & Pick<ScheduleSpec, 'workdays' | 'onDayOff'>);
  readonly count: number;
  /** The preview lists scheduled times after this time. Undefined means now. */
  readonly afterMs: number | undefined;
}

export function previewScheduleFromWire(request: WirePreviewScheduleRequest): PreviewQuery {
  const violations = new Violations();
  const rule = { min: 1, max: PREVIEW_MAX, fallback: PREVIEW_DEFAULT };
  const count = violations.integer('', 'count', request.count, rule);
  const afterMs = request.afterMs === undefined ? undefined : violations.unsigned('', 'after_ms', request.afterMs);
  const hasId = request.scheduleId !== '';
  if (hasId === hasTiming(request)) {
    violations.add('', 'timing', 'or schedule_id has to be given, one of the two');
    violations.throwIfAny();
  }
  if (hasId && request.workdays !== undefined) {
    violations.add('', 'workdays', 'does not go with schedule_id: a schedule is previewed with its own working days');
  }
  const days = readWorkdays(request, '', violations);
  const of = hasId
    ? { scheduleId: readId(violations, request.scheduleId) }
    : { when: readWhen(request, '', violations), ...days };
  if ('when' in of) requireMovableTimes(of.when, days, '', violations);
  violations.throwIfAny();
  return { of, count, afterMs };
}

export interface CalendarQuery {
  readonly fromMs: number;
  /** The end of the period that the calendar covers, exclusive. */
  readonly toMs: number;
  /**
   * The id of the one schedule to return. If it is empty, all schedules whose ids sort after `afterScheduleId` are
   * returned.
   */
  readonly scheduleId: string;
  readonly afterScheduleId: string;
}

export function calendarFromWire(request: WireGetCalendarRequest, nowMs: number): CalendarQuery {
  const violations = new Violations();
  const rule = { ...SCHEDULE_ID_RULE, required: false };
  const fromMs = violations.unsigned('', 'from_ms', request.fromMs ?? nowMs - DAY_MS);
  const toMs = violations.unsigned('', 'to_ms', request.toMs ?? Math.max(fromMs, nowMs) + DAY_MS);
  if (fromMs >= toMs) violations.add('', 'to_ms', 'must be later than the beginning');
  const scheduleId = violations.text('', 'schedule_id', request.scheduleId, rule);
  const afterScheduleId = violations.text('', 'page_token', request.pageToken, rule);
  violations.throwIfAny();
  return { fromMs, toMs, scheduleId, afterScheduleId };
}

export function scheduleIdFromWire(request: { readonly scheduleId: string }): string {
  const violations = new Violations();
  const scheduleId = readId(violations, request.scheduleId);
  violations.throwIfAny();
  return scheduleId;
}

/** Selects the schedules that match all of the given conditions. */
export interface ScheduleFilter {
  /** The start of the schedule's id. */
  readonly prefix?: string | undefined;
  readonly queue?: string | undefined;
  readonly handler?: string | undefined;
}

export function listSchedulesFromWire(
  request: ScheduleFilter & { readonly pageSize: number; readonly pageToken: string },
): {
  readonly limit: number;
  readonly afterScheduleId: string;
  /** Undefined if the request has no condition. */
  readonly filter?: ScheduleFilter;
} {
  const violations = new Violations();
  const rule = { min: 1, max: PAGE_MAX_JOBS, fallback: PAGE_DEFAULT_JOBS };
  const limit = violations.integer('', 'page_size', request.pageSize, rule);
  const afterScheduleId = violations.text('', 'page_token', request.pageToken, {
    ...SCHEDULE_ID_RULE,
    required: false,
  });
  const { prefix, queue, handler } = request;
  const filter = { prefix, queue, handler };
  for (const [field, value] of Object.entries(filter)) {
    violations.text('', field, value, FILTER_VALUE_RULE);
    if (value === '' && field !== 'prefix') violations.add('', field, 'is empty: give a name, or leave it out');
  }
  violations.throwIfAny();
  const hasCondition = (prefix ?? queue ?? handler) !== undefined;
  return { limit, afterScheduleId, ...(hasCondition && { filter }) };
}

/**
 * Converts a schedule to its API form. `timing` is undefined if this Synod version can't parse the schedule's cron
 * expression or interval. `jobs` is undefined when many schedules are listed, and the result then omits the schedule's
 * job ids and past runs.
 */
export function scheduleToWire(
  record: ScheduleRecord,
  timing: TimingFields | undefined,
  nextNominalMs: number | undefined,
  jobs: ScheduleJobs | undefined,
): WireScheduleInput {
  const { spec, counts } = record;
  const wire = writeSchedule({
    ...record,
    ...record.source,
    ...record.results,
    ...counts,
    spec: undefined,
    previousWebhookKeyUntilMs: record.previousWebhookKey?.validUntilMs,
    nextNominalMs,
    ledger: jobs && record.ledger,
    activeJobIds: jobs && [...jobs.active, ...(jobs.withoutTurn ?? [])],
    waitingJobIds: jobs?.waiting,
    waitsFor: upstreamsOf(spec.job).toSorted(),
  });
  wire.spec = scheduleSpecToWire(spec, timing);
  return wire;
}

export function scheduleSpecToWire(spec: ScheduleSpec, timing: TimingFields | undefined): WireScheduleSpecInput {
  const when = spec.timing === ON_REQUEST_TIMING ? { onRequest: true } : timing && givenTiming(timing);
  const given = { ...withoutWebhookKey(spec), timing: when, job: undefined };
  // Earlier versions accepted schedules that fit no reply.
  const job = fitsReply(spec.job) ? spec.job : withoutSteps(spec.job);
  return { ...writeScheduleSpec(given), job: jobSpecToWire(withoutSecrets(job)) };
}

export function timingToWire(timing: TimingFields): WireTimingInput {
  return writeTiming(givenTiming(timing));
}

function givenTiming(timing: TimingFields): GivenTiming {
  return timing.kind === 'every' ? { interval: timing } : { cron: timing };
}

function readId(violations: Violations, value: string): string {
  return violations.text('', 'schedule_id', value, ID_RULE);
}

function readRevision(violations: Violations, value: string | undefined): { readonly ifRevision?: number } {
  return value === undefined ? {} : { ifRevision: violations.unsigned('', 'if_revision', value) };
}

function readUpTo(violations: Violations, field: string, value: string, max: number): number {
  const number = violations.unsigned('spec', field, value);
  if (number > max) violations.add('spec', field, `is ${number}; at most ${max} ms are allowed`);
  return number;
}
