import type { JobId, Step } from '../../model/records/jobs/job.js';
import type { JobsOptions } from '../../model/records/options.js';
import type { WaitTask } from '../../model/records/workflows/signal.js';
import { aSpec } from '../../testing/machine.spec-support.js';
import { aRunWait, Pipelines } from '../../features/run-waits/run-waits.spec-support.js';
import { aStep, aWorkflow } from '../../features/workflows/workflows.spec-support.js';

export const needing = (name: string, needed: string, more: Partial<Step> = {}): Step =>
  aStep(name, { [needed]: 'succeeded' }, more);

/** The steps `orders`, `prepare` and `load`, one after another. The first waits for the schedule `orders`. */
export function chain(wait: Partial<WaitTask> = {}): Step[] {
  return [aRunWait('orders', wait), needing('prepare', 'orders'), needing('load', 'prepare')];
}

/** Drives the schedule `orders`, and the schedule `report` with the given steps. */
export class Reports extends Pipelines {
  constructor(steps: readonly Step[] = chain(), options?: Partial<JobsOptions>, level?: number) {
    super(options, level);
    this.define('orders');
    this.define('report', { job: aSpec(aWorkflow(...steps)) });
  }

  /** Runs a day of a schedule to its end. */
  runDay(scheduleId: string, date: string, outcome: 'succeeded' | 'failed' = 'succeeded'): JobId {
    const jobId = this.trigger(scheduleId, date);
    this.work(jobId, outcome);
    return jobId;
  }

  /** Returns why a run is outdated, such as `orders 2023-11-01 ranAgain`. */
  outdated(runId: JobId): string | undefined {
    const outdated = this.machine.outdatedRun(this.job(runId));
    return (
      outdated && `${outdated.scheduleId} ${outdated.date} ${outdated.cause}${outdated.replaced ? ', replaced' : ''}`
    );
  }
}
