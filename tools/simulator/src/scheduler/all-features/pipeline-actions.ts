import type { WireScheduleSpecInput } from '@synod/wire';
import type { ChildJob, PipelineRun, PipelineRuns } from '../pipelines/pipeline-runs.js';
import { DAILY_PIPELINES, hopelessPoll, PIPELINE_QUEUE, pipelineSchedules } from '../pipelines/pipelines.js';
import type { Policies } from '../pipelines/pipelines.js';
import type { RequestOf } from './api.js';
import { submit } from './job-actions.js';
import { acknowledge } from './scene.js';
import type { Action, Scene } from './scene.js';

const DAY_MS = 86_400_000;
/** The team works on today and this many earlier days, so that its runs often meet. */
const EARLIER_DAYS = 2;
/** How long after the start of a run the daily pipelines are due. */
const DUE_AFTER_MS = 5_000;

/** The users who own the pipelines. They pick their targets from what the log has shown so far. */
export class PipelineTeam {
  readonly startingActions: readonly Action[] = [
    async (scene) => {
      await this.backfill(scene, 'revenue');
      await this.backfill(scene, 'feeds');
    },
    (scene) => this.backfill(scene, 'report'),
    (scene) => this.trigger(scene, 'feeds', { params: { region: 'us' } }),
    (scene) => this.trigger(scene, scene.random.pick(DAILY_PIPELINES)),
    (scene) => this.trigger(scene, scene.random.pick(DAILY_PIPELINES)),
  ];

  readonly interveningActions: readonly Action[] = [
    (scene) => this.signal(scene, { reject: false }),
    (scene) => this.signal(scene, { reject: scene.random.chance(0.6) }),
    (scene) => this.retry(scene),
    (scene) => this.retry(scene),
    (scene) => this.cancel(scene),
    (scene) => this.withRun(scene, (jobId) => scene.api.call('ExplainJob', { jobId })),
    (scene) => this.withRun(scene, (jobId) => scene.api.call('GetJob', { jobId })),
    // The other users then cancel, retry, move and copy the run like any job.
    (scene) => this.withRun(scene, (jobId) => Promise.resolve(acknowledge(scene, jobId))),
    ({ api }) => api.call('RedriveQueue', { queue: PIPELINE_QUEUE, limit: 1 }),
  ];

  /** The definitions that the cluster has not acknowledged yet. Undefined until they are first needed. */
  private missing: Map<string, WireScheduleSpecInput> | undefined;

  constructor(
    private readonly policies: Policies,
    private readonly model: PipelineRuns,
    private readonly startMs: number,
  ) {}

  private async define({ api, random }: Scene): Promise<void> {
    this.missing ??= new Map(pipelineSchedules(random, this.policies, this.startMs + DUE_AFTER_MS));
    for (const [scheduleId, spec] of this.missing) {
      if ((await api.call('SetSchedule', { scheduleId, spec })) === undefined) return;
      this.missing.delete(scheduleId);
    }
  }

  private async backfill(scene: Scene, scheduleId: string): Promise<void> {
    const { api, random } = scene;
    await this.define(scene);
    await api.call('BackfillSchedule', {
      scheduleId,
      fromMs: this.startMs - EARLIER_DAYS * DAY_MS,
      toMs: this.startMs - DAY_MS / 2,
      missing: random.chance(0.6),
      ...random.pick([{}, {}, { maxRunning: 2 }, { overlap: 'OVERLAP_POLICY_ALLOW_ALL' } as const]),
    });
  }

  private async trigger(scene: Scene, scheduleId: string, values: RequestOf<'TriggerSchedule'> = {}): Promise<void> {
    const { api, random } = scene;
    await this.define(scene);
    const date = new Date(this.startMs - random.integer(1, EARLIER_DAYS) * DAY_MS).toISOString().slice(0, 10);
    const idempotencyKey = `key-${scene.nextNumber()}`;
    await api.call('TriggerSchedule', { scheduleId, idempotencyKey, ...(random.chance(0.4) && { date }), ...values });
  }

  /** Signals a step that waits for a run, or one whose turn has not come yet. */
  private async signal(scene: Scene, { reject }: { reject: boolean }): Promise<void> {
    const run = pick(
      scene,
      this.runs().filter(({ state, scheduleId }) => state === undefined && scheduleId !== 'feeds'),
    );
    const step = pick(scene, run?.steps.filter(({ job }) => job.task.kind === 'wait') ?? []);
    if (run !== undefined && step !== undefined)
      await scene.api.call('SignalJob', { jobId: `${run.jobId}.${step.name}`, reject });
  }

  /** Retries a whole run, a step or an item. Half of the retries are of `feeds`, and `revenue` then repeats that day too. */
  private async retry(scene: Scene): Promise<void> {
    const { api, random } = scene;
    const onlyFeeds = random.chance(0.5);
    const finished = this.runs().filter(({ state, scheduleId }) => state && (!onlyFeeds || scheduleId === 'feeds'));
    const run = pick(scene, finished.slice(-6));
    if (run === undefined) return;
    const parts = run.scheduleId === 'feeds' ? ['.fetch', '.fetch.1'] : ['.feeds'];
    await api.attempt('RetryJob', { jobId: run.jobId + random.pick(['', '', '', ...parts]) });
    if (run.scheduleId === 'feeds') await this.trigger(scene, 'revenue', { date: run.date });
  }

  private async cancel(scene: Scene): Promise<void> {
    const jobs: readonly (PipelineRun | ChildJob)[] = scene.random.chance(0.5)
      ? this.runs()
      : [...this.model.children.values()];
    const job = pick(
      scene,
      jobs.filter(({ state }) => state === undefined),
    );
    if (job !== undefined) await scene.api.call('CancelJob', { jobId: job.jobId, reason: 'simulated' });
  }

  private async withRun(scene: Scene, act: (jobId: string) => Promise<unknown>): Promise<void> {
    const run = pick(scene, this.runs().slice(-10));
    if (run !== undefined) await act(run.jobId);
  }

  private runs(): readonly PipelineRun[] {
    return [...this.model.runs.values()];
  }
}

/** Submits a poll with long pauses, makes it check at once, and cancels it. */
export const interruptPoll: Action = async (scene) => {
  const { api, random, wait } = scene;
  const [jobId] = await submit(scene, [hopelessPoll(random)]);
  if (jobId === undefined) return;
  await wait(300);
  await api.call('RetryJob', { jobId });
  await wait(300);
  await api.call('CancelJob', { jobId, reason: 'simulated' });
};

function pick<Item>({ random }: Scene, items: readonly Item[]): Item | undefined {
  return items.length === 0 ? undefined : random.pick(items);
}
