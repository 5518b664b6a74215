import type { World } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { SchedulerRun } from '../run.js';
import { keyLimitsWorld } from './key-limits-world.js';
import { NamedLimitsWorkload } from './named-limits-workload.js';

const NAME = 'named-limits';
const LEADER_FAULTS = 25;

const MUST_REACH = {
  limitFilledAcrossQueues: "jobs of several queues used all of a limit's places",
  keyFilledAcrossQueues: "jobs of several queues used all of a key's places",
  keyRateReachedAcrossLeaders: 'a limit or a key used all of its rate in a period with a change of leader',
  limitPauseOutlivedLeader: 'the leader changed while jobs waited for a paused limit',
  keyPauseOutlivedLeader: 'the leader changed while jobs waited for a paused key',
  timedPauseOutlivedLeader: 'the leader changed while jobs waited for the end of a timed pause',
  overtookPausedQueue: 'a job took the last place while an older job of its key waited in a paused queue',
  overtookWorkerlessQueue: 'a job took the last place while an older job of its key waited in a queue without workers',
  jobWithRoomWaitedInCalm: 'the wait of a job with room was timed',
  restoredFromImage: 'a coordinator restored its limits from a checkpoint',
};

/** Named limits whose queues, numbers, keys and pauses keep changing, while one leader after another is struck. */
export function namedLimitsWorld(): World<SchedulerPlan> {
  const keyLimits = keyLimitsWorld(LEADER_FAULTS);
  return {
    ...keyLimits,
    name: NAME,
    mustReach: MUST_REACH,
    plan: (seed) => ({
      ...keyLimits.plan(seed),
      world: NAME,
      // The clients call the real RPC handlers.
      hasAllFeatures: true,
      // Re-indexing a queue then takes several log entries.
      stateLimits: { maxJobsPerSlice: 2 },
    }),
    simulate: (plan) => new SchedulerRun(plan, {}, (event) => new NamedLimitsWorkload(event)).execute(),
  };
}
