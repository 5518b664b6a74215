import { HoldPlanner, Planner } from '@synod/scheduling';
import { addGauge } from '../../kernel/kernel-metrics.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { Feature } from '../feature.js';
import type { Workers } from '../workers/index.js';
import { AttemptThrottle } from './attempt-throttle.js';
import { plannerMetrics } from './placement-metrics.js';
import { placementRpcs } from './placement-rpcs.js';
import { PlannerLoop } from './planner-loop.js';
import { PrefetchObserver } from './prefetch-observer.js';
import { SlotRefiller } from './slot-refiller.js';
import { SpeedObserver } from './speed-observer.js';
import { SubmissionPlacer } from './submission-placer.js';
import { WorkerHoldLoop } from './worker-hold-loop.js';

/** Assigns ready jobs to workers, and answers questions about where a job would go. */
export function placementFeature(kernel: Kernel, { workers }: { readonly workers: Workers }) {
  const { view, reads, leadership, clock, timers, logger } = kernel;
  const speeds = new SpeedObserver({ view, clock, logger });
  const prefetch = new PrefetchObserver({ view, clock });
  const holds = new HoldPlanner(view, () => kernel.stampClock.wallMs());
  let recordPass: ReturnType<typeof plannerMetrics> | undefined;
  const planner = new Planner({
    speeds,
    prefetch,
    holds,
    failed: (error, jobId) => kernel.component.fail(error, `could not place the job ${jobId}`),
  });
  const plannerLoop = new PlannerLoop({
    planner,
    throttle: new AttemptThrottle(
      () => view.memory.attemptReserve(kernel.memoryLimits.current),
      kernel.workingMemory,
      clock,
    ),
    liveness: workers.liveness,
    declarer: workers.declarer,
    evictor: workers.evictor,
    view,
    clock,
    timers,
    propose: kernel.proposeAsLeader,
    planned: (assignments, durationMs) => recordPass?.(assignments, durationMs),
  });
  const holdLoop = new WorkerHoldLoop({
    holds,
    liveness: workers.liveness,
    view,
    clock,
    timers,
    logger,
    propose: kernel.proposeAsLeader,
  });
  const placer = new SubmissionPlacer({ plannerLoop, planner, component: kernel.component });
  const refiller = new SlotRefiller({ plannerLoop, prefetch, component: kernel.component });
  kernel.amendProposals((commands) => refiller.amend(commands));
  kernel.amendProposals((commands) => placer.amend(commands));
  workers.onAvailable(() => plannerLoop.wake());
  kernel.onApplied((applied, envelopes) => {
    if (leadership.serving) {
      speeds.applied(applied);
      prefetch.applied(applied, envelopes);
      placer.applied(applied);
    }
    plannerLoop.wake();
  });
  const forgetMeasurements: LeaderTask = {
    runsWhileHeld: true,
    onLeadershipLost: () => {
      speeds.reset();
      prefetch.reset();
    },
  };
  return {
    rpcs: placementRpcs({ view, reads }),
    leaderTasks: [plannerLoop, holdLoop, forgetMeasurements],
    metrics: (registry) => {
      recordPass = plannerMetrics(registry);
      addGauge(
        registry,
        'synod_planner_held_workers',
        'Workers that are held for large jobs or suspects',
        () => view.workerHolds.inForce().length,
      );
      addGauge(
        registry,
        'synod_planner_passes_in_flight',
        'Passes whose assignments are not applied yet',
        () => plannerLoop.passesInFlight,
      );
    },
  } satisfies Feature;
}
