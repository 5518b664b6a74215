import { listScheduleRunsFromWire, recentRunsFromWire, runParamsToWire, runToWire } from '@synod/contracts';
import type { ScheduleRunsQuery } from '@synod/contracts';
import { stepsOf } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireRecentRunsInput, WireScheduleRunInput } from '@synod/wire';
import { maySeeSpec, scheduleFor } from '../../api/access/caller.js';
import { READ } from '../../api/access/permissions.js';
import { notKeptOf, ofPage } from '../../api/not-kept.js';
import type { Horizons } from '../../api/not-kept.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { outdatedOfRun } from '../../api/shown-outdated.js';
import { RunReader } from './run-reader.js';
import type { RunSources } from './run-reader.js';
import { MAX_CELLS, StepGrid } from './step-grid.js';

type Modules = Pick<RpcContext, 'view' | 'reads'> & RunSources & { readonly history: Horizons };

const RECENT_RUNS = 20;

/** The RPCs that read the run history. They check access for each run, because a schedule can change its queues. */
export function runRpcs(modules: Modules) {
  return defineRpcs({
    listScheduleRuns: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/schedules/{scheduleId}/runs',
        tag: 'schedules',
        summary: 'List the runs of a schedule with the states of their steps',
        inPath: ['scheduleId'],
        inQuery: ['pageSize', 'pageToken'],
        problems: [404],
      },
      handler: unary(async (request, call) => {
        const query = listScheduleRunsFromWire(request);
        await modules.reads.pass(leaderWaitMs(call.remainingMs));
        return listRuns(modules, query, call);
      }),
    },

    getRecentRuns: {
      permission: READ,
      http: {
        method: 'POST',
        path: '/v1/schedules:recentRuns',
        tag: 'schedules',
        summary: 'Get the last runs of several schedules',
        bodyRequired: true,
        example: { scheduleIds: ['nightly'] },
      },
      handler: unary(async (request, call) => {
        const scheduleIds = recentRunsFromWire(request);
        await modules.reads.pass(leaderWaitMs(call.remainingMs));
        return { schedules: await recentRuns(modules, scheduleIds, call) };
      }),
    },
  });
}

async function listRuns(modules: Modules, { scheduleId, beforeJobId, limit }: ScheduleRunsQuery, call: CallContext) {
  const schedule = scheduleFor(call, modules.view, scheduleId);
  // The runs of a large workflow are costly to read, so read only as many as are likely to fit.
  const fitting = Math.ceil(MAX_CELLS / Math.max(1, stepsOf(schedule.spec.job).length));
  const page = await new RunReader(modules).page(schedule, beforeJobId, Math.min(limit, fitting));
  const grid = new StepGrid();
  const runs: WireScheduleRunInput[] = [];
  for (const job of page.records.filter(({ spec }) => maySeeSpec(call, spec))) {
    if (!grid.add(job)) return { runs, steps: grid.toWire(), nextPageToken: runs.at(-1)?.jobId };
    runs.push({ params: runParamsToWire(job), ...shownRun(modules, job, call) });
  }
  const isComplete = page.records.length === schedule.counts.fired + schedule.counts.caughtUp;
  const selection = { schedule: scheduleId, sinceMs: schedule.createdAtMs };
  const notKept = isComplete ? undefined : notKeptOf(modules.history, selection, call);
  return {
    runs,
    steps: grid.toWire(),
    nextPageToken: page.nextBeforeJobId,
    notKept: ofPage(notKept, page.records, page.nextBeforeJobId === undefined),
  };
}

async function recentRuns(modules: Modules, scheduleIds: Iterable<string>, call: CallContext) {
  const reader = new RunReader(modules);
  const schedules: WireRecentRunsInput[] = [];
  for (const scheduleId of scheduleIds) {
    const schedule = modules.view.schedule(scheduleId);
    if (schedule === undefined || !maySeeSpec(call, schedule.spec.job)) continue;
    const runs: WireScheduleRunInput[] = [];
    for await (const job of reader.recent(schedule, RECENT_RUNS)) {
      if (maySeeSpec(call, job.spec)) runs.push(shownRun(modules, job, call));
    }
    schedules.push({ scheduleId, runs });
  }
  return schedules;
}

function shownRun({ view }: Modules, job: JobRecord, call: CallContext): WireScheduleRunInput {
  return { outdated: outdatedOfRun(view, call, job), ...runToWire(job) };
}
