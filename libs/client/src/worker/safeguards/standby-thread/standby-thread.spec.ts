import type { Session } from '../../core/session.js';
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
