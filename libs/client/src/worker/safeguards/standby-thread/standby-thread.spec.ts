import { MessagePort } from 'node:worker_threads';
import { systemTime } from '../../../system-time.js';
import type { GuardedAttempt } from '../../core/safeguard.js';
import type { Session } from '../../core/session.js';
import type { Briefing } from './messages.js';
import { StandbyThread } from './standby-thread.js';

const SESSION = {
  opened: { welcome: { clusterId: 'k' }, address: '127.0.0.1:1', hello: {} },
  heartbeats: { leader: undefined },
} as Session;

const OPTIONS = { workerId: 'w1', incarnation: 1, capacity: 1, maxBlockedMs: Infinity };

afterEach(() => jest.restoreAllMocks());

it('a worker whose standby thread cannot start warns, and goes on without it', () => {
  const threads = jest.requireActual<{ Worker: new () => unknown }>('node:worker_threads');
  jest.spyOn(threads, 'Worker').mockImplementation(() => {
    throw new Error('Access to this API has been restricted');
  });
  const emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const standby = new StandbyThread({ ...OPTIONS, addresses: [], security: { insecure: false } }, SESSION);
  standby.workerStarted();
  standby.catchUp();
  standby.workerStopped();
  expect(emitWarning.mock.calls).toEqual([
    [expect.stringContaining('restricted'), { type: 'SynodWarning', code: 'SYNOD_NO_STANDBY_THREAD' }],
  ]);
});

it('an idle worker sends its standby thread nothing, and sends the latest token before a handler starts', () => {
  const clock = jest.spyOn(systemTime, 'monotonicMs').mockReturnValue(0);
  const postMessage = jest.spyOn(MessagePort.prototype, 'postMessage');
  const sentTokens = () =>
    postMessage.mock.calls.flatMap(
      ([message]) => (message as Partial<Briefing>).settings?.headers['authorization'] ?? [],
    );
  const security = { insecure: false, token: 'old' };
  const opened = { ...SESSION.opened, welcome: { clusterId: 'k', heartbeatIntervalMs: 1_000 } };
  const session = { opened, heartbeats: SESSION.heartbeats, setStandIn: jest.fn() } as unknown as Session;
  const standby = new StandbyThread({ ...OPTIONS, addresses: [], security }, session);
  standby.workerStarted();
  standby.catchUp();

  security.token = 'new';
  clock.mockReturnValue(5_000);
  standby.sweep(new Map());
  expect(sentTokens()).toEqual(['Bearer old']);

  const attempt = { fencingToken: '1', timeoutMs: Infinity, killGraceMs: 0, leaseMs: 9_000 } as GuardedAttempt;
  standby.attemptStarting(attempt, { monotonicMs: 5_000, wallMs: 0, wasInContact: true });
  expect(sentTokens()).toEqual(['Bearer old', 'Bearer new']);

  clock.mockReturnValue(6_000);
  standby.sweep(new Map([['1', attempt]]));
  expect(sentTokens()).toHaveLength(3);
  standby.workerStopped();
});
