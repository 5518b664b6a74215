import type { JobSpec } from '@synod/jobs';
import fc from 'fast-check';
import { expectCoverage } from '@synod/testkit';
import { Scene } from './scene.spec-support.js';

const QUEUES = ['a', 'b'] as const;
const ZONES = ['x', 'y'] as const;

const queue = fc.constantFrom(...QUEUES);
const zone = fc.option(fc.constantFrom(...ZONES), { nil: undefined });

const settings = fc.record({
  maxRunning: fc.constantFrom(0, 0, 1, 2, 3),
  maxRunningPerKey: fc.constantFrom(0, 1, 2),
  rate: fc.option(
    fc.record({ tokens: fc.constant(1), perMs: fc.constant(60_000), burst: fc.integer({ min: 1, max: 4 }) }),
    {
      nil: undefined,
    },
  ),
});

const sharing = fc.record(
  {
    weight: fc.integer({ min: 1, max: 3 }),
    fair: fc.constant(true as const),
    ratePerKey: fc.record({
      tokens: fc.constant(1),
      perMs: fc.constant(60_000),
      burst: fc.integer({ min: 1, max: 2 }),
    }),
  },
  { requiredKeys: [] },
);

const oneAMinute = fc.record({
  tokens: fc.constant(1),
  perMs: fc.constant(60_000),
  burst: fc.integer({ min: 1, max: 3 }),
});

const limit = fc.record(
  {
    queues: fc.constantFrom(['a'], [...QUEUES], [...QUEUES]),
    maxRunning: fc.constantFrom(0, 0, 1, 3),
    maxRunningPerKey: fc.constantFrom(0, 1, 2),
    rate: oneAMinute,
    ratePerKey: oneAMinute,
  },
  { requiredKeys: ['queues'] },
);

const job = fc
  .record({
    queue,
    zone,
    key: fc.option(fc.constantFrom('k1', 'k2'), { nil: undefined }),
    priority: fc.integer({ min: -2, max: 2 }),
    delayMs: fc.constantFrom(0, 0, 60_000),
    isHandler: fc.constantFrom(false, false, false, true),
  })
  .map(({ queue: name, zone: at, key, priority, delayMs, isHandler }): Partial<JobSpec> => ({
    queue: name,
    workerLabels: at === undefined ? {} : { zone: at },
    ...(key === undefined ? {} : { limitKey: key }),
    ...(priority === 0 ? {} : { priority }),
    ...(delayMs === 0 ? {} : { delayMs }),
    ...(isHandler ? { task: { kind: 'handler', handler: 'resize', payload: '' } } : {}),
  }));

const step = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ type: fc.constant('submit' as const), job, count: fc.integer({ min: 1, max: 4 }) }),
  },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('set' as const), queue, settings }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('set' as const), queue, settings: sharing }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('pause' as const), queue }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('limit' as const), limit }) },
  {
    weight: 1,
    arbitrary: fc.record({ type: fc.constant('pauseInLimit' as const), key: fc.constantFrom(undefined, 'k1') }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('close' as const), worker: fc.integer({ min: 0, max: 2 }) }) },
  {
    weight: 1,
    arbitrary: fc.record({ type: fc.constant('silence' as const), worker: fc.integer({ min: 0, max: 2 }) }),
  },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('plan' as const) }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('finish' as const), worker: fc.integer({ min: 0, max: 2 }) }) },
);

type Step = typeof step extends fc.Arbitrary<infer Made> ? Made : never;

const workers = fc.array(fc.record({ zone, capacity: fc.integer({ min: 1, max: 3 }) }), { minLength: 0, maxLength: 3 });

function take(scene: Scene, it: Step, jobIds: string[]): void {
  const known = 'worker' in it ? scene.machine.worker(`w${it.worker}`) : undefined;
  switch (it.type) {
    case 'submit':
      jobIds.push(...scene.submit(it.count, it.job));
      return;
    case 'set':
      return scene.setQueue(it.settings, it.queue);
    case 'pause':
      scene.command({ type: 'pauseQueue', queue: it.queue, paused: true, reason: '' });
      return;
    case 'limit':
      return scene.setLimit('shared', it.limit);
    case 'pauseInLimit': {
      const pause = { name: 'shared', paused: true, reason: '' };
      scene.command(it.key ? { type: 'pauseLimitKey', limitKey: it.key, ...pause } : { type: 'pauseLimit', ...pause });
      return;
    }
    case 'close':
      if (known !== undefined) scene.schedule(known.workerId, 'cordoned');
      return;
    case 'silence':
      if (known !== undefined) scene.silent.add(known.workerId);
      return;
    case 'plan':
      return scene.settle();
    case 'finish':
      if (known !== undefined) scene.finishAll(known.workerId);
  }
}

describe('explanation (any cluster, queues, limits, keys, priorities and workers)', () => {
  it('of any job that waits: once all that it names is done as it says, the job starts with the next plan', () => {
    let explained = 0;
    fc.assert(
      fc.property(workers, fc.array(step, { minLength: 1, maxLength: 25 }), fc.nat(), (given, steps, which) => {
        const scene = new Scene(false);
        for (const [at, { zone: label, capacity }] of given.entries()) {
          scene.open(`w${at}`, { capacity, labels: label === undefined ? {} : { zone: label } });
        }
        const jobIds: string[] = [];
        for (const it of steps) take(scene, it, jobIds);
        scene.settle();
        const waiting = jobIds.filter((jobId) => /waiting|ready/.test(scene.state(jobId) ?? ''));
        const jobId = waiting[which % Math.max(1, waiting.length)];
        if (jobId === undefined) return;
        expect(scene.codes(jobId)).not.toEqual([]);
        // A paused job's place in line is explained once its pauses have ended.
        const pauses = scene.explain(jobId)?.hindrances.filter(({ code }) => code.endsWith('Paused')) ?? [];
        for (const pause of pauses) scene.apply(pause);
        const { hindrances = [] } = scene.explain(jobId) ?? {};
        // Remove all the obstacles that keep the job waiting, and only then let the planner assign jobs. If the planner
        // ran after each removal, another job could take the freed capacity while a second obstacle still blocks this
        // job.
        for (const reason of hindrances) scene.apply(reason);
        scene.settle();
        expect([scene.state(jobId), hindrances]).toEqual(['assigned', hindrances]);
        explained += 1;
      }),
      { numRuns: 2_000 },
    );
    expectCoverage(() => {
      expect(explained).toBeGreaterThan(500);
    });
  });
});
