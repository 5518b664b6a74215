// Decides which runs a schedule keeps (ADR 0048). A backfilled run takes no place of its own: it is kept as long as the
// run before it. A retried run keeps its place, so a run that is no longer kept never becomes kept again.
import { compareText } from '../../collections/compare.js';
import type { JobsState } from '../../model/jobs-state.js';
import { bundlesOf } from '../../model/records/values/bundles-of-spec.js';
import { KEPT_RUNS_LEVEL } from '../../model/records/feature-levels.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import {
  countRuns,
  DEFAULT_KEEP_RUNS,
  hasRunBetween,
  includesRun,
  indexOfRun,
  newestRuns,
  placeOfRun,
  runIdAt,
  runsFrom,
  withoutRunAt,
} from '../../model/records/schedules/kept-runs.js';
import type { BundleOfRuns, KeptRuns, RunRef } from '../../model/records/schedules/kept-runs.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';
import type { ScheduleLedger } from '../../model/tables/schedules/schedule-ledger.js';

// The limits below affect what log commands do, so changing one needs a new feature level.

/** How many bundles the kept runs of all schedules may name. Each schedule gets an equal share. */
const MAX_BUNDLES = 200_000;
const MAX_BUNDLES_PER_SCHEDULE = 1_000;

const runIdsOfLedgers = new WeakMap<ScheduleLedger, string>();

/** Returns the ids of the schedule's kept runs, in the form of {@link KeptRuns.runIds}. */
export function keptRunIds({ kept, ledger }: ScheduleEntry): string {
  if (kept !== undefined) return kept.runIds;
  let runIds = runIdsOfLedgers.get(ledger);
  if (runIds === undefined) {
    runIds = ledger
      .decisions()
      .flatMap(({ jobId }) => jobId ?? [])
      .join('');
    runIdsOfLedgers.set(ledger, runIds);
  }
  return runIds;
}

/** Keeps a new run of the schedule. Unless the run is backfilled, it replaces the oldest kept run. */
export function keepRun(state: JobsState, schedule: ScheduleEntry, { jobId, firing, spec }: JobEntry): void {
  if (state.featureLevel < KEPT_RUNS_LEVEL) return;
  const kept = keptRunsOf(schedule);
  const sharedPlace = firing?.origin === 'backfill' ? placeOfRun(kept.runIds, jobId) : undefined;
  const place = sharedPlace ?? jobId;
  const runIds = sharedPlace === undefined ? kept.runIds + jobId : kept.runIds;
  let { sharedIds = '' } = kept;
  if (sharedPlace !== undefined && !includesRun(sharedIds, sharedPlace)) sharedIds += sharedPlace;
  setKeptRuns(state, schedule, { runIds, bundles: withBundlesOf(spec, place, place, kept.bundles), sharedIds });
}

/** Keeps the bundles of a run that is retried, if the run is kept. A corrected retry may have brought new ones. */
export function keepBundlesOfRun(state: JobsState, { jobId, firing, spec }: JobEntry): void {
  const schedule = firing && state.schedules.get(firing.scheduleId);
  if (state.featureLevel < KEPT_RUNS_LEVEL || schedule === undefined) return;
  const kept = keptRunsOf(schedule);
  const place = placeOfRun(kept.runIds, jobId);
  if (place === undefined) return;
  setKeptRuns(state, schedule, { ...kept, bundles: withBundlesOf(spec, place, place, kept.bundles) });
}

/**
 * Stops keeping a run that was deleted, and the bundles and values that only it needed. Other ids change nothing. If backfilled
 * runs share the run's place, that place stays for them.
 */
export function forgetRun(state: JobsState, { scheduleId, runId }: RunRef): void {
  state.runValues.delete({ scheduleId, runId });
  const schedule = state.schedules.get(scheduleId);
  if (state.featureLevel < KEPT_RUNS_LEVEL || schedule === undefined) return;
  const kept = keptRunsOf(schedule);
  const { runIds, sharedIds = '' } = kept;
  if (!includesRun(runIds, runId) || includesRun(sharedIds, runId)) return;
  setKeptRuns(state, schedule, { ...kept, runIds: withoutRunAt(runIds, indexOfRun(runIds, runId)) });
}

/** Applies a changed `keepRuns`. Call it before the schedule's job is replaced. */
export function trimKeptRuns(state: JobsState, schedule: ScheduleEntry): void {
  if (state.featureLevel >= KEPT_RUNS_LEVEL) setKeptRuns(state, schedule, keptRunsOf(schedule));
}

/** Lets go of the bundles and the values of a deleted schedule's runs. */
export function forgetAllRuns({ bundles, runValues }: JobsState, { scheduleId, kept }: ScheduleEntry): void {
  for (const { sha256 } of kept?.bundles ?? []) bundles.stopKeeping(sha256, scheduleId);
  runValues.review(scheduleId);
}

/** The runs from before feature level 13 are those in the ledger, and are assumed to need today's bundles. */
function keptRunsOf(schedule: ScheduleEntry): KeptRuns {
  if (schedule.kept !== undefined) return schedule.kept;
  const runIds = keptRunIds(schedule);
  if (runIds === '') return { runIds, bundles: [] };
  const firstRunId = runIdAt(runIds, 0) as JobId;
  const lastRunId = runIdAt(runIds, countRuns(runIds) - 1) as JobId;
  return { runIds, bundles: withBundlesOf(schedule.job, firstRunId, lastRunId, []) };
}

/** Returns `bundles`, extended so that the runs from `firstRunId` through `lastRunId` need the bundles of `spec`. */
function withBundlesOf(
  spec: JobSpec,
  firstRunId: JobId,
  lastRunId: JobId,
  bundles: readonly BundleOfRuns[],
): readonly BundleOfRuns[] {
  const named = bundlesOf(spec);
  if (named.length === 0) return bundles;
  const bySha256 = new Map(bundles.map((bundle) => [bundle.sha256, bundle]));
  for (const { sha256 } of named) {
    const known = bySha256.get(sha256);
    bySha256.set(sha256, {
      sha256,
      firstRunId: known !== undefined && known.firstRunId < firstRunId ? known.firstRunId : firstRunId,
      lastRunId: known !== undefined && known.lastRunId > lastRunId ? known.lastRunId : lastRunId,
    });
  }
  return [...bySha256.values()].sort((left, right) => compareText(left.lastRunId, right.lastRunId));
}

/** Stores as much of `wanted` as the limits allow, and tells the table of bundles which ones the runs need. */
function setKeptRuns(state: JobsState, schedule: ScheduleEntry, wanted: KeptRuns): void {
  const { scheduleId, rules, kept } = schedule;
  const runIds = newestRuns(wanted.runIds, rules.keepRuns ?? DEFAULT_KEEP_RUNS);
  const maxBundles = Math.min(MAX_BUNDLES_PER_SCHEDULE, Math.ceil(MAX_BUNDLES / state.schedules.size));
  const bundles = wanted.bundles
    .filter(({ firstRunId, lastRunId }) => hasRunBetween(runIds, firstRunId, lastRunId))
    .slice(-maxBundles);
  const dropped = new Set(kept?.bundles.map(({ sha256 }) => sha256));
  for (const { sha256 } of bundles) if (!dropped.delete(sha256)) state.bundles.keep(sha256, scheduleId);
  for (const sha256 of dropped) state.bundles.stopKeeping(sha256, scheduleId);
  const oldestId = runIdAt(runIds, 0);
  const sharedIds = oldestId === undefined ? '' : runsFrom(wanted.sharedIds ?? '', oldestId);
  schedule.kept = { runIds, bundles, ...(sharedIds !== '' && { sharedIds }) };
  state.schedules.touch(schedule);
  state.runValues.review(scheduleId);
}
