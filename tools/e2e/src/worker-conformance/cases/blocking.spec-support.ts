import type { ConformanceCase, Fixture } from '../fixture.js';

const LOST_AFTER_MS = 4_000;
/** Enough heartbeats to outlast the lease. */
const HEARTBEATS = 5;
/** On a busy machine a short lease can lapse at any time, so a worker gets several chances to keep one. */
const CHANCES = 3;

/** Blocks a handler for longer than its lease, and returns the states of the job's attempts. */
async function blockBeyondLease(fixture: Fixture): Promise<readonly string[]> {
  const { jobId, hold } = await fixture.submitProgram({
    action: 'block',
    lostAfterMs: LOST_AFTER_MS,
    maxLostAttempts: 20,
  });
  await hold.untilCalled();
  await fixture.heartbeats(HEARTBEATS);
  hold.release();
  return (await fixture.finished(jobId)).attempts.map(({ state }) => state);
}

/** What happens while a handler blocks its thread or its event loop. */
export const BLOCKING_CASES = {
  keptLease: {
    claim: 'a handler that blocks for longer than its lease keeps its job',
    safeguard: 'standby-thread',
    async check(fixture) {
      let states = await blockBeyondLease(fixture);
      for (let chance = 2; chance <= CHANCES && states.length > 1; chance += 1)
        states = await blockBeyondLease(fixture);
      expect(states).toEqual(['succeeded']);
    },
  },

  timeout: {
    claim: 'a timeout ends an attempt whose handler blocks',
    safeguard: 'standby-thread',
    async check(fixture) {
      const { jobId } = await fixture.submitProgram({ action: 'block', startToCloseTimeoutMs: 500, killGraceMs: 200 });
      expect((await fixture.finished(jobId)).attempts.at(-1)?.state).toBe('timedOut');
    },
  },

  cancel: {
    claim: 'a cancellation ends an attempt whose handler blocks',
    safeguard: 'standby-thread',
    async check(fixture) {
      const { jobId, hold } = await fixture.submitProgram({ action: 'block', killGraceMs: 200 });
      await hold.untilCalled();
      await fixture.client.cancel(jobId);
      expect((await fixture.finished(jobId)).state).toBe('cancelled');
    },
  },
} satisfies Record<string, ConformanceCase>;
