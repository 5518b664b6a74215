import type { World } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { SchedulerRun } from '../run.js';
import { keyLimitsWorld } from './key-limits-world.js';
import { KeySettingsWorkload } from './key-settings-workload.js';

const NAME = 'key-settings';
const LEADER_FAULTS = 15;

const MUST_REACH = {
  keyRan1: "a key reached a limit below the queue's",
  keyRan4: "a key reached a limit above the queue's",
  keyRateReachedAcrossLeaders: 'a key used all of its rate in a period with a change of leader',
  manualPauseOutlivedLeader: 'the leader changed while jobs waited for a key to be resumed',
  timedPauseOutlivedLeader: "the leader changed while jobs waited for the end of a key's timed pause",
  keyWithRoomWaitedInCalm: 'the wait of a key with room was timed',
  restoredFromImage: 'a coordinator restored its keys from a checkpoint',
};

/** Keys whose own limits and pauses keep changing, while one leader after another is struck. */
export function keySettingsWorld(): World<SchedulerPlan> {
  const keyLimits = keyLimitsWorld(LEADER_FAULTS);
  return {
    ...keyLimits,
    name: NAME,
    mustReach: MUST_REACH,
    plan: (seed) => ({ ...keyLimits.plan(seed), world: NAME }),
    simulate: (plan) => new SchedulerRun(plan, {}, (event) => new KeySettingsWorkload(event)).execute(),
  };
}
