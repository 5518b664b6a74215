import { MIN_SERVING_LEVEL } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import { VirtualClock } from '@synod/testkit';
import { watched } from '../../testing/basics.spec-support.js';
import { hello, TestCoordinator, TestStream } from './agent-session.spec-support.js';
import { MOVE_PAUSE_MS, WorkerMoves } from './undelivered-attempts.js';

describe('a coordinator that lacks the key for a job’s secret', () => {
  it('takes the attempt back, and sends the worker elsewhere, but not twice in a row', async () => {
    const clock = new VirtualClock();
    const moves = new WorkerMoves(clock);
    const coordinator = new TestCoordinator();
    coordinator.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
    const withSecretValues = (): never => {
      throw apiError('SECRETS_KEY_MISSING', 'no key');
    };
    async function assignInNewSession(): Promise<TestStream> {
      const stream = new TestStream();
      watched(coordinator.session(stream, { moves, withSecretValues }).receive(hello()));
      await coordinator.applyNext();
      const [jobId = ''] = coordinator.state.submit(1, { mode: 'atMostOnce' });
      coordinator.assign(jobId);
      await coordinator.applyNext();
      expect(coordinator.state.machine.job(jobId)).toMatchObject({ state: 'waiting', lostAttempts: 0 });
      return stream;
    }

    expect((await assignInNewSession()).failure).toBeDefined();
    expect((await assignInNewSession()).failure).toBeUndefined();
    clock.advance(MOVE_PAUSE_MS);
    expect((await assignInNewSession()).failure).toBeDefined();
  });
});
