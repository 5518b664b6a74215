import { SeededRandom } from '@synod/testkit';
import type { Injection, World } from '../../common/world.js';
import { SCHEDULER_FAULTS } from '../faults/kinds.js';
import type { SchedulerFault } from '../faults/kinds.js';
import type { SchedulerPlan } from '../plan.js';
import { SchedulerRun } from '../run.js';
import { schedulerWorld } from '../world.js';
import { keyLimitsWorkload } from './key-limits-workload.js';

const NAME = 'key-limits';
const LEADER_FAULTS = ['leaderCrash', 'leaderCrash', 'leaderStopped', 'leaderIsolated'] as const;
const LEADER_FAULT_INTERVAL_MS = 1_200;

const MUST_REACH = {
  keyRateReachedAcrossLeaders: 'a key used all of its rate in a period with a change of leader',
  fullQueueRefused: 'a queue refused a submission because of its maxUnfinished',
  duplicateDropped: 'a duplicate was dropped',
  duplicateReplaced: 'a duplicate replaced a job',
  duplicateAcrossLeaders: 'a duplicate found a job that an earlier leader had accepted',
  debounceReachedMaxDelay: 'maxDelay shortened the delay of a replacement',
  keyKeptThroughBackOff: 'a unique job backed off while the next job of its key waited',
  keyKeptThroughSnooze: 'a unique job snoozed while the next job of its key waited',
  keyKeptThroughLoss: 'a unique job lost an attempt while the next job of its key waited',
  snoozeOutlivedLeader: 'the leader changed while a job snoozed',
  restoredFromImage: 'a coordinator restored its keys from a checkpoint',
};

/**
 * Rates per key, unique jobs, snoozes and a cap on unfinished jobs, while one leader after another is struck. Some of
 * the `leaderFaults` find no leader, so the default is well above the 50 changes that a run should have.
 */
export function keyLimitsWorld(leaderFaults = 70): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: NAME,
    mustReach: MUST_REACH,
    plan: (seed) => {
      const plan = scheduler.plan(seed);
      return {
        ...plan,
        world: NAME,
        // The log's time stands still under a leader whose clock is behind, and little then reaches its rate or delay.
        coordinators: plan.coordinators.slice(0, 3).map(({ rate, wallOffsetMs }) => ({
          rate,
          wallOffsetMs: Math.floor(wallOffsetMs / 10),
        })),
        workers: plan.workers.slice(0, 3),
        faultPhaseMs: (leaderFaults + 1) * LEADER_FAULT_INTERVAL_MS,
        injections: planFaults(new SeededRandom(seed).fork(), leaderFaults),
      };
    },
    simulate: (plan) => new SchedulerRun(plan, {}, keyLimitsWorkload).execute(),
  };
}

/** Plans `count` faults of the leader, each followed by a fault of any kind. */
function planFaults(random: SeededRandom, count: number): Injection[] {
  const fault = (kind: SchedulerFault, atMs: number): Injection => ({
    kind,
    atMs,
    durationMs: random.integer(600, 1_000),
    salt: random.nextUint32(),
  });
  return Array.from({ length: count }, (_, index) => (index + 1) * LEADER_FAULT_INTERVAL_MS).flatMap((atMs) => [
    fault(random.pick(LEADER_FAULTS), atMs),
    fault(random.pick(SCHEDULER_FAULTS), atMs + random.integer(0, 400)),
  ]);
}
