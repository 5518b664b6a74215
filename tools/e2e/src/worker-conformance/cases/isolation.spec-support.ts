import { until } from '../../harness/until.js';
import { handlerJob } from '../fixture.js';
import type { ConformanceCase } from '../fixture.js';

const AT_ONCE = { backoff: 'fixed', initialMs: 1 } as const;

/** The rules that keep one attempt's work apart from the attempts that follow it. */
export const ISOLATION_CASES = {
  failedAttempt: {
    claim: 'a program that a failed attempt started has ended before the retry starts',
    safeguard: 'leftovers',
    async check(fixture) {
      const { jobId, hold } = await fixture.submitProgram({ action: 'fail', retry: { ...AT_ONCE, maxAttempts: 2 } });
      expect(await fixture.finished(jobId)).toMatchObject({ state: 'failed', failedAttempts: 2 });
      await hold.untilCalled(2);
      expect({ startedBesideLeftovers: hold.overlaps }).toEqual({ startedBesideLeftovers: [] });
    },
  },

  successfulAttempt: {
    claim: 'a program that a successful attempt started runs on, also after another job has failed',
    async check(fixture) {
      const { jobId, hold } = await fixture.submitProgram({ action: 'return' });
      expect((await fixture.finished(jobId)).state).toBe('succeeded');
      await hold.untilCalled();
      expect((await fixture.run(handlerJob('fail', { message: 'out of paper' }))).state).toBe('failed');
      await fixture.heartbeats(1);
      expect(hold.running).toEqual([1]);
    },
  },

  ignoredTimeout: {
    claim: 'a job does not start again while its handler ignores a timeout',
    async check(fixture) {
      const retry = { ...AT_ONCE, maxAttempts: 100 };
      const options = { stubborn: true, startToCloseTimeoutMs: 500, killGraceMs: 200, retry };
      const { jobId, hold } = await fixture.submitHeld(options);
      await hold.untilCalled();
      await until('the attempt to time out', async () => (await fixture.client.get(jobId)).failedAttempts || undefined);
      // Meanwhile the retry is assigned, and a worker that doesn't hold it back starts it.
      await fixture.heartbeats(2);
      hold.release();
      expect((await fixture.finished(jobId)).state).toBe('succeeded');
      expect({ startedBesideHandler: hold.overlaps }).toEqual({ startedBesideHandler: [] });
    },
  },
} satisfies Record<string, ConformanceCase>;
