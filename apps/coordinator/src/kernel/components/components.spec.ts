import { TypedError } from '@synod/base';
import type { Command } from '@synod/jobs';
import { createMetrics } from '@synod/observability';
import { VirtualClock } from '@synod/testkit';
import { advance, aComponent, aSpec, codeOf, quiet, settled } from '../../testing/basics.spec-support.js';
import { TestGroup } from '../../testing/group.spec-support.js';
import type { TestNode } from '../../testing/group.spec-support.js';
import type { FeatureHooks } from '../feature-hooks.js';
import type { Kernel } from '../kernel.js';
import { LeaderLoop } from '../leadership/leader-loop.js';
import { ownMember } from '../member-status.js';
import { Component, RECOVERY_MS } from './component.js';
import { guardedMetrics } from './guarded-metrics.js';

const SUBMIT: Command = { type: 'submitJobs', specs: [aSpec()], idempotencyKey: '' };

function bug(): never {
  throw new Error('bug');
}

describe('a component', () => {
  it('is degraded from its first failure until it has run without one for a while', () => {
    const clock = new VirtualClock();
    const component = aComponent(clock);
    const sinceMs = clock.wallMs();
    component.run(bug);
    clock.advance(RECOVERY_MS - 1);
    component.fail(new Error('another'), 'pruning');
    clock.advance(RECOVERY_MS - 1);
    expect(component.degradation).toMatchObject({ sinceMs, failures: 2, reason: 'pruning: another' });
    clock.advance(1);
    expect(component.degradation).toBeUndefined();
  });

  it('stays degraded, with the first reason, after a failure that only a restart repairs', () => {
    const clock = new VirtualClock();
    const component = aComponent(clock);
    component.failUntilRestart(new Error('could not open'));
    component.fail(new Error('not open'), 'writing');
    component.succeed('writing');
    clock.advance(10 * RECOVERY_MS);
    expect(component.degradation).toMatchObject({ reason: 'could not open', needsRestart: true });
  });

  it('recovers at once when the only work that has failed succeeds', () => {
    const component = aComponent();
    component.fail(new Error('full'), 'writing');
    component.succeed('writing');
    expect(component.degradation).toBeUndefined();
    component.fail(new Error('bug'), 'encoding');
    component.fail(new Error('full'), 'writing');
    component.succeed('writing');
    expect(component.degradation?.failures).toBe(2);
  });

  it('logs one line a minute, however often it fails', () => {
    const clock = new VirtualClock();
    const logged: unknown[] = [];
    const component = new Component('test', {
      clock,
      logger: { ...quiet, error: ({ failures }) => logged.push(failures) },
    });
    for (let second = 0; second <= 120; second += 1) {
      component.run(bug);
      clock.advance(1_000);
    }
    expect(logged).toEqual([1, 61, 121]);
  });
});

describe('guarded metrics', () => {
  it('a metric that throws fails neither the measured code nor the scrape', async () => {
    const component = aComponent();
    const metrics = guardedMetrics(createMetrics({ processMetrics: false }), component);
    metrics.observed('broken', 'Throws', [], bug);
    metrics.observed('healthy', 'Works', [], () => [{ value: 7 }]);
    metrics.counter('things_total', 'Refuses a negative amount').add(-1);
    const text = await metrics.exposition();
    expect(text.split('\n').filter((line) => /^(broken|healthy)/.test(line))).toEqual(['healthy 7']);
    expect(component.degradation).toMatchObject({ failures: 2, reason: 'broken: bug' });
  });
});

describe('a group (N=3) whose members all have the same bug in a feature', () => {
  let group: TestGroup;

  afterEach(() => {
    group.stop();
    expect(group.deaths).toEqual([]);
  });

  /** Starts a group, and restarts it with the feature, which so takes part in the replay of the log too. */
  async function startWith(create: (kernel: Kernel) => FeatureHooks): Promise<void> {
    group = await TestGroup.start(3);
    await group.outcome('a reply', group.theLeader().propose(SUBMIT));
    const ids = group.all.map(({ id }) => id);
    for (const id of ids) group.crash(id);
    group.moreFeatures = (kernel) => [kernel.createFeature('buggy', create)];
    for (const id of ids) await group.startNode(id);
    await group.until('a leader', () => group.leader() !== undefined);
  }

  const degradedAt = (node: TestNode): string[] => node.kernel.status().degraded.map(({ component }) => component);
  const withLoop = (kernel: Kernel, pass: () => Promise<number>) => ({
    leaderTasks: [{ loops: [new LeaderLoop(pass, kernel)] }],
  });

  it.each<[string, (kernel: Kernel) => FeatureHooks | void]>([
    ['a listener for entries', (kernel) => kernel.onApplied(bug)],
    ['a listener for the leadership', (kernel) => kernel.leadership.onChange(bug)],
    ['a timer', (kernel) => void kernel.timers.every(5, bug)],
    ['a promise', (kernel) => void kernel.component.run(() => Promise.reject(new Error('bug')))],
    ['the start of a leader task', () => ({ leaderTasks: [{ onLeadershipGained: bug, onLeadershipLost: bug }] })],
    ['a pass of a leader loop', (kernel) => withLoop(kernel, bug)],
    ['the promise of a leader loop', (kernel) => withLoop(kernel, () => Promise.reject(new Error('bug')))],
    ['the start hook', () => ({ start: bug })],
    ['the status hook', () => ({ status: bug })],
  ])('a throw in %s degrades only that feature, and the group still takes jobs', async (_where, create) => {
    await startWith((kernel) => create(kernel) ?? {});
    await advance(group.clock, 10);
    const leader = group.theLeader();
    expect(await group.outcome('a reply', leader.propose(SUBMIT))).toMatchObject({ type: 'jobsSubmitted' });
    expect(degradedAt(leader)).toEqual(['buggy']);
    const identity = { coordinatorId: leader.id, address: '', incarnation: 1, version: '' };
    expect(ownMember(identity, leader.kernel.status())).toMatchObject({
      happy: true,
      problem: 'degraded',
      unfitReason: '',
    });
  });

  it('a leader task that has failed is tried again after a pause', async () => {
    let starts = 0;
    let passes = 0;
    await startWith((kernel) => {
      const loop = new LeaderLoop(() => ((passes += 1) < 2 ? bug() : Infinity), kernel);
      kernel.onApplied(() => loop.wake());
      return { leaderTasks: [{ loops: [loop], onLeadershipGained: () => ((starts += 1) < 2 ? bug() : undefined) }] };
    });
    await group.outcome('a reply', group.theLeader().propose(SUBMIT));
    expect([starts, passes]).toEqual([1, 0]);
    await group.until('a second pass', () => passes === 2);
    expect(starts).toBe(2);
  });

  it('a bug in the prepare hook degrades the feature, and an expected error still fails the start', async () => {
    let error = new Error('bug');
    await startWith(() => ({ prepare: () => Promise.reject(error) }));
    const leader = group.theLeader();
    await leader.kernel.prepareFeatures();
    expect(leader.kernel.status().degraded).toMatchObject([{ component: 'buggy', needsRestart: true }]);
    error = new TypedError({ code: 'addressInUse' }, 'the port is in use');
    await expect(leader.kernel.prepareFeatures()).rejects.toBe(error);
  });

  it('a reader of events that were missed gets an error, and later events are served again', async () => {
    group = await TestGroup.start(3);
    const leader = group.theLeader();
    const { events } = leader;
    const before = events.now();
    jest.spyOn(events, 'append').mockImplementationOnce(bug);
    await group.outcome('a reply', leader.propose(SUBMIT));
    const after = events.now();
    await group.outcome('a reply', leader.propose(SUBMIT));
    const missed = await settled()
      .then(() => events.read(before, 10))
      .catch(codeOf);
    expect([missed, degradedAt(leader)]).toEqual(['cursorOutdated', ['events']]);
    expect(events.read(after, 10).map(({ event }) => event.type)).toContain('jobSubmitted');
  });
});
