import { SeededRandom } from '@synod/testkit';
import type { Injection, RunReport, World } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { SchedulerRun } from '../run.js';
import type { SchedulerModules } from '../run.js';
import { schedulerWorld } from '../world.js';
import { MUST_REACH } from './must-reach.js';
import { WritesWorkload } from './writes-workload.js';
import { smallCluster } from '../plan.js';

const NAME = 'writes';
const SALT = 0x1de7;

/** Every kind of write, from clients of the TypeScript library that fail over, while their old tries arrive late. */
export function writesWorld(modules: SchedulerModules = {}): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: NAME,
    mustReach: MUST_REACH,
    plan: (seed) => {
      const plan = scheduler.plan(seed);
      const random = new SeededRandom(seed ^ SALT);
      const maxKeys = random.pick([5, 30]);
      return {
        ...smallCluster(plan, 1),
        world: NAME,
        hasAllFeatures: true,
        hasSecretsKeys: true,
        mishapRate: 0.3,
        // The cluster forgets a write or a key after a few seconds at most.
        stateLimits: { maxWrites: random.pick([30, 150]), maxIdempotencyKeys: maxKeys, maxUserKeys: maxKeys },
        injections: [...plan.injections, ...freezesAndRestart(plan, random)].sort(
          (left, right) => left.atMs - right.atMs,
        ),
      };
    },
    keepFaults: (plan, kinds) => ({
      ...scheduler.keepFaults(plan, kinds),
      ...(!kinds.includes('loss') && { mishapRate: 0 }),
    }),
    simulate: (plan) => simulate(plan, modules),
  };
}

/** Freezes coordinators for longer than a try may take, and makes all of them reload what they remember about writes. */
function freezesAndRestart({ seed, faultPhaseMs }: SchedulerPlan, random: SeededRandom): Injection[] {
  const at = (fraction: number) => ({ atMs: Math.round(fraction * faultPhaseMs), salt: seed });
  return [
    { kind: 'coordinatorStopped', durationMs: random.integer(1_500, 4_000), ...at(0.4) },
    { kind: 'leaderStopped', durationMs: random.integer(1_500, 4_000), ...at(0.62) },
    { kind: 'allCoordinatorsCrash', durationMs: 200, ...at(0.95) },
  ];
}

/** The library takes its jitter from `Math.random` and its deadlines from `Date.now`, so the run replaces both. */
async function simulate(plan: SchedulerPlan, modules: SchedulerModules): Promise<RunReport> {
  let workload: WritesWorkload | undefined;
  const run = new SchedulerRun(
    plan,
    modules,
    ({ event }) => (workload = new WritesWorkload(plan.mishapRate ?? 0, event)),
  );
  const jitter = new SeededRandom(plan.seed ^ SALT).fork();
  const { random } = Math;
  const { now } = Date;
  Math.random = () => jitter.fraction();
  Date.now = () => Math.floor(run.time.wallMs());
  try {
    return await run.execute();
  } finally {
    Math.random = random;
    Date.now = now;
    workload?.close();
  }
}
