import fs from 'node:fs';
import { setImmediate as turnOfEventLoop } from 'node:timers/promises';
import type { ExecTask } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { Bench, ENDED, ref, spec } from '../assignments/agent-bench.spec-support.js';
import { jsonLogger } from '../../shared/platform/platform.js';
import { CHECK_INTERVAL_MS, ContainerHost, RETRY_INTERVAL_MS } from './container-host.js';
import type { ListedContainer } from '../../shared/containers/engine.js';

const IN_IMAGE = spec({ task: { ...(spec().task as ExecTask), image: 'app:1' } });

/** An agent of the worker `w1`, in its incarnation 5, with an engine that exists only in memory. */
class EngineBench {
  readonly timers = new VirtualClock();
  containers: ListedContainer[] = [];
  isDown = false;
  changes = 0;
  trialFailure: string | undefined;

  readonly host: ContainerHost = new ContainerHost(
    {
      workerId: 'w1',
      incarnation: 5,
      rules: {
        program: { kind: 'podman', path: '/bin/podman' },
        allowImages: undefined,
        allowMounts: [],
        allowHostNetwork: false,
        pullTimeoutMs: 1_000,
      },
    },
    {
      engine: {
        facts: () => this.#answer({ rootless: false, limits: [], storageDirectory: '/images' }),
        list: (wanted) => this.#answer(this.containers.filter((it) => hasLabels(it, wanted))),
        remove: async (name) => {
          this.containers = this.containers.filter((it) => it.name !== name);
        },
      },
      runTrial: () => Promise.resolve(this.trialFailure),
      timers: this.timers,
      log: jsonLogger(() => undefined),
      isActive: (key) => this.bench.agent.isActive(key),
      onChange: () => (this.changes += 1),
      onFirstAnswer: () => undefined,
    },
  );
  readonly bench = new Bench(10, [], this.host);

  static async start(): Promise<EngineBench> {
    const it = new EngineBench();
    it.bench.agent.heard(it.bench.nowMs);
    await turnOfEventLoop();
    return it;
  }

  async advance(durationMs: number): Promise<void> {
    this.timers.advance(durationMs);
    await turnOfEventLoop();
  }

  #answer<Value>(value: Value): Promise<Value> {
    return this.isDown ? Promise.reject(new Error('connection refused')) : Promise.resolve(value);
  }
}

function hasLabels({ labels }: ListedContainer, wanted: Readonly<Record<string, string>>): boolean {
  return Object.entries(wanted).every(([name, value]) => labels[name] === value);
}

describe('an engine that doesn’t answer', () => {
  it('is noticed, named in a label, and used again when it answers', async () => {
    const it = await EngineBench.start();
    expect([it.host.problem, it.changes]).toEqual([undefined, 1]);
    it.isDown = true;
    await it.advance(CHECK_INTERVAL_MS);
    await it.advance(RETRY_INTERVAL_MS);
    expect(it.host.stateLabels({})).toEqual({
      'synod.containers.problem': 'podman is unavailable: connection refused',
    });
    it.isDown = false;
    await it.advance(RETRY_INTERVAL_MS);
    expect([it.host.stateLabels({}), it.changes]).toEqual([{}, 3]);
  });

  it('makes the agent give back jobs with an image, and run the others', async () => {
    const { bench, host } = await EngineBench.start();
    host.failed('connection refused');
    bench.agent.assigned([
      { ref: ref('boxed', 1), spec: IN_IMAGE },
      { ref: ref('plain', 2), spec: spec() },
    ]);
    expect(bench.ordered).toEqual(['plain.1']);
    expect(bench.spooled.get('boxed.1')?.report?.end).toMatchObject({
      outcome: 'lost',
      errorType: 'notStarted',
      message: 'podman is unavailable: connection refused',
    });
  });

  it('is learned from an attempt at once, and leaves the host healthy', async () => {
    const { bench, host } = await EngineBench.start();
    bench.agent.assigned([{ ref: ref('boxed', 1), spec: IN_IMAGE }]);
    bench.agent.guardEnded('boxed.1', { ...ENDED, outcome: 'lost', errorType: 'notStarted', engineProblem: 'frozen' });
    expect([host.problem, bench.problem]).toEqual(['podman is unavailable: frozen', undefined]);
  });
});

describe('a container that didn’t start', () => {
  const NOT_STARTED = { ...ENDED, outcome: 'lost', errorType: 'notStarted' } as const;

  it.each([
    ['problem', []],
    ['gpuProblem', ['0']],
  ] as const)('is the host’s %s until a trial container starts, although the engine answers', async (kind, gpus) => {
    const it = await EngineBench.start();
    it.trialFailure = `${'failed to create a task: '.repeat(20)}no driver`;
    const failedTrial = { hasNetwork: true, limits: [], gpus, fallbackImageId: 'abc' };
    it.bench.agent.guardEnded('boxed.1', { ...NOT_STARTED, engineProblem: it.trialFailure, failedTrial });
    await it.advance(CHECK_INTERVAL_MS);
    expect((['problem', 'gpuProblem'] as const).filter((name) => it.host[name] !== undefined)).toEqual([kind]);
    expect(it.host.stateLabels({})['synod.containers.problem']).toMatch(/^podman can't start .{228}no driver$/);
    it.trialFailure = undefined;
    await it.advance(CHECK_INTERVAL_MS);
    expect([it.host.stateLabels({}), it.changes]).toEqual([{}, 3]);
  });

  it('leaves the host healthy if a trial container started', async () => {
    const { bench, host } = await EngineBench.start();
    bench.agent.guardEnded('boxed.1', { ...NOT_STARTED, passedTrial: true });
    expect([host.problem, bench.problem]).toEqual([undefined, undefined]);
  });
});

test('an engine whose disk was full takes containers again only when the disk has room', async () => {
  const disk = { type: 0, bsize: 2 ** 20, blocks: 100_000, bfree: 5, bavail: 5, files: 0, ffree: 0 };
  const statfs = jest.spyOn(fs, 'statfsSync').mockImplementation(() => disk);
  try {
    const it = await EngineBench.start();
    it.host.failed('writing blob: no space left on device');
    await it.advance(CHECK_INTERVAL_MS);
    expect(it.host.problem).toContain('no space left');
    disk.bavail = 1_024;
    await it.advance(RETRY_INTERVAL_MS);
    expect(it.host.problem).toBeUndefined();
  } finally {
    statfs.mockRestore();
  }
});

test('the sweep removes this worker’s containers without an attempt, and no others', async () => {
  const it = await EngineBench.start();
  it.bench.agent.assigned([{ ref: ref('running', 1), spec: IN_IMAGE }]);
  const labels = it.bench.sent.find((message) => message.type === 'start')?.order.container?.labels;
  const ended = { ...labels, 'synod.job': 'ended' };
  it.containers = [
    { name: 'running', labels: { ...labels } },
    { name: 'ended', labels: ended },
    { name: 'of-earlier-agent', labels: { ...ended, 'synod.incarnation': '4' } },
    { name: 'of-later-agent', labels: { ...ended, 'synod.incarnation': '6' } },
    { name: 'of-other-worker', labels: { ...ended, 'synod.worker': 'w2' } },
    { name: 'of-other-cluster', labels: { ...ended, 'synod.cluster': 'other' } },
  ];
  await it.advance(CHECK_INTERVAL_MS);
  expect(it.containers.map(({ name }) => name)).toEqual([
    'running',
    'of-later-agent',
    'of-other-worker',
    'of-other-cluster',
  ]);
});
