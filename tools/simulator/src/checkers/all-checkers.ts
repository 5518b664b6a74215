import type { JobsOptions } from '@synod/jobs';
import type { CountEvent } from '../common/counts.js';
import { checkCleanUps } from './handlers/clean-ups.js';
import { checkFinishedSteps } from './handlers/finished-steps.js';
import { MessageChecker } from './handlers/messages.js';
import { checkRaces } from './handlers/races.js';
import { checkSuccessors } from './handlers/successors.js';
import { checkBoundedWork } from './jobs/bounded-work.js';
import { FencingChecker } from './jobs/fencing.js';
import { JobModel } from './jobs/job-model.js';
import { PollChecker } from './jobs/polls.js';
import { StartTimeChecker } from './jobs/start-times.js';
import { TriesChecker } from './jobs/tries.js';
import { IdempotencyKeyChecker } from './keys/idempotency-keys.js';
import { checkMergedHandlers } from './keys/merged-handlers.js';
import { checkNewestWins } from './keys/newest-wins.js';
import { ReservedKeyChecker } from './keys/reserved-keys.js';
import { UniqueJobChecker } from './keys/unique-jobs.js';
import { WriteIdentityChecker } from './keys/writes.js';
import { CapChecker } from './limits/caps.js';
import { LimitChecker } from './limits/limit-checker.js';
import type { LogChecker } from './log-checker.js';
import { checkIsolation } from './placement/isolation.js';
import { PrefetchedJobChecker } from './placement/prefetched-jobs.js';
import { PrefetchedStepChecker } from './placement/prefetched-steps.js';
import { ResourceChecker } from './placement/resources.js';
import { FiringChecker } from './schedules/firings.js';
import { checkBackfills, checkMissedRuns } from './schedules/lost-runs.js';
import { TurnChecker } from './schedules/turns.js';
import { UsedDaysChecker } from './used-days/used-days-checker.js';
import { ApprovalChecker } from './workflows/approvals.js';
import { ParentChecker } from './workflows/parents.js';
import { WaitStepChecker } from './workflows/wait-steps.js';

/** The checkers whose knowledge of the log other checkers and the simulated users read. */
export interface Models {
  readonly jobs: JobModel;
  readonly limits: LimitChecker;
  readonly firings: FiringChecker;
  readonly turns: TurnChecker;
  readonly usedDays: UsedDaysChecker;
}

/** Creates the checkers that follow every log of the fuzzer and of the simulator. Each comes after those that it reads. */
export function allCheckers(options: JobsOptions, count: CountEvent): Models & { readonly list: LogChecker[] } {
  const jobs = new JobModel(count);
  const limits = new LimitChecker(jobs, count);
  const reservedKeys = new ReservedKeyChecker();
  const firings = new FiringChecker(count);
  const usedDays = new UsedDaysChecker(count);
  const turns = new TurnChecker(jobs, firings, usedDays.model, count);
  const list: LogChecker[] = [
    jobs,
    new FencingChecker(jobs, options, count),
    new StartTimeChecker(jobs, count),
    new TriesChecker(jobs),
    new PollChecker(jobs, count),
    { learn: (entry) => checkBoundedWork(entry, options) },

    limits,
    new CapChecker(jobs, limits, count),

    new IdempotencyKeyChecker(options),
    new WriteIdentityChecker(),
    reservedKeys,
    new UniqueJobChecker(jobs, count),
    { learn: checkNewestWins },
    { learn: checkMergedHandlers },

    { learn: checkIsolation },
    new ResourceChecker(jobs, count),
    new PrefetchedJobChecker(jobs, count),
    new PrefetchedStepChecker(count),

    new ParentChecker(jobs),
    new WaitStepChecker(jobs, count),
    new ApprovalChecker(),

    new MessageChecker(reservedKeys),
    { learn: checkFinishedSteps },
    { learn: checkRaces },
    { learn: checkCleanUps },
    { learn: checkSuccessors },

    firings,
    { learn: checkBackfills },
    { learn: checkMissedRuns },
    usedDays,
    turns,
  ];
  return { jobs, limits, firings, turns, usedDays, list };
}
