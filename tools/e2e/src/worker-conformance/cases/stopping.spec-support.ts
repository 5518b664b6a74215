import { until } from '../../harness/until.js';
import { handlerJob, NEVER_MS } from '../fixture.js';
import type { ConformanceCase, Fixture } from '../fixture.js';

/** Checks that the job's only attempt was lost, and that the job waits for another worker. */
async function expectToRunAgain({ client }: Fixture, jobId: string): Promise<void> {
  const job = await until('the attempt to end', async () => {
    const current = await client.get(jobId);
    return current.state === 'assigned' || current.state === 'running' ? undefined : current;
  });
  expect(job).toMatchObject({ state: 'ready', attempts: [{ state: 'lost' }] });
}

/** How attempts and the worker itself are stopped. */
export const STOPPING_CASES = {
  cancel: {
    claim: 'a cancellation reaches its handler and no other',
    async check(fixture) {
      const cancelled = await fixture.startHeld({ killGraceMs: NEVER_MS });
      const other = await fixture.startHeld();
      await fixture.client.cancel(cancelled.jobId);
      await cancelled.hold.untilStopped(1);
      expect((await fixture.finished(cancelled.jobId)).attempts).toMatchObject([{ state: 'cancelled' }]);
      other.hold.release();
      expect((await fixture.finished(other.jobId)).attempts).toMatchObject([{ state: 'succeeded' }]);
    },
  },

  grace: {
    claim: 'an attempt that ignores its cancellation ends after the grace period, and the worker goes on',
    async check(fixture) {
      const { jobId } = await fixture.startHeld({ stubborn: true, killGraceMs: 200 });
      await fixture.client.cancel(jobId);
      expect((await fixture.finished(jobId)).attempts).toMatchObject([{ state: 'cancelled' }]);
      expect((await fixture.run(handlerJob('echo', {}))).state).toBe('succeeded');
    },
  },

  timeout: {
    claim: 'a timeout reaches the handler',
    async check(fixture) {
      const { jobId, hold } = await fixture.submitHeld({ startToCloseTimeoutMs: 500, killGraceMs: NEVER_MS });
      expect((await fixture.finished(jobId)).attempts).toMatchObject([{ state: 'timedOut' }]);
      await hold.untilStopped(1);
    },
  },

  ignoredTimeout: {
    claim: 'an attempt that ignores its timeout ends after the grace period',
    async check(fixture) {
      const { jobId } = await fixture.submitHeld({ stubborn: true, startToCloseTimeoutMs: 500, killGraceMs: 200 });
      expect((await fixture.finished(jobId)).attempts).toMatchObject([{ state: 'timedOut' }]);
    },
  },

  sigterm: {
    claim: 'on SIGTERM the worker takes no more jobs, finishes its attempts, says goodbye and exits with 0',
    async check(fixture) {
      const { client, worker } = fixture;
      const { jobId, hold } = await fixture.startHeld();
      worker.signal('SIGTERM');
      await fixture.untilDraining();
      const late = await fixture.submitHeld({ waitForWorker: true });
      hold.release();
      expect(await worker.untilExited()).toBe(0);
      expect((await client.get(jobId)).attempts).toMatchObject([{ state: 'succeeded' }]);
      expect(late.hold.calls).toEqual([]);
      await fixture.relay.first('Goodbye', ({ request }) => request?.goodbye);
    },
  },

  sigtermToAll: {
    claim: "SIGTERM to all of the worker's processes fails no job whose program it ends",
    safeguard: 'interruptions',
    async check(fixture) {
      const { jobId, hold } = await fixture.submitProgram({ action: 'wait', maxLostAttempts: 1 });
      await hold.untilCalled();
      fixture.worker.signalAll('SIGTERM');
      expect(await fixture.worker.untilExited()).toBe(0);
      await expectToRunAgain(fixture, jobId);
    },
  },

  secondSigterm: {
    claim: 'a second SIGTERM stops the running handlers, and their jobs can run again',
    async check(fixture) {
      const { jobId, hold } = await fixture.startHeld();
      fixture.worker.signal('SIGTERM');
      await fixture.untilDraining();
      fixture.worker.signal('SIGTERM');
      await hold.untilStopped(1);
      expect(await fixture.worker.untilExited()).toBe(0);
      await expectToRunAgain(fixture, jobId);
    },
  },

  eviction: {
    claim: 'an attempt that a drain evicts is stopped and reported as lost, and runs again',
    async check(fixture) {
      const { client, workerId } = fixture;
      const { jobId, hold } = await fixture.startHeld();
      await client.setWorkerScheduling(workerId, { scheduling: 'draining', evictAfterMs: 0 });
      await hold.untilStopped(1);
      await fixture.untilJob(jobId, 'ready');
      hold.release();
      await client.setWorkerScheduling(workerId, { scheduling: 'active' });
      const { attempts } = await fixture.finished(jobId);
      expect(attempts).toMatchObject([{ state: 'lost', message: 'drained' }, { state: 'succeeded' }]);
    },
  },

  replaced: {
    claim: 'the worker stops its attempts and exits when a newer process takes its id',
    async check(fixture) {
      const { jobId, hold } = await fixture.startHeld();
      fixture.spawnWorker();
      await fixture.worker.untilExited();
      await hold.untilStopped(1);
      hold.release();
      expect((await fixture.finished(jobId)).attempts).toMatchObject([{ state: 'lost' }, { state: 'succeeded' }]);
    },
  },
} satisfies Record<string, ConformanceCase>;
