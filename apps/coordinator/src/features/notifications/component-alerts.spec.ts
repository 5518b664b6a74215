import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { startLeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { advance, aComponent, quiet, TestState } from '../../testing/basics.spec-support.js';
import { CHECK_INTERVAL_MS, ComponentAlerts, DIRECT_AFTER_MS } from './component-alerts.js';
import { messageOf } from './message.js';
import type { Message } from './message.js';

/** The leader c1 of three members. A member that is missing from `degraded` doesn't answer. */
function setUp() {
  const clock = new VirtualClock();
  const state = new TestState();
  state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
  const notification = { to: ['ops@example.com'], on: ['cluster'], queue: '', schedule: '', labels: {} } as const;
  state.apply({ type: 'setNotification', name: 'ops', notification, keepsKey: false });
  const component = aComponent(clock, 'notifications');
  const degraded = new Map<string, readonly { component: string; reason: string }[]>([
    ['c2', []],
    ['c3', []],
  ]);
  const proposed: Command[] = [];
  const sentDirectly: Message[] = [];
  const alerts = new ComponentAlerts({
    clusterId: 'k1',
    coordinatorId: 'c1',
    view: state.machine,
    memberIds: () => ['c1', 'c2', 'c3'],
    degradedAt: async (id) => {
      if (id === 'c1') return component.degradation === undefined ? [] : [component.degradation];
      return degraded.get(id) ?? Promise.reject(new Error('unreachable'));
    },
    propose: async (command) => {
      proposed.push(command);
      return state.apply(command);
    },
    send: async (message) => {
      sentDirectly.push(message);
      return { error: '', isRefused: false };
    },
    component,
    clock,
    timers: clock,
    logger: quiet,
  });
  startLeaderTask(alerts);
  const outbox = () => state.machine.notifications.outbox();
  const messages = () =>
    outbox().map((message) => messageOf(message, { clusterId: 'k1', consoleUrl: () => undefined }));
  const pass = (durationMs = 2 * CHECK_INTERVAL_MS) => advance(clock, durationMs, 1_000);
  return { state, component, degraded, proposed, sentDirectly, outbox, messages, pass };
}

describe('alerts about degraded components', () => {
  it("a follower's degraded component raises one alert, which ends only when the follower reports it healthy", async () => {
    const { degraded, proposed, messages, pass } = setUp();
    degraded.set('c2', [{ component: 'history', reason: 'EIO' }]);
    await pass();
    degraded.delete('c2');
    await pass();
    expect(messages()).toMatchObject([
      {
        title: 'The component history of the coordinator c2 is degraded',
        memberId: 'c2',
        details: ['Warning: EIO', expect.stringContaining('Began')],
      },
    ]);
    degraded.set('c2', []);
    await pass();
    expect(messages()[1]?.title).toBe('Over: The component history of the coordinator c2 works again');
    expect(proposed).toHaveLength(2);
  });

  it('an alert about the notifications that is stuck in the outbox is sent directly, once', async () => {
    const { component, sentDirectly, pass } = setUp();
    component.fail(new Error('bug'));
    await pass(3 * DIRECT_AFTER_MS);
    expect(sentDirectly.map(({ title }) => title)).toEqual([
      'The component notifications of the coordinator c1 is degraded',
    ]);
  });

  it('an alert about the notifications that has arrived the usual way is not sent directly', async () => {
    const { state, component, sentDirectly, outbox, pass } = setUp();
    component.fail(new Error('bug'));
    await pass();
    state.apply({ type: 'reportMessage', order: outbox()[0]?.order ?? 0, error: '', isRefused: false });
    await pass(2 * DIRECT_AFTER_MS);
    expect(sentDirectly).toEqual([]);
  });
});
