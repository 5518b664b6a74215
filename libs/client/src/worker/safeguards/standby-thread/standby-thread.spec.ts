import type { WireWelcome } from '@synod/wire';
import { StandbyThread } from './standby-thread.js';

const MODULES = {
  lease: { heard: () => true },
  heartbeats: { leader: undefined, noteLeader: () => undefined },
  onTookOver: () => undefined,
  onCancelled: () => undefined,
  onGaveBack: () => undefined,
};

const OPTIONS = { workerId: 'w1', incarnation: 1, capacity: 1, maxBlockedMs: Infinity };

afterEach(() => jest.restoreAllMocks());

it('a worker whose standby thread cannot start warns, and goes on without it', () => {
  const threads = jest.requireActual<{ Worker: new () => unknown }>('node:worker_threads');
  jest.spyOn(threads, 'Worker').mockImplementation(() => {
    throw new Error('Access to this API has been restricted');
  });
  const emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const standby = new StandbyThread({ ...OPTIONS, addresses: [], security: { insecure: false } }, MODULES);
  standby.start();
  standby.welcomed({ clusterId: 'k' } as WireWelcome, '127.0.0.1:1', {});
  standby.catchUp();
  standby.stop();
  expect(emitWarning.mock.calls).toEqual([
    [expect.stringContaining('restricted'), { type: 'SynodWarning', code: 'SYNOD_NO_STANDBY_THREAD' }],
  ]);
});
