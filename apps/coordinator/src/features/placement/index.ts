import { Planner } from '@synod/scheduling';
import { addGauge } from '../../kernel/kernel-metrics.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { Feature } from '../feature.js';
import type { Workers } from '../workers/index.js';
import { plannerMetrics } from './placement-metrics.js';
import { placementRpcs } from './placement-rpcs.js';
import { PlannerLoop } from './planner-loop.js';
import { SpeedObserver } from './speed-observer.js';

/** Assigns ready jobs to workers, and answers questions about where a job would go. */
export function placementFeature(kernel: Kernel, { workers }: { readonly workers: Workers }) {
  const { view, reads, leadership, clock, timers, logger } = kernel;
  const speeds = new SpeedObserver({ view, clock, logger });
  let recordPass: ReturnType<typeof plannerMetrics> | undefined;
  const plannerLoop = new PlannerLoop({
    planner: new Planner({ speeds }),
    liveness: workers.liveness,
    declarer: workers.declarer,
    evictor: workers.evictor,
    view,
    clock,
    timers,
    propose: kernel.proposeAsLeader,
    planned: (assignments, durationMs) => recordPass?.(assignments, durationMs),
  });
  workers.onAvailable(() => plannerLoop.wake());
  kernel.onApplied((applied) => {
    if (leadership.serving) speeds.applied(applied);
    plannerLoop.wake();
  });
  const forgetSpeeds: LeaderTask = { runsWhileHeld: true, onLeadershipLost: () => speeds.reset() };
  return {
    rpcs: placementRpcs({ view, reads }),
    leaderTasks: [plannerLoop, forgetSpeeds],
    metrics: (registry) => {
      recordPass = plannerMetrics(registry);
      addGauge(
        registry,
        'synod_planner_passes_in_flight',
        'Passes whose assignments are not applied yet',
        () => plannerLoop.passesInFlight,
      );
    },
  } satisfies Feature;
}
