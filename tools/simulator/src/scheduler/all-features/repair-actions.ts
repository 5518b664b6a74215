import type { WireScheduleSpecInput } from '@synod/wire';
import type { Run } from '../../checkers/used-days/run.js';
import { CHAIN, chainInput, chainSchedules } from '../pipelines/pipelines.js';
import type { Action, Scene } from './scene.js';

const DAY_MS = 86_400_000;

/** The users who own a chain of schedules with several times a day and a range. They keep spoiling and repairing its days. */
export class RepairTeam {
  /** Lets the chain succeed, makes one time of its input fail, and repairs that. */
  readonly spoilAndRepair: Action = async (scene) => {
    const { api, random, wait } = scene;
    const date = random.pick(this.dates);
    const firstTime = { scheduleId: CHAIN[0], from: date, through: `${date}T11:00` };
    await this.fill(scene);
    await wait(2_500);
    await api.call('SetSchedule', { scheduleId: CHAIN[0], spec: chainInput(random, { fails: true }) });
    await api.call('BackfillSchedule', firstTime);
    this.missing?.set(CHAIN[0], chainInput(random, { fails: false }));
    await this.define(scene);
    await wait(600);
    await api.call('BackfillSchedule', { ...firstTime, downstream: true, idempotencyKey: `key-${scene.nextNumber()}` });
  };

  readonly interveningActions: readonly Action[] = [
    (scene) => this.retry(scene, (run) => ({ jobId: run.jobId })),
    (scene) => this.retry(scene, (run) => ({ jobId: `${run.jobId}.second` })),
    (scene) => this.retry(scene, (run) => ({ jobId: run.jobId, markSucceeded: ['second'] })),
    (scene) => this.withRun(scene, ({ jobId }) => scene.api.call('CancelJob', { jobId, reason: 'simulated' })),
    (scene) => this.withRun(scene, ({ jobId }) => scene.api.attempt('SignalJob', { jobId: `${jobId}.input` })),
    (scene) => this.withRun(scene, ({ jobId }) => scene.api.call('ExplainJob', { jobId })),
    ({ api, random }) => api.call('ListScheduleDays', { scheduleId: random.pick(CHAIN) }),
    ({ api }) => api.call('ListJobs', { outdated: true }),
  ];

  /** The definitions that the cluster has not acknowledged yet. Undefined until they are first needed. */
  private missing: Map<string, WireScheduleSpecInput> | undefined;
  /** Yesterday and the day before, earliest first. */
  private readonly dates: readonly [string, string];

  constructor(
    private readonly runs: ReadonlyMap<string, Run>,
    startMs: number,
  ) {
    const dateBefore = (days: number) => new Date(startMs - days * DAY_MS).toISOString().slice(0, 10);
    this.dates = [dateBefore(2), dateBefore(1)];
  }

  private async define({ api, random }: Scene): Promise<void> {
    this.missing ??= new Map(chainSchedules(random));
    for (const [scheduleId, spec] of this.missing) {
      if ((await api.call('SetSchedule', { scheduleId, spec })) === undefined) return;
      this.missing.delete(scheduleId);
    }
  }

  /** The last schedule needs two days of the one before it, so only yesterday's run can succeed. */
  private async fill(scene: Scene): Promise<void> {
    await this.define(scene);
    const [earlier, through] = this.dates;
    for (const scheduleId of CHAIN) {
      const from = scheduleId === CHAIN.at(-1) ? through : earlier;
      await scene.api.call('BackfillSchedule', { scheduleId, from, through, missing: true, maxRunning: 4 });
    }
  }

  private retry(scene: Scene, requestFor: (run: Run) => { jobId: string }): Promise<unknown> {
    return this.withRun(scene, (run) => scene.api.attempt('RetryJob', requestFor(run)));
  }

  private async withRun({ random }: Scene, act: (run: Run) => Promise<unknown>): Promise<void> {
    const runs = [...this.runs.values()].filter(({ firing }) => CHAIN.some((id) => id === firing?.scheduleId));
    if (runs.length > 0) await act(random.pick(runs.slice(-6)));
  }
}
