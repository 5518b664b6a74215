import { SeededRandom } from '@synod/testkit';
import type { Injection } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { SCHEDULER_FAULTS } from './kinds.js';
import type { SchedulerFault } from './kinds.js';

const LEADER_FAULTS = ['leaderCrash', 'leaderCrash', 'leaderStopped', 'leaderIsolated'] as const;
const INTERVAL_MS = 1_200;

/** Replaces a plan's faults with `count` faults of the leader, each followed by a fault of any kind. */
export function withLeaderFaults(plan: SchedulerPlan, count: number): SchedulerPlan {
  const random = new SeededRandom(plan.seed).fork();
  const fault = (kind: SchedulerFault, atMs: number): Injection => ({
    kind,
    atMs,
    durationMs: random.integer(600, 1_000),
    salt: random.nextUint32(),
  });
  const injections = Array.from({ length: count }, (_, index) => (index + 1) * INTERVAL_MS).flatMap((atMs) => [
    fault(random.pick(LEADER_FAULTS), atMs),
    fault(random.pick(SCHEDULER_FAULTS), atMs + random.integer(0, 400)),
  ]);
  return { ...plan, faultPhaseMs: (count + 1) * INTERVAL_MS, injections };
}
