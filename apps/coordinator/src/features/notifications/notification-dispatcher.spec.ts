import { setImmediate as nextTurn } from 'node:timers/promises';
import { VirtualClock } from '@synod/testkit';
import { aComponent, quiet } from '../../testing/basics.spec-support.js';
import { TestParent } from '../../testing/workflows.spec-support.js';
import { NotificationDispatcher } from './notification-dispatcher.js';
import { DELIVERED } from './outcome.js';

const LIMITED = 'slack:https://chat.test/hook';
const OTHER = 'mailto:ops@example.org';
const BUSY = { error: 'it answered with status 429', isRefused: false, retryAfterMs: 30_000 };

describe('a receiver that answers with Retry-After', () => {
  let state: TestParent;
  let clock: VirtualClock;
  let dispatcher: NotificationDispatcher;
  let sentTo: string[];

  function failJobIn(queue: string): void {
    const [jobId = ''] = state.submit(1, { queue });
    state.assign(jobId, 'w1');
    state.finish(jobId, 'w1', { outcome: 'failed', exitCode: 1 });
  }

  async function pass(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second += 1) {
      dispatcher.wake();
      clock.advance(1_000);
      await nextTurn();
    }
  }

  beforeEach(async () => {
    state = new TestParent({});
    const notification = { to: [LIMITED, OTHER], on: ['failed'], queue: '', schedule: '', labels: {} } as const;
    state.apply({ type: 'setNotification', name: 'ops', notification, keepsKey: false });
    failJobIn('first');
    clock = new VirtualClock(state.machine.timeMs);
    sentTo = [];
    const outcomes = [BUSY];
    dispatcher = new NotificationDispatcher({
      clusterId: 'test',
      consoleUrl: () => undefined,
      view: state.machine,
      send: async (_message, to) => {
        sentTo.push(to);
        return outcomes.shift() ?? DELIVERED;
      },
      failedChild: async () => undefined,
      waitingItems: async () => [],
      propose: async (command) => state.apply(command),
      clock,
      timers: clock,
      logger: quiet,
      component: aComponent(),
    });
    for (const loop of dispatcher.loops) loop.lead();
    await pass(2);
    expect(sentTo.splice(0)).toEqual([LIMITED, OTHER]);
  });

  it('gets no message until the time is up, while others get theirs', async () => {
    failJobIn('second');
    await pass(25);
    expect(sentTo).toEqual([OTHER]);
    await pass(10);
    expect(sentTo).toEqual([OTHER, LIMITED, LIMITED]);
    expect(state.machine.notifications.outbox()).toEqual([]);
  });

  it('has its failure recorded with the wait', () => {
    const [message] = state.machine.notifications.outbox();
    expect(message).toMatchObject({ failedTries: 1, nextTryMs: state.machine.timeMs + 30_000 });
  });

  it('gets its message at once after a redrive', async () => {
    state.apply({ type: 'redriveNotification', name: 'ops' });
    await pass(2);
    expect(sentTo).toEqual([LIMITED]);
  });
});
