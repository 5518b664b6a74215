import { until } from '../../harness/until.js';
import { handlerJob, NEVER_MS } from '../fixture.js';
import type { ConformanceCase } from '../fixture.js';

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
      const { client, worker, workerId } = fixture;
      const { jobId, hold } = await fixture.startHeld();
      worker.signal('SIGTERM');
      await until('the worker to send Draining, or a Hello without handlers', async () => {
        const { scheduling, handlers } = await client.worker(workerId);
        return scheduling !== 'active' || handlers.length === 0 || undefined;
      });
      const late = await fixture.submitHeld({ waitForWorker: true });
      hold.release();
      expect(await worker.untilExited()).toBe(0);
      expect((await client.get(jobId)).attempts).toMatchObject([{ state: 'succeeded' }]);
      expect(late.hold.calls).toEqual([]);
      await fixture.relay.first('Goodbye', ({ request }) => request?.goodbye);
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
