import { ChildStates } from '../../model/records/workflows/child-states.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import type { JobRecord } from '../../model/records/jobs/job.js';
import type { OverlapPolicy } from '../../model/records/schedules/schedule.js';
import { Dice } from '../../testing/dice.spec-support.js';
import { anEnd, aSpec } from '../../testing/machine.spec-support.js';
import { aStep, aWorkflow } from '../workflows/workflows.spec-support.js';
import { aRunWait, day, Pipelines } from './run-waits.spec-support.js';

const SCHEDULES = ['orders', 'report'] as const;
const ONE_AT_A_TIME: readonly OverlapPolicy[] = ['skip', 'bufferOne', 'bufferAll', 'cancelOther', 'terminateOther'];
const DAYS = [1, 2, 3].map(day);

/** Does random things to two pipelines. The driver checks the invariants and a checkpoint after each of them. */
class RandomPipelines extends Pipelines {
  constructor(private readonly dice: Dice) {
    super({ maxJobsPerSlice: 2, maxBytesPerSlice: dice.pick([1, 2 ** 20]) });
    const timeoutMs = dice.pick([0, 500]);
    const report = aWorkflow(
      aRunWait('orders', { timeoutMs }),
      aRunWait('report', { daysBefore: 1 }),
      aStep('work', { orders: 'succeeded', report: 'succeeded' }),
      aStep('clean-up', { work: 'finished' }, { always: true }),
    );
    this.define('orders', { overlap: dice.pick(ONE_AT_A_TIME) ?? 'skip' });
    this.define('report', { overlap: dice.pick(ONE_AT_A_TIME) ?? 'skip', job: aSpec(report) });
  }

  act(): void {
    const { dice } = this;
    const scheduleId = dice.pick(SCHEDULES);
    const date = dice.pick(DAYS) ?? '';
    const run = dice.pick(this.runs());
    switch (dice.pick(['fire', 'trigger', 'backfill', 'work', 'work', 'work', 'pass', 'pass', 'end', 'signal'])) {
      case 'fire':
        return void this.fire(scheduleId, date);
      case 'trigger':
        return void this.trigger(scheduleId, date);
      case 'backfill':
        return void this.backfill(scheduleId, dice.subset(DAYS));
      case 'work':
        return void this.workOnce(dice.chance(0.8) ? 'succeeded' : 'failed');
      case 'pass':
        return this.pass(dice.pick([1, 300]));
      case 'signal':
        return void (run && this.signal(run.jobId, { part: dice.pick([0, 1]), rejected: dice.chance(0.3) }));
      case 'end':
        if (run === undefined) return;
        if (FINAL_JOB_STATES.has(run.state)) this.retry(run.jobId);
        else this.command({ type: 'cancelJob', jobId: run.jobId, reason: '' });
    }
  }

  runs(schedule = ''): readonly JobRecord[] {
    return this.machine.listJobs({ states: [], queue: '', schedule }, undefined, 1_000);
  }

  /** Runs one job that is ready. Returns false if there is none. */
  workOnce(outcome: 'succeeded' | 'failed'): boolean {
    const job = this.dice.pick(
      this.machine.listJobs({ states: ['ready'], queue: '', childJobs: true }, undefined, 100),
    );
    if (job !== undefined) this.finish('w1', this.assign(job.jobId, 'w1'), anEnd(outcome));
    return job !== undefined;
  }

  /** Runs jobs until none is ready. */
  workOff(): void {
    do this.settle();
    while (this.workOnce('succeeded'));
  }

  /** Counts the reports that have an unfinished step other than a wait. */
  workingReports(): number {
    return this.runs('report').filter(({ parts }) => {
      const states = new ChildStates(4, parts?.states);
      return states.get(2) === 'ready' || states.get(3) === 'ready';
    }).length;
  }
}

it.each(Array.from({ length: 12 }, (_, seed) => seed + 1))(
  'runs that wait for each other never overlap, and all end once every day is backfilled (seed %i)',
  (seed) => {
    const driver = new RandomPipelines(new Dice(seed));
    for (let count = 0; count < 50; count += 1) {
      driver.act();
      expect(driver.workingReports()).toBeLessThanOrEqual(1);
    }
    // A run that was rejected has to end first, or it would be the last run of its day, and not the backfill.
    driver.workOff();
    driver.backfill('report', DAYS);
    driver.backfill('orders', DAYS);
    driver.workOff();
    expect(driver.runs().filter(({ state }) => !FINAL_JOB_STATES.has(state))).toEqual([]);
  },
);
