import type {
  BackfillSchedule,
  CommandEnvelope,
  DeleteSchedule,
  PauseSchedule,
  SetSchedule,
  TriggerSchedule,
} from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import { scheduleGrowth } from '../backlog/limits.js';
import { scheduleCharge } from '../../model/tables/backlog/memory-charges.js';
import { refuseDefinition } from '../backlog/memory-limits.js';
import { refuseForeignBundles } from '../bundles/check-bundles.js';
import { refuseUngrantedSecrets } from '../../services/secrets/grants.js';
import { refuseBackfillCommand } from './admit-backfill.js';
import { refuseSkippedTrigger } from './room-for-runs.js';
import { backfilledRun, isBackfillKeyReused, makeRoomForBackfillKeys, rememberBackfilledRun } from './backfill-keys.js';
import { dayOff, DecisionWriter, fire, scheduledInputs, specOfRun } from './firing.js';
import { forgetAllRuns, trimKeptRuns } from './keep-runs.js';
import { carryProgressOver, withOriginalDate } from './moved-runs.js';
import { RUN_ALERTS_LEVEL, WHOLE_BACKFILLS_LEVEL } from '../../model/records/feature-levels.js';
import { jobSpec } from '../../model/records/jobs/job.js';
import { clearAlert } from '../../services/notifications/alerts.js';
import { isStoredAlone } from '../workflows/large-workflows.js';
import { makeRoomForTriggerKey, rememberTriggerKey, replayOfTrigger } from './trigger-keys.js';
import { previousKeyAfterChange } from '../../model/records/schedules/webhook-keys.js';
import { workdaysUnknown } from './workdays-unknown.js';
import { hasReachedMaxRuns, scheduleRules } from '../../model/records/schedules/schedule.js';
import type { FiringReason, ScheduleRules, ScheduleSpec } from '../../model/records/schedules/schedule.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';
import { runWaitKey } from '../../model/tables/jobs/run-waits.js';
import { noteFrequencies } from '../../services/run-days/fix-times.js';
import { wakeSteps } from '../../services/run-days/record-days.js';
import { forgetUsesAndRevisions } from '../../services/run-days/remember-uses.js';
import { addsUpstream, brokenUpstream, changedWaits, upstreamInUse } from '../run-waits/check-upstreams.js';
import { valuesOf } from '../../model/records/values/named-values.js';
import { refuseForeignValues } from '../../services/values/check-specs.js';

/** Creates or updates a schedule. Setting the same definition again changes nothing, not even the revision. */
export function setSchedule(
  state: JobsState,
  entry: EntryContext,
  command: SetSchedule,
  { principal, caller }: CommandEnvelope,
): StoredReply {
  const { scheduleId, spec, ifRevision, paused, source } = command;
  const { schedules, options, specs } = state;
  const known = schedules.get(scheduleId);
  if (ifRevision !== undefined && ifRevision !== (known?.revision ?? 0)) return revisionMismatch(known?.revision ?? 0);
  if (spec.workdays !== undefined && state.workdays.get(spec.workdays) === undefined) {
    return { type: 'refused', refusal: workdaysUnknown(spec.workdays, state.workdays.all()) };
  }
  const mayCloseCycle = addsUpstream(schedules.get(scheduleId)?.job, spec.job);
  const broken =
    brokenUpstream(scheduleId, spec.job, (id) => schedules.get(id)?.job, { mayCloseCycle }) ??
    changedWaits(state, command);
  if (broken !== undefined) return { type: 'refused', refusal: broken };
  const growth = scheduleGrowth(state, command);
  const refused =
    refuseForeignBundles(state, spec.job, { caller }, known?.job) ??
    refuseForeignValues(state, spec.job, { caller }, known?.job) ??
    refuseUngrantedSecrets(state, [spec.job]) ??
    refuseDefinition(state, growth);
  if (refused !== undefined) return refused;
  const { spec: job } = specs.share(spec.job);
  const rules = rulesOf(spec);
  if (known === undefined) {
    if (schedules.size >= options.maxSchedules) {
      return { type: 'refused', refusal: { code: 'tooManySchedules', limit: options.maxSchedules } };
    }
    const created = new ScheduleEntry(scheduleId, entry.timeMs, rules, job);
    created.principal = principal;
    created.source = source;
    created.decidedThroughMs = entry.timeMs;
    created.paused = paused;
    schedules.add(created);
    noteFrequencies(state, command);
    state.backlog.memory.scheduleBytes += growth;
    state.bundles.retain(job);
    state.valueUses.retain(valuesOf(job));
    if (isStoredAlone(job, state.featureLevel)) schedules.storeAlone(created);
    return changed(state, entry, created, 'created');
  }
  if (jobSpec.equal(known.job, job) && scheduleRules.equal(known.rules, rules)) {
    return { type: 'scheduleChanged', revision: known.revision, change: 'unchanged' };
  }
  noteFrequencies(state, command);
  carryProgressOver(known, rules);
  const goesOnAgain = hasReachedMaxRuns(known.rules, known.counts) && !hasReachedMaxRuns(rules, known.counts);
  if (changesTimes(known.rules, rules) || goesOnAgain) passOver(state, entry, known, 'redefined');
  if (changesLateness(known.rules, rules)) measureLatenessFromNow(state, entry, known);
  state.bundles.retain(job);
  state.bundles.release(known.job);
  state.valueUses.retain(valuesOf(job));
  state.valueUses.release(valuesOf(known.job));
  known.previousWebhookKey = previousKeyAfterChange(
    known.rules.webhook,
    rules.webhook,
    known.previousWebhookKey,
    entry.timeMs,
  );
  if (rules.webhook === undefined) known.refusedDeliveries = undefined;
  known.rules = rules;
  trimKeptRuns(state, known);
  schedules.setJob(known, job);
  state.backlog.memory.scheduleBytes += growth;
  known.principal = principal;
  known.source = source;
  if (isStoredAlone(job, state.featureLevel)) schedules.storeAlone(known);
  return changed(state, entry, known, 'updated');
}

/** Whether the command would leave the schedule as it is. */
export function isSameSchedule(known: ScheduleEntry, { spec }: SetSchedule): boolean {
  return jobSpec.equal(known.job, spec.job) && scheduleRules.equal(known.rules, rulesOf(spec));
}

/**
 * Gives a schedule a new revision, because its set of working days has changed. Runs that the leader computed from the
 * old days are then refused, and computed again.
 */
export function reviseForWorkdays(state: JobsState, entry: EntryContext, schedule: ScheduleEntry): void {
  if (schedule.rules.lateMs !== undefined) measureLatenessFromNow(state, entry, schedule);
  changed(state, entry, schedule, 'updated');
}

/**
 * Deletes a schedule, unless another schedule waits for it. Its jobs continue, including those that are waiting for an
 * earlier job to finish. The steps that still wait for one of its days fail.
 */
export function deleteSchedule(
  state: JobsState,
  entry: EntryContext,
  { scheduleId, ifRevision }: DeleteSchedule,
): StoredReply {
  const schedule = state.schedules.get(scheduleId);
  if (schedule === undefined) return scheduleUnknown(scheduleId);
  if (ifRevision !== undefined && ifRevision !== schedule.revision) return revisionMismatch(schedule.revision);
  const inUse = upstreamInUse(scheduleId, state.schedules.dependentsOf(scheduleId));
  if (inUse !== undefined) return { type: 'refused', refusal: inUse };
  state.schedules.remove(schedule);
  wakeSteps(state, runWaitKey(scheduleId));
  state.backlog.memory.scheduleBytes -= scheduleCharge(schedule.job, schedule.rules);
  state.bundles.release(schedule.job);
  state.valueUses.release(valuesOf(schedule.job));
  forgetAllRuns(state, schedule);
  forgetUsesAndRevisions(state, scheduleId);
  state.deliveries.forgetSchedule(scheduleId);
  clearAlert(state, 'failed', scheduleId);
  clearAlert(state, 'allowedFailure', scheduleId);
  clearAlert(state, 'late', scheduleId);
  const { revision } = schedule;
  entry.events.push({ type: 'scheduleChanged', scheduleId, revision, change: 'deleted' });
  return { type: 'scheduleChanged', revision, change: 'deleted' };
}

/** Pauses or resumes a schedule. Runs that would have been due during the pause are not made up afterwards. */
export function pauseSchedule(
  state: JobsState,
  entry: EntryContext,
  { scheduleId, paused, reason, ifRevision }: PauseSchedule,
): StoredReply {
  const schedule = state.schedules.get(scheduleId);
  if (schedule === undefined) return scheduleUnknown(scheduleId);
  if (ifRevision !== undefined && ifRevision !== schedule.revision) return revisionMismatch(schedule.revision);
  if (schedule.paused === paused) {
    return { type: 'scheduleChanged', revision: schedule.revision, change: 'unchanged' };
  }
  if (!paused) passOver(state, entry, schedule, 'paused');
  schedule.paused = paused;
  schedule.pauseReason = paused ? reason : '';
  return changed(state, entry, schedule, paused ? 'paused' : 'resumed');
}

/**
 * Submits a schedule's job immediately, even if the schedule is paused. The job's scheduled time is now. The schedule's
 * regular runs are unaffected. If the idempotency key is already known, returns the original job.
 */
export function triggerSchedule(state: JobsState, entry: EntryContext, command: TriggerSchedule): StoredReply {
  const { scheduleId, overlap, idempotencyKey, revision, params, date, today } = command;
  const schedule = state.schedules.get(scheduleId);
  if (schedule === undefined) return scheduleUnknown(scheduleId);
  const replay = replayOfTrigger(state, entry, command);
  if (replay !== undefined) return replay;
  if (revision !== undefined && revision !== schedule.revision) return revisionMismatch(schedule.revision);
  const inputs = scheduledInputs(schedule, params);
  // A command without a revision may be older than a required parameter.
  if (inputs?.params?.length !== schedule.rules.params?.length) return revisionMismatch(schedule.revision);
  const keyRefusal = makeRoomForTriggerKey(state, command, schedule.job.queue);
  if (keyRefusal !== undefined) return keyRefusal;
  const isForOtherDay = date !== undefined && date !== today && state.featureLevel >= RUN_ALERTS_LEVEL;
  // A run for another day is a backfill of that day: it waits for its turn, and neither skips nor cancels anything.
  const usualOverlap = isForOtherDay && schedule.rules.overlap !== 'allowAll' ? 'bufferAll' : schedule.rules.overlap;
  const decision = fire(state, entry, schedule, {
    origin: 'trigger',
    nominalMs: entry.timeMs,
    outcome: 'fired',
    overlap: overlap ?? usualOverlap,
    date: date ?? today,
    dayTimes: command.dayTimes,
    isForOtherDay,
    inputs,
  });
  const refusal = refuseSkippedTrigger(
    state,
    scheduleId,
    specOfRun(schedule, inputs),
    overlap ?? usualOverlap,
    decision,
  );
  if (refusal !== undefined) return refusal;
  const writer = new DecisionWriter(state, entry, schedule);
  writer.add(decision);
  writer.flush();
  const { outcome, reason, jobId } = decision;
  if (idempotencyKey !== undefined && jobId !== undefined) {
    rememberTriggerKey(state, { ...command, idempotencyKey }, jobId, schedule.job.queue);
  }
  return { type: 'scheduleTriggered', outcome, reason, jobId };
}

/** Runs a schedule for the given scheduled times, even if those times already ran or were skipped. */
export function backfillSchedule(state: JobsState, entry: EntryContext, command: BackfillSchedule): StoredReply {
  const { scheduleId, revision, nominalMs, overlap, dayOffMs, dates, originalDates, params, maxRunning } = command;
  const { key, isRepair, repairSlot, ifBackfillCount } = command;
  const schedule = state.schedules.get(scheduleId);
  if (schedule === undefined) return scheduleUnknown(scheduleId);
  const { backfillCount = 0 } = schedule;
  const isOvertaken = ifBackfillCount !== undefined && ifBackfillCount !== backfillCount;
  if (schedule.revision !== revision || isOvertaken) return revisionMismatch(schedule.revision);
  if (key !== undefined && isBackfillKeyReused(state, key)) {
    return { type: 'refused', refusal: { code: 'idempotencyKeyReused', idempotencyKey: key.idempotencyKey } };
  }
  const refusal =
    refuseBackfillCommand(state, schedule, command) ?? makeRoomForBackfillKeys(state, command, schedule.job.queue);
  if (refusal !== undefined) return refusal;
  if (state.featureLevel >= WHOLE_BACKFILLS_LEVEL) {
    schedule.backfillCount = backfillCount + 1;
    state.schedules.touch(schedule);
  }
  const isAdmitted = command.admits !== undefined || command.isAdmitted === true;
  const writer = new DecisionWriter(state, entry, schedule);
  const jobIds = nominalMs.map(() => '');
  const daysOff = new Set(dayOffMs);
  const inputs = scheduledInputs(schedule, params);
  for (const [index, time] of nominalMs.entries()) {
    if (daysOff.has(time)) {
      writer.add(dayOff(entry, schedule, 'backfill', time));
      continue;
    }
    const date = dates?.[index];
    const backfilled = { scheduleId, date, nominalMs: time };
    const earlierId = key && backfilledRun(state, key, backfilled);
    if (earlierId !== undefined) {
      jobIds[index] = earlierId;
      continue;
    }
    const decision = fire(state, entry, schedule, {
      origin: 'backfill',
      nominalMs: time,
      outcome: 'fired',
      overlap,
      maxRunning,
      isRepair,
      isAdmitted,
      repairSlot,
      date,
      dayTimes: command.dayTimes,
      inputs,
    });
    writer.add(withOriginalDate(decision, date, originalDates?.[index]));
    const { jobId } = decision;
    if (jobId === undefined) continue;
    jobIds[index] = jobId;
    if (key !== undefined) rememberBackfilledRun(state, key, backfilled, { jobId, queue: schedule.job.queue });
  }
  writer.flush();
  const fired = jobIds.filter((jobId) => jobId !== '').length;
  const namesRuns = key !== undefined || isRepair;
  return { type: 'scheduleBackfilled', fired, skipped: nominalMs.length - fired, ...(namesRuns && { jobIds }) };
}

function changed(
  state: JobsState,
  entry: EntryContext,
  schedule: ScheduleEntry,
  change: 'created' | 'updated' | 'paused' | 'resumed',
): StoredReply {
  // Take the new revision from a counter that is shared by the whole state, not from a counter per schedule. That way,
  // a schedule that is deleted and created again never reuses a revision.
  const revision = state.nextOrder();
  schedule.revision = revision;
  schedule.changedAtMs = entry.timeMs;
  state.schedules.touch(schedule);
  entry.events.push({ type: 'scheduleChanged', scheduleId: schedule.scheduleId, revision, change });
  return { type: 'scheduleChanged', revision, change };
}

/**
 * Moves the schedule's progress forward to `throughMs`, without starting any job. Runs that were due in the
 * skipped period are recorded with the outcome `notTaken`.
 */
export function passOver(
  state: JobsState,
  entry: EntryContext,
  schedule: ScheduleEntry,
  reason: FiringReason,
  throughMs = entry.timeMs,
): void {
  const fromMs = schedule.decidedThroughMs;
  if (fromMs >= throughMs) return;
  schedule.decidedThroughMs = throughMs;
  const span = { fromMs, throughMs, count: 0, jobId: undefined };
  const writer = new DecisionWriter(state, entry, schedule);
  writer.add({ origin: 'timer', outcome: 'notTaken', reason, ...span, decidedAtMs: entry.timeMs });
  writer.flush();
}

function measureLatenessFromNow(state: JobsState, entry: EntryContext, schedule: ScheduleEntry): void {
  schedule.results = { ...schedule.results, measuredFromMs: entry.timeMs };
  clearAlert(state, 'late', schedule.scheduleId);
}

/** Whether the new rules have other times, of which those in the past must not be caught up. */
function changesTimes(before: ScheduleRules, after: ScheduleRules): boolean {
  return before.timing !== after.timing || before.onDayOff !== after.onDayOff;
}

function changesLateness(before: ScheduleRules, after: ScheduleRules): boolean {
  if (before.lateMs === undefined && after.lateMs === undefined) return false;
  return (['lateMs', 'timing', 'startAtMs', 'endAtMs', 'workdays', 'onDayOff', 'maxRuns'] as const).some(
    (field) => before[field] !== after[field],
  );
}

function rulesOf({ job: _, ...rules }: ScheduleSpec): ScheduleRules {
  return rules;
}

function scheduleUnknown(scheduleId: string): StoredReply {
  return { type: 'refused', refusal: { code: 'scheduleUnknown', scheduleId } };
}

function revisionMismatch(revision: number): StoredReply {
  return { type: 'refused', refusal: { code: 'revisionMismatch', revision } };
}
