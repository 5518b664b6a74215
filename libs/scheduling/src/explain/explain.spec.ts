import type { JobSpec, RetryPolicy, ScheduleSpec } from '@synod/jobs';
import { ENGINE_PROBLEM_LABEL, featureLabels } from '@synod/jobs';
import { Planner } from '../planner.js';
import { aSpec, everyone } from '../planner.spec-support.js';
import { explainJob } from './explain.js';
import type { PendingReason } from './pending-reason.js';
import { Scene } from './scene.spec-support.js';

const RETRY: RetryPolicy = {
  maxAttempts: 3,
  backoff: 'fixed',
  initialMs: 60_000,
  maxMs: 60_000,
  jitterPercent: 0,
  notRetriedExitCodes: [],
  notRetriedErrors: [],
};

function trigger(scene: Scene, overlap: ScheduleSpec['overlap']): string {
  const reply = scene.command({ type: 'triggerSchedule', scheduleId: 'backup', overlap });
  return reply.type === 'scheduleTriggered' ? (reply.jobId ?? '') : '';
}

interface Case {
  /** The codes of all reasons that the explanation must give for why the job is pending. */
  readonly codes: readonly PendingReason['code'][];
  /** Sets up the situation and returns the id of the blocked job. */
  readonly arrange: (scene: Scene) => string;
  /** Patterns that the suggested fixes must match. The test then applies those fixes. */
  readonly remedies: readonly RegExp[];
}

/** The test cases. Each reason why a job may be pending has at least one case. */
const CASES: readonly Case[] = [
  {
    codes: ['delay'],
    arrange: (scene) => scene.submitOne({ delayMs: 60_000 }),
    remedies: [/^synod job retry j/],
  },
  {
    codes: ['backOff'],
    arrange: (scene) => {
      const jobId = scene.submitOne({ retry: RETRY });
      scene.settle();
      scene.endAll('w1', 'failed');
      return jobId;
    },
    remedies: [/^synod job retry j/],
  },
  {
    codes: ['overlap'],
    arrange: (scene) => {
      const spec = { timing: 'daily', job: aSpec({}), overlap: 'bufferAll', catchUp: 'none' } as const;
      const timing = { catchUpWindowMs: 0, jitterMs: 0 };
      scene.command({ type: 'setSchedule', scheduleId: 'backup', spec: { ...spec, ...timing }, paused: false });
      trigger(scene, 'bufferAll');
      trigger(scene, 'bufferAll');
      return trigger(scene, 'bufferAll');
    },
    remedies: [/beside it: synod job retry j/],
  },
  {
    codes: ['queuePaused'],
    arrange: (scene) => {
      scene.command({ type: 'pauseQueue', queue: 'default', paused: true, reason: 'repairs' });
      return scene.submitOne();
    },
    remedies: [/^synod queue resume default$/],
  },
  {
    codes: ['queueFull'],
    arrange: (scene) => {
      scene.setQueue({ maxRunning: 1 });
      scene.submitOne();
      return scene.submitOne();
    },
    remedies: [/synod queue set default --max-running 2$/],
  },
  {
    codes: ['limitPaused'],
    arrange: (scene) => {
      scene.setLimit('customer', { queues: ['default'] });
      scene.command({ type: 'pauseLimit', name: 'customer', paused: true, reason: '' });
      return scene.submitOne();
    },
    remedies: [/^synod limit resume customer$/],
  },
  {
    codes: ['limitFull', 'limitRateLimited'],
    arrange: (scene) => {
      const rate = { tokens: 1, perMs: 60_000, burst: 1 };
      scene.setLimit('customer', { queues: ['default', 'mail'], maxRunning: 1, rate });
      scene.submitOne({ queue: 'mail' });
      return scene.submitOne();
    },
    remedies: [/synod limit set customer --max-running 2$/, /synod limit set customer --rate 1\/60000ms\/2$/],
  },
  {
    codes: ['queueFull', 'ahead'],
    arrange: (scene) => {
      scene.setQueue({ maxRunning: 1 });
      scene.submitOne();
      scene.settle();
      scene.submitOne({ priority: 7 });
      return scene.submitOne();
    },
    remedies: [/--max-running 2$/, /synod job change j\w+ --priority 8$/],
  },
  {
    codes: ['rateLimited'],
    arrange: (scene) => {
      scene.setQueue({ rate: { tokens: 1, perMs: 60_000, burst: 1 } });
      scene.submitOne();
      return scene.submitOne();
    },
    remedies: [/synod queue set default --rate 1\/60000ms\/2$/],
  },
  {
    codes: ['keyFull'],
    arrange: (scene) => {
      scene.setQueue({ maxRunningPerKey: 1 });
      scene.submitOne({ limitKey: 'a' });
      return scene.submitOne({ limitKey: 'a' });
    },
    remedies: [/synod queue set default --max-running-per-key 2$/],
  },
  {
    codes: ['keyFull'],
    arrange: (scene) => {
      scene.setQueue({ maxRunningPerKey: 5 });
      scene.command({ type: 'setQueueKey', queue: 'default', limitKey: 'a', limits: { maxRunning: 1 } });
      scene.submitOne({ limitKey: 'a' });
      return scene.submitOne({ limitKey: 'a' });
    },
    remedies: [/synod queue set default --key a --max-running 2$/],
  },
  {
    codes: ['keyPaused'],
    arrange: (scene) => {
      scene.setQueue({ maxRunningPerKey: 5 });
      scene.command({ type: 'pauseQueueKey', queue: 'default', limitKey: 'a', paused: true, reason: '429' });
      return scene.submitOne({ limitKey: 'a' });
    },
    remedies: [/^synod queue resume default --key a$/],
  },
  {
    // Two jobs with the same `limitKey` are running when the queue's limit per `limitKey` is lowered to 1. The
    // suggested fix must be a limit of 3, because a limit of 2 would leave no room for the waiting job.
    codes: ['keyFull', 'workersFull', 'ahead'],
    arrange: (scene) => {
      scene.submit(2, { limitKey: 'a' });
      scene.settle();
      scene.setQueue({ maxRunningPerKey: 1 });
      scene.submitOne({ limitKey: 'a' });
      return scene.submitOne({ limitKey: 'a' });
    },
    remedies: [/--max-running-per-key 3$/, /start another worker/, /--priority 1$/],
  },
  {
    codes: ['delay', 'queuePaused', 'keyFull'],
    arrange: (scene) => {
      scene.setQueue({ maxRunningPerKey: 1 });
      scene.submitOne({ limitKey: 'a' });
      scene.settle();
      scene.command({ type: 'pauseQueue', queue: 'default', paused: true, reason: '' });
      return scene.submitOne({ limitKey: 'a', runAtMs: 5_000 });
    },
    remedies: [/^synod job retry j/, /^synod queue resume default$/, /--max-running-per-key 2$/],
  },
  {
    codes: ['workersUnfit'],
    arrange: (scene) => scene.submitOne({ workerLabels: { gpu: 'a100' } }),
    remedies: [/^start a worker with --labels gpu=a100/],
  },
  {
    codes: ['workersUnfit'],
    arrange: (scene) => {
      scene.open('w2', { labels: { gpu: 'a100' } });
      scene.open('w3', { labels: { zone: 'b' } });
      return scene.submitOne({ workerLabels: { gpu: 'a100', zone: 'b' } });
    },
    remedies: [/^start a worker with --labels gpu=a100,zone=b/],
  },
  {
    codes: ['workersUnfit'],
    arrange: (scene) => scene.submitOne({ task: { kind: 'handler', handler: 'shrink', payload: '' } }),
    remedies: [/^start a worker that registers the handler shrink$/],
  },
  {
    codes: ['keyRateLimited'],
    arrange: (scene) => {
      scene.setQueue({ ratePerKey: { tokens: 1, perMs: 60_000, burst: 1 } });
      scene.submitOne({ limitKey: 'acme' });
      return scene.submitOne({ limitKey: 'acme' });
    },
    remedies: [/--rate-per-key 1\/60000ms\/2$/],
  },
  {
    codes: ['workersClosed'],
    arrange: (scene) => {
      scene.schedule('w1', 'cordoned');
      return scene.submitOne();
    },
    remedies: [/^synod worker undrain w1$/],
  },
  {
    // The draining worker is also full. So the explanation must not suggest ending the drain, which would not help.
    codes: ['workersClosed'],
    arrange: (scene) => {
      scene.submit(2);
      scene.settle();
      scene.schedule('w1', 'draining');
      return scene.submitOne();
    },
    remedies: [/^start another worker$/],
  },
  {
    codes: ['workersUnheard'],
    arrange: (scene) => {
      scene.silent.add('w1');
      return scene.submitOne();
    },
    remedies: [/^look at the hosts of these workers/],
  },
  {
    codes: ['workersUnheard'],
    arrange: (scene) => {
      scene.submit(2);
      scene.settle();
      scene.silent.add('w1');
      return scene.submitOne({ workerLabels: {} });
    },
    remedies: [/^start another worker; these are full besides$/],
  },
  {
    codes: ['workersFull'],
    arrange: (scene) => {
      scene.submit(2);
      return scene.submitOne();
    },
    remedies: [/start another worker/],
  },
  {
    // Jobs from another queue are ahead of this job, and would take any room that frees up.
    codes: ['workersFull', 'ahead'],
    arrange: (scene) => {
      scene.submit(2);
      scene.settle();
      scene.submit(2, { queue: 'other', priority: 3 });
      return scene.submitOne();
    },
    remedies: [/start another worker/, /--priority 4$/],
  },
];

/**
 * The reason codes that this file must cover. The excluded codes are covered by the tests of their features.
 */
const CODES: Readonly<
  Record<
    Exclude<
      PendingReason['code'],
      | 'resourcesTaken'
      | 'workerHeld'
      | 'isolation'
      | 'pod'
      | 'handlerRunning'
      | 'needs'
      | 'arrayFull'
      | 'clusterFull'
      | 'clusterFrozen'
      | 'queueReindexing'
      | 'scheduleRun'
      | 'scheduleRunStalled'
      | 'signal'
      | 'sleep'
      | 'call'
      | 'message'
      | 'stepBackOff'
      | 'valueStore'
      | 'valueStoreUnavailable'
      | 'snooze'
      | 'uniqueKey'
    >,
    true
  >
> = {
  delay: true,
  backOff: true,
  overlap: true,
  queuePaused: true,
  queueFull: true,
  rateLimited: true,
  limitPaused: true,
  limitFull: true,
  limitRateLimited: true,
  keyPaused: true,
  keyFull: true,
  keyRateLimited: true,
  noWorkers: true,
  workersUnfit: true,
  workersClosed: true,
  workersFull: true,
  workersUnheard: true,
  ahead: true,
};

describe('explanation of a job that does not run', () => {
  it.each(CASES.map((example) => [example.codes.join(' + '), example] as const))(
    '%s: names what holds it, and the changes that it names start the job',
    (_, { arrange, codes, remedies }) => {
      const scene = new Scene();
      const jobId = arrange(scene);
      scene.settle();
      const { hindrances = [], summary } = scene.explain(jobId) ?? {};
      expect(hindrances.map(({ code }) => code)).toEqual(codes);
      hindrances.forEach(({ remedy }, at) => expect(remedy).toMatch(remedies[at] ?? /^$/));
      expect(hindrances.some(({ message }) => summary?.startsWith(message))).toBe(true);
      // Apply each suggested remedy, and after each one start every job that can start, as a real cluster would.
      // The job has to move ahead before it gets room, or an earlier job takes that room.
      const isAhead = ({ code }: PendingReason): number => Number(code === 'ahead');
      for (const reason of hindrances.toSorted((left, right) => isAhead(right) - isAhead(left))) {
        scene.apply(reason);
        scene.settle();
      }
      expect(scene.state(jobId)).toBe('assigned');
      expect(scene.codes(jobId)).toEqual([]);
    },
  );

  it.each(CASES.map((example) => [example.codes.join(' + '), example] as const))(
    '%s: nothing that it names is of no use: without any one of the changes the job does not start',
    (_, { arrange, codes }) => {
      for (const left of codes) {
        const scene = new Scene();
        const jobId = arrange(scene);
        scene.settle();
        const { hindrances = [] } = scene.explain(jobId) ?? {};
        for (const reason of hindrances) if (reason.code !== left) scene.apply(reason);
        scene.settle();
        expect(scene.state(jobId)).toMatch(/waiting|ready/);
      }
    },
  );

  it('every code has a case', () => {
    const seen = new Set(CASES.flatMap(({ codes }) => codes));
    // No case above produces `noWorkers`. Count it as covered, because the next test checks it.
    seen.add('noWorkers');
    expect([...seen].sort()).toEqual(Object.keys(CODES).sort());
  });

  it('without any worker says so, and a worker with what the job needs starts it', () => {
    const scene = new Scene(false);
    const jobId = scene.submitOne({ workerLabels: { zone: 'a' } });
    const { hindrances = [] } = scene.explain(jobId) ?? {};
    expect(hindrances).toMatchObject([{ code: 'noWorkers', remedy: 'start a worker agent with --labels zone=a' }]);
    for (const reason of hindrances) scene.apply(reason);
    scene.settle();
    expect(scene.state(jobId)).toBe('assigned');
  });

  it('names no limit and no priority above the highest that there is', () => {
    const scene = new Scene();
    scene.setQueue({ maxRunning: 1, rate: { tokens: 1, perMs: 60_000, burst: 1_000_000 } });
    scene.submitOne({ priority: 2_097_152 });
    scene.submitOne({ priority: 2_097_152 });
    const jobId = scene.submitOne();
    scene.settle();
    const { hindrances = [] } = scene.explain(jobId) ?? {};
    expect(hindrances.at(-1)).toMatchObject({
      code: 'ahead',
      remedy: expect.stringContaining('job change OTHER') as string,
    });
  });

  it('lists everything that holds it, pauses first, with when it ends by itself', () => {
    const scene = new Scene(false);
    scene.setQueue({ maxRunning: 1, rate: { tokens: 1, perMs: 10_000, burst: 1 } });
    scene.open('w1', { capacity: 1 });
    scene.submitOne();
    scene.settle();
    scene.command({ type: 'pauseQueue', queue: 'default', paused: true, reason: 'repairs' });
    const jobId = scene.submitOne();
    expect(scene.codes(jobId)).toEqual(['queuePaused', 'queueFull', 'rateLimited', 'workersFull']);
    const found = explainJob(scene.machine, jobId);
    expect(found?.summary).toBe('queue default is paused: repairs; and 3 more');
    expect(found?.hindrances[2]?.untilMs).toBe(11_000);
    const waits = scene.submitOne({ delayMs: 5_000 });
    expect(explainJob(scene.machine, waits)?.hindrances[0]).toMatchObject({ code: 'delay', untilMs: 6_000 });
  });

  it("gives no advice on the priority of a paused customer's job", () => {
    const scene = new Scene();
    scene.setLimit('customer', { queues: ['default'], maxRunningPerKey: 1 });
    scene.command({ type: 'pauseLimitKey', name: 'customer', limitKey: 'acme', paused: true, reason: 'unpaid' });
    const [, jobId = ''] = scene.submit(2, { limitKey: 'acme' });
    expect(scene.explain(jobId)?.hindrances).toEqual([
      {
        code: 'keyPaused',
        message: 'the limit key acme is paused in limit customer: unpaid',
        remedy: 'synod limit resume customer --key acme',
      },
    ]);
  });

  it("says that no worker matches the job that holds up a key's later jobs", () => {
    const scene = new Scene();
    scene.setQueue({ maxRunningPerKey: 1 });
    const stuck = scene.submitOne({ limitKey: 'acme', workerLabels: { zone: 'none' } });
    const jobId = scene.submitOne({ limitKey: 'acme' });
    expect(scene.explain(jobId)?.summary).toContain(`no worker matches the first, ${stuck}`);
  });

  it('names a full named limit, and only those of its holders that the caller may read', () => {
    const scene = new Scene();
    scene.setLimit('customer', { queues: ['default', 'mail', 'payroll'], maxRunningPerKey: 2 });
    const visible = scene.submitOne({ queue: 'mail', limitKey: 'acme' });
    scene.submitOne({ queue: 'payroll', limitKey: 'acme' });
    scene.settle();
    const jobId = scene.submitOne({ limitKey: 'acme' });
    expect(scene.explain(jobId, (queue) => queue !== 'payroll')?.hindrances[0]?.message).toBe(
      `jobs with the limit key acme run 2 at a time in limit customer, and 2 run (${visible} in mail)`,
    );
  });

  it('says which label, handler or kind of task is missing', () => {
    const scene = new Scene();
    scene.open('w2', { labels: { zone: 'a' } });
    scene.open('w3', { labels: { disk: 'ssd' } });
    const message = (changes: Partial<JobSpec>) =>
      explainJob(scene.machine, scene.submitOne(changes))?.hindrances.map((it) => it.message);
    expect(message({ workerLabels: { zone: 'b' } })).toEqual(['no online worker has the label zone=b']);
    expect(message({ workerLabels: { zone: 'a', disk: 'ssd' } })).toEqual([
      'no online worker has all of the labels zone=a, disk=ssd',
    ]);
    expect(message({ task: { kind: 'handler', handler: 'resize', payload: '' } })).toEqual([
      'no online worker has the handler resize',
    ]);
    expect(message({ task: { kind: 'handler', handler: '1a2b3c4d', payload: '' }, labels: { name: '发信' } })).toEqual([
      'no online worker has the handler 1a2b3c4d (for 发信)',
    ]);
  });

  it('says that the workers are too old for a script, which starts once one is upgraded', () => {
    const scene = new Scene();
    const task = { kind: 'exec', command: '', args: [], env: {}, cwd: '', stdin: '', user: '', script: 'a' } as const;
    const labels = featureLabels(['scripts']);
    const jobId = scene.submitOne({ task, workerLabels: labels });
    scene.settle();
    expect(scene.explain(jobId)?.hindrances.map((it) => it.message)).toEqual([
      'the online workers are too old to support scripts',
    ]);
    scene.open('w2', { labels });
    scene.settle();
    expect(scene.machine.job(jobId)?.attempts.map((it) => it.workerId)).toEqual(['w2']);
  });

  it('says that no agent has --containers, then why an engine is unavailable, until the job can start', () => {
    const scene = new Scene();
    const task = { kind: 'exec', command: '', args: [], env: {}, cwd: '', stdin: '', user: '', image: 'a' } as const;
    const labels = featureLabels(['containers', 'scripts']);
    const jobId = scene.submitOne({ task, workerLabels: labels });
    scene.settle();
    expect(scene.explain(jobId)?.hindrances).toMatchObject([
      {
        message: 'the job has an image, and no online agent was started with --containers',
        remedy: 'start a worker agent with --containers podman (or docker)',
      },
    ]);
    scene.open('w2', { labels: { [ENGINE_PROBLEM_LABEL]: 'no answer' } });
    scene.settle();
    expect(scene.explain(jobId)?.summary).toContain('the container engine of w2 is unavailable: no answer');
    scene.open('w3', { labels });
    scene.settle();
    expect(scene.explain(jobId)?.summary).toBe('it starts when w3 has its image and has created its container');
  });

  it.each([['webhooks'], ['params', 'webhooks']])(
    'says that the workers are too old for the inputs of a run: %s',
    (...features) => {
      const scene = new Scene();
      const jobId = scene.submitOne({ workerLabels: featureLabels(features) });
      scene.settle();
      expect(scene.explain(jobId)?.hindrances.map((it) => it.message)).toEqual([
        `the online workers are too old to support ${features.join(' and ')}`,
      ]);
    },
  );

  it('says how many are before it, by priority and age within its queue, and who holds a limit', () => {
    const scene = new Scene();
    scene.command({ type: 'pauseQueue', queue: 'default', paused: true, reason: '' });
    scene.submit(3);
    const jobId = scene.submitOne();
    scene.submit(2, { priority: 1 });
    scene.submit(4, { queue: 'other' });
    scene.submitOne({ priority: -1 });
    expect(explainJob(scene.machine, jobId)?.jobsBefore).toBe(5);
    const busy = new Scene();
    busy.setQueue({ maxRunning: 1 });
    const holder = busy.submitOne();
    busy.settle();
    expect(explainJob(busy.machine, busy.submitOne())?.hindrances[0]?.message).toContain(`(${holder})`);
  });

  it('says on which worker a job is that nothing holds', () => {
    const scene = new Scene();
    const jobId = scene.submitOne();
    const summary = () => scene.explain(jobId)?.summary;
    scene.settle();
    expect(summary()).toBe('it is on its way to w1');
    scene.startAll('w1');
    expect(summary()).toBe('it runs on w1');
  });

  it('says that an assigned job waits for its files', () => {
    const scene = new Scene();
    const fetch = [{ url: 'https://files.example/a', sha256: 'ab'.repeat(32), to: 'a' }];
    const jobId = scene.submitOne({
      task: { kind: 'exec', command: 'a', args: [], env: {}, cwd: '', stdin: '', user: '', fetch },
    });
    scene.settle();
    expect(scene.explain(jobId)?.summary).toBe('it starts when w1 has prepared its files');
  });

  it('reports unreachable workers where that is known, and nothing for a job that is gone', () => {
    const scene = new Scene();
    const jobId = scene.submitOne();
    expect(explainJob(scene.machine, jobId, () => false)?.hindrances[0]?.code).toBe('workersUnheard');
    expect(explainJob(scene.machine, jobId)?.hindrances).toEqual([]);
    scene.settle();
    scene.endAll('w1', 'succeeded');
    expect(explainJob(scene.machine, jobId)).toBeUndefined();
  });
});

describe('planner and queues', () => {
  it('proposes no more of a queue than its limits let start, over all its classes and outstanding plans', () => {
    const scene = new Scene(false);
    scene.open('w1', { capacity: 100, labels: { zone: 'a' } });
    scene.setQueue({ maxRunning: 3 });
    scene.submit(5);
    scene.submit(5, { workerLabels: { zone: 'a' } });
    scene.submit(2, { queue: 'other' });
    const planner = new Planner();
    const first = planner.plan(scene.machine, everyone, 100);
    expect(first).toHaveLength(5);
    expect(planner.plan(scene.machine, everyone, 100)).toEqual([]);
    expect(scene.assign(first)).toBe(0);
    planner.settled(first);
    expect(planner.plan(scene.machine, everyone, 100)).toEqual([]);
  });

  it('proposes higher priorities first, whatever their class', () => {
    const scene = new Scene(false);
    scene.open('w1', { capacity: 1, labels: { zone: 'a' } });
    scene.submit(2, { priority: 1 });
    const high = scene.submitOne({ priority: 2, workerLabels: { zone: 'a' } });
    expect(new Planner().plan(scene.machine, everyone, 100).map(({ jobId }) => jobId)).toEqual([high]);
  });
});

describe('a queue that becomes fair behind a flood', () => {
  it('explains why it starts nothing, and then gives the other key its turn', () => {
    const scene = new Scene();
    scene.submit(1_001, { limitKey: 'flood' });
    const jobId = scene.submitOne({ limitKey: 'other' });
    scene.setQueue({ fair: true });
    scene.settle();
    expect(scene.machine.counts().assigned).toBe(0);
    expect(scene.codes(jobId)).toEqual(['queueReindexing']);
    expect(scene.explain(jobId)?.summary).toContain('2 to go');
    scene.command({ type: 'advanceTime' });
    scene.settle();
    expect(scene.state(jobId)).toBe('assigned');
  });
});

it('a job in a frozen cluster waits only for the release', () => {
  const scene = new Scene();
  const jobId = scene.submitOne({ delayMs: 60_000 });
  scene.machine.beginNewGroup(scene.machine.appliedSlot + 1_000, scene.machine.timeMs);
  expect(scene.explain(jobId)?.hindrances).toMatchObject([{ code: 'clusterFrozen', remedy: 'synod cluster release' }]);
});

it('a remedy quotes a limit key that a shell would interpret', () => {
  const scene = new Scene();
  const limitKey = "o'hara; $(reboot)";
  scene.setQueue({ maxRunningPerKey: 1 });
  scene.command({ type: 'pauseQueueKey', queue: 'default', limitKey, paused: true, reason: '' });
  const [reason] = scene.explain(scene.submitOne({ limitKey }))?.hindrances ?? [];
  expect(reason?.remedy).toBe(String.raw`synod queue resume default --key='o'\''hara; $(reboot)'`);
});
