import { assert } from '@synod/base';
import { LARGE_BACKLOG_LEVEL, RUN_TURNS_LEVEL, WHOLE_BACKFILLS_LEVEL } from '../../model/records/feature-levels.js';
import type { JobsState } from '../../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import { jobCharge, specsCharge } from '../../model/storage/charges.js';
import { FanOutCharges } from '../../model/tables/backlog/fan-out-charges.js';
import { MemoryAccount } from '../../model/tables/backlog/memory-account.js';
import { scheduleCharge } from '../../model/tables/backlog/memory-charges.js';
import { SharedCharges } from '../../model/tables/backlog/shared-charges.js';
import { maxUnfinishedJobs } from './limits.js';

export function checkBacklog(state: JobsState): void {
  let bytes = 0;
  let children = 0;
  let admitted = 0;
  const shared = new SharedCharges();
  const fanOuts = new FanOutCharges();
  const memory = new MemoryAccount();
  for (const job of state.jobs.values()) {
    if (FINAL_JOB_STATES.has(job.state)) continue;
    bytes += jobCharge(job);
    shared.count(job, 1);
    fanOuts.count(job, 1);
    memory.countJob(job, jobCharge(job), 1);
    if (job.part !== undefined || job.calledBy !== undefined) children += 1;
    else if (job.firing?.origin === 'backfill' && state.featureLevel >= WHOLE_BACKFILLS_LEVEL) admitted += 1;
  }
  bytes += shared.bytes;
  for (const { accepted, specs } of state.staged.all()) if (accepted !== undefined) bytes += specsCharge(specs);
  const { usedBytes } = state.backlog;
  assert(usedBytes === bytes, 'J15 the backlog is the sum of its charges', () => `${usedBytes}, not ${bytes}`);
  assert(state.backlog.fanOuts.bytes === fanOuts.bytes, 'J15 the fan-outs take the sum of their charges');

  for (const { specs } of state.staged.all()) memory.objectBytes += specsCharge(specs);
  for (const { job, rules } of state.schedules.entries()) memory.scheduleBytes += scheduleCharge(job, rules);
  for (const sum of ['packedBytes', 'objectBytes', 'reportBytes', 'runningBytes', 'scheduleBytes'] as const) {
    const kept = state.backlog.memory[sum];
    assert(
      kept === memory[sum],
      'J15 the memory is the sum of its charges',
      () => `${sum} ${kept}, not ${memory[sum]}`,
    );
  }

  const exempt = state.featureLevel >= LARGE_BACKLOG_LEVEL ? children + admitted + runsOverLimit(state) : 0;
  assert(state.unfinishedCount - exempt <= maxUnfinishedJobs(state), 'J8 unfinished jobs are bounded');
}

/** Returns how many runs may exceed the limit because of a backfill: one regular run of each schedule. */
function runsOverLimit({ featureLevel, schedules }: JobsState): number {
  if (featureLevel < RUN_TURNS_LEVEL) return 0;
  return [...schedules.scheduleIdsWithJobs()].filter((id) => schedules.unfinishedCount(id, 'regular') > 0).length;
}
