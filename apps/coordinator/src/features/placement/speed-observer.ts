import type { Clock, Logger } from '@synod/base';
import type { AppliedEntry, JobRecord, JobsView } from '@synod/jobs';
import { WorkerSpeeds } from '@synod/scheduling';
import type { SlowWorker, SpeedView } from '@synod/scheduling';
import { taskKeyOf } from './task-key.js';

export interface SpeedObserverModules {
  readonly view: Pick<JobsView, 'job'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Runs on the leader and measures the speed of workers from their successful attempts. The planner weights workers by
 * these speeds. A new leader starts without measurements, and treats all workers as equally fast.
 */
export class SpeedObserver implements SpeedView {
  private readonly speeds = new WorkerSpeeds();
  /** The slow workers that were last returned to the planner. */
  private slow: readonly SlowWorker[] = [];

  constructor(private readonly modules: SpeedObserverModules) {}

  /** Discards the measurements. Call when this node loses leadership, because they would go stale. */
  reset(): void {
    this.speeds.clear();
    this.slow = [];
  }

  applied({ events }: Pick<AppliedEntry, 'events'>): void {
    const { view, clock } = this.modules;
    for (const event of events) {
      if (event.type === 'workerChanged' && event.state !== 'online') this.speeds.forget(event.workerId);
      if (event.type !== 'attemptFinished' || event.end.outcome !== 'succeeded') continue;
      // The log entry that finished the job may also have removed it from the state. The attempt's duration is then
      // unknown and isn't recorded.
      const job = view.job(event.jobId);
      const durationMs = job === undefined ? undefined : durationOf(job, event.attempt);
      if (job === undefined || durationMs === undefined) continue;
      const { workerId } = event;
      this.speeds.observe({ workerId, taskKey: taskKeyOf(job.spec), durationMs }, clock.monotonicMs());
    }
  }

  slowWorkers(): readonly SlowWorker[] {
    const slow = this.speeds.slowWorkers(this.modules.clock.monotonicMs());
    if (slow !== this.slow) this.logChanges(slow);
    this.slow = slow;
    return slow;
  }

  private logChanges(slow: readonly SlowWorker[]): void {
    const { logger } = this.modules;
    const before = new Set(this.slow.map(({ workerId }) => workerId));
    for (const { workerId, speed } of slow) {
      if (!before.delete(workerId)) {
        logger.info({ workerId, speed }, 'attempts take longer on this worker than on others: it gets less work');
      }
    }
    for (const workerId of before) logger.info({ workerId }, 'this worker is no longer slow, or is no longer online');
  }
}

/** Returns the duration of an attempt. Both timestamps come from the worker's clock, so clock skew doesn't matter. */
function durationOf({ attempts }: JobRecord, number: number): number | undefined {
  const attempt = attempts.find((it) => it.attempt === number);
  if (attempt?.startedAtMs === undefined || attempt.finishedAtMs === undefined) return undefined;
  return attempt.finishedAtMs - attempt.startedAtMs;
}
