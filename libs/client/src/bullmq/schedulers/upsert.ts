import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { HandlerJob, Job, JobSpec, Schedule } from '../../index.js';
import { ignoring, retryOnConflict } from '../errors.js';
import { encode, loadEnvelope, type Envelope } from '../jobs/envelope.js';
import { getRecord, readEnvelope } from '../jobs/find.js';
import type { Scope } from '../scope.js';
import { isStored } from './is-stored.js';
import { pendingRuns, removeRun } from './pending-runs.js';
import { hasSameTiming, timeFields, timesOf, type Repeat } from './times.js';

const MAX_RUNS = 2 ** 32 - 1;
/** Marks a removed run that is owed a successor, so that an upsert can finish what an interrupted one has begun. */
const REPLACED = 'replaced by an upsert of its scheduler';

export interface Upsert {
  readonly scheduleId: string;
  readonly template: Envelope;
  /** The spec of each run. Its payload is the template. */
  readonly job: HandlerJob;
  readonly repeat: Repeat;
  /** Whether a new scheduler with these options has its first run at once. */
  readonly startsNow: boolean;
  /** How many runs may start from now on. As on Redis, each upsert begins the count anew. */
  readonly limit: number;
}

export function findSchedule({ client }: Scope, scheduleId: string): Promise<Schedule | undefined> {
  return client.schedules.get(scheduleId).catch(ignoring('notFound'));
}

export function templateOf({ client }: Scope, { scheduleId, spec }: Schedule): Promise<Envelope> {
  return loadEnvelope(client, { scheduleId }, spec.job);
}

/** Creates or updates a scheduler. Returns the id of its job that is due, if it has one, and the time of its next run. */
export async function upsertScheduler(
  scope: Scope,
  upsert: Upsert,
): Promise<{ readonly jobId?: string | undefined; readonly nextNominalMs?: number | undefined }> {
  const { scheduleId } = upsert;
  const { addsRun, schedule: written } = await retryOnConflict(() => setSchedule(scope, upsert));
  let schedule = written;
  // A run that starts after the write has the new template, so only the runs that the write has met may be outdated.
  if (!schedule || hasUnfinishedRuns(schedule)) {
    const pendingId = await retryOnConflict(() => updatePendingRuns(scope, scheduleId));
    if (pendingId !== undefined) return { jobId: pendingId };
    schedule = await findSchedule(scope, scheduleId);
  }
  const owedId = schedule && (await addOwedRun(scope, schedule));
  const jobId = owedId ?? (addsRun ? await addRun(scope, scheduleId) : undefined);
  return { jobId, nextNominalMs: schedule?.nextNominalMs };
}

function hasUnfinishedRuns({ activeJobIds, waitingJobIds }: Schedule): boolean {
  return activeJobIds.length + waitingJobIds.length > 0;
}

/** Adds the successor of the schedule's latest run, if an upsert has removed that run and has not added one. */
async function addOwedRun(scope: Scope, { scheduleId, ledger, lastResult }: Schedule): Promise<string | undefined> {
  const latestId = ledger.findLast(({ jobId }) => jobId)?.jobId;
  if (!latestId || (lastResult?.jobId === latestId && lastResult.state !== 'cancelled')) return undefined;
  const latest = await getRecord(scope, latestId);
  return latest?.cancelReason === REPLACED ? addRun(scope, scheduleId, latest) : undefined;
}

/**
 * Returns the id of the new job, or undefined if the schedule already has a pending run. Concurrent upserts add one job
 * for a `replaced` run.
 */
async function addRun({ client }: Scope, scheduleId: string, replaced?: Job): Promise<string | undefined> {
  const idempotencyKey = replaced ? `replaces ${replaced.jobId}` : `synod-auto-${randomUUID()}`;
  return (await client.schedules.trigger(scheduleId, { idempotencyKey })).jobId;
}

/** Writes the schedule, unless it is stored already. Returns it, and whether a run is to be added at once. */
async function setSchedule(
  scope: Scope,
  upsert: Upsert,
): Promise<{ addsRun: boolean; schedule: Schedule | undefined }> {
  const { client } = scope;
  const { scheduleId, template, job, repeat, startsNow, limit } = upsert;
  const old = await findSchedule(scope, scheduleId);
  // Programs upsert their schedulers at each start, which must neither shift the runs nor add one.
  const kept = old && hasSameTiming((await templateOf(scope, old)).opts.repeat, repeat) ? old : undefined;
  const times = await timesOf(scope, repeat, startsNow, kept);
  // `immediately` asks for a run with each upsert.
  const addsRun = startsNow && (!kept || repeat.pattern !== undefined);

  // A pending run that stays is the first of the limit, and the schedule's counts already include it.
  const pending = kept && limit < Infinity && hasUnfinishedRuns(kept) ? await pendingRuns(scope, scheduleId) : [];
  const counted = pending.find(({ jobId }) => kept?.activeJobIds.includes(jobId));
  const runsLeft =
    limit - Number(counted !== undefined && canStay(counted, await readEnvelope(scope, counted), job, template));
  const maxRuns = (old ? old.counts.fired + old.counts.caughtUp : 0) + runsLeft;
  const fields = timeFields(times);
  const limited = maxRuns <= MAX_RUNS && fields.startAtMs !== undefined && { maxRuns };
  const spec = { ...fields, ...limited, overlap: 'skipIfPending' as const, job };
  if (kept && isStored(spec, kept.spec)) return { addsRun, schedule: kept };
  const options = { ifRevision: old?.revision ?? 0, returnSchedule: true };
  return { addsRun, schedule: (await client.schedules.set(scheduleId, spec, options)).schedule };
}

/**
 * Brings the pending runs in line with the schedule, and returns the id of the one that remains. The schedule is read
 * after the runs, so that the last of several concurrent upserts prevails.
 */
async function updatePendingRuns(scope: Scope, scheduleId: string): Promise<string | undefined> {
  const runs = await pendingRuns(scope, scheduleId);
  const schedule = runs.length > 0 ? await findSchedule(scope, scheduleId) : undefined;
  if (!schedule) return undefined;
  const template = await templateOf(scope, schedule);
  let pendingId: string | undefined;
  for (const run of runs) {
    const envelope = await readEnvelope(scope, run);
    if (canStay(run, envelope, schedule.spec.job, template)) {
      if (!isDeepStrictEqual(envelope, template)) {
        await scope.client
          .change(run.jobId, { payload: encode(template), ifRevision: run.revision })
          .catch(ignoring('notFound', 'failedPrecondition'));
      }
      pendingId = run.jobId;
    } else if (!hasSameTiming(envelope.opts.repeat, template.opts.repeat)) {
      await removeRun(scope, run);
    } else if (await removeRun(scope, run, REPLACED)) {
      pendingId = (await addRun(scope, scheduleId, run)) ?? pendingId;
    }
  }
  return pendingId;
}

/**
 * Whether a new payload is all that a pending run needs to match the schedule's job and template. Apart from its limit
 * key, the rest of its spec follows from its name and options.
 */
function canStay(run: Job, envelope: Envelope, job: JobSpec, template: Envelope): boolean {
  if (run.waitReason === 'overlap' || (run.spec.limitKey ?? '') !== (job.limitKey ?? '')) return false;
  const { repeat, ...opts } = envelope.opts;
  const { repeat: newRepeat, ...newOpts } = template.opts;
  const hasSameSpec = envelope.name === template.name && JSON.stringify(opts) === JSON.stringify(newOpts);
  return hasSameSpec && hasSameTiming(repeat, newRepeat);
}
