import { PERFECT_LINK } from '@synod/testkit';
import { LOST_AFTER_DEFAULT_MS } from '@synod/wire';
import { expectThat } from '../../common/violation.js';
import type { World } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { SchedulerRun } from '../run.js';
import { command } from '../clients/command.js';
import type { CountEvent } from '../../common/counts.js';
import type { Workload } from '../workload.js';
import { schedulerWorld } from '../world.js';
import { SLOWNESS } from './slowness.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';

const NAME = 'slow-cluster';
const KINDS = Object.keys(SLOWNESS);
const WORKERS = 4;
const SHORT_JOBS = 100;
/** Longer than a lease, so that the job survives only if heartbeats are acknowledged. */
const LONG_JOB_MS = 2 * LOST_AFTER_DEFAULT_MS;
const SLOW_FROM_MS = 2_000;
/** By this time, the coordinators must have adapted to being slow. */
const ADAPTED_AT_MS = 20_000;
const SLOW_UNTIL_MS = 90_000;

/** Every coordinator is slow, and nothing else is wrong. The cluster must keep its leader and finish its jobs. */
export function slowClusterWorld(): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: NAME,
    faultKinds: KINDS,
    faultDescriptions: SLOWNESS,
    mustReach: { jobsFinishedWhileSlow: 'all jobs finished while every coordinator was slow' },
    plan: (seed) => {
      const plan = scheduler.plan(seed);
      const kind = KINDS[seed % KINDS.length] as string;
      return {
        ...plan,
        world: NAME,
        faultPhaseMs: SLOW_UNTIL_MS,
        injections: [{ kind, atMs: SLOW_FROM_MS, durationMs: SLOW_UNTIL_MS, salt: seed }],
        coordinators: plan.coordinators.map(() => ({ rate: 1, wallOffsetMs: 0 })),
        workers: plan.workers.slice(0, WORKERS),
        link: PERFECT_LINK,
        stream: { ...plan.stream, lossRate: 0 },
      };
    },
    simulate: (plan) => new SchedulerRun(plan, {}, ({ event }) => createWorkload(plan, event)).execute(),
  };
}

function createWorkload(plan: SchedulerPlan, event: CountEvent): Workload {
  let leadersUntilAdapted = 0;
  const learn = ({ nowMs, reigns, events }: ObservedEntry): void => {
    if (nowMs < ADAPTED_AT_MS) leadersUntilAdapted = reigns;
    if (nowMs < ADAPTED_AT_MS || nowMs > plan.faultPhaseMs) return;
    expectThat(reigns === leadersUntilAdapted, 'a slow cluster keeps its leader', `${reigns} leaders have served`);
    for (const happened of events) {
      if (happened.type !== 'attemptFinished') continue;
      expectThat(happened.end.outcome !== 'lost', 'a slow cluster loses no attempt', happened.jobId);
    }
  };
  return {
    checkers: [{ learn }],
    run: async ({ submit, untilFinished, wait, isStopped, random }) => {
      const job = (workMs: number) => {
        const mode = random.pick(['oneLiveHolder', 'atLeastOnce'] as const);
        return command('default', workMs, { lostAfterMs: LOST_AFTER_DEFAULT_MS, mode });
      };
      // A slow disk shows only when it is used, so submit some jobs while the coordinators adapt.
      const early = [0, 0.25, 0.5, 0.75].map((share) => wait(share * ADAPTED_AT_MS).then(() => submit([job(100)])));
      await Promise.all([...early, wait(ADAPTED_AT_MS)]);
      const long = Array.from({ length: 2 * WORKERS }, () => job(LONG_JOB_MS));
      const short = Array.from({ length: SHORT_JOBS }, () => job(random.integer(10, 500)));
      const answer = await submit([...long, ...short]);
      await untilFinished(answer?.jobIds ?? []);
      // A run that was cut short doesn't have the time.
      if (plan.faultPhaseMs < SLOW_UNTIL_MS) return;
      expectThat(!isStopped(), 'a slow cluster finishes its jobs', 'they finished only when it was fast again');
      event('jobsFinishedWhileSlow');
    },
  };
}
