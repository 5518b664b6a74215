import { SynodClientError, type SignInOutcome } from '@synod/client';
import { pollForSession } from './device-polls.js';

const SESSION = { token: 'secret', id: 'a1', ttlMs: 1_000 };
const PENDING = { session: undefined, slowDown: false };
const SLOW_DOWN = { session: undefined, slowDown: true };
const CONFIRMED = { session: SESSION, slowDown: false };
const unanswered = (problem: string) => ({ ...SLOW_DOWN, problem });

function polling(...answers: (SignInOutcome | Error)[]) {
  const delaysMs: number[] = [];
  const notes: string[] = [];
  const outcome = pollForSession(2_000, {
    poll: async () => {
      const answer = answers.shift() ?? new Error('one poll too many');
      if (answer instanceof Error) throw answer;
      return answer;
    },
    sleep: async (delayMs) => void delaysMs.push(delayMs),
    note: (line) => notes.push(line),
  });
  return { outcome, delaysMs, notes };
}

describe('the device flow', () => {
  const unset = { addresses: [], violations: [], retryAfterMs: undefined, idempotencyKey: undefined };
  const spent = new SynodClientError({ code: 'unauthenticated', reason: 'CODE_REFUSED', ...unset }, 'used up');

  it('waits before each poll, and 5 seconds longer after each slow_down', async () => {
    const { outcome, delaysMs } = polling(PENDING, SLOW_DOWN, PENDING, SLOW_DOWN, CONFIRMED);
    expect(await outcome).toEqual(SESSION);
    expect(delaysMs).toEqual([2_000, 2_000, 7_000, 7_000, 12_000]);
  });

  it('doubles its interval while the provider is down, and names the cause once', async () => {
    const { outcome, delaysMs, notes } = polling(unanswered('timeout'), unanswered('reset'), PENDING, CONFIRMED);
    expect(await outcome).toEqual(SESSION);
    expect(delaysMs).toEqual([2_000, 4_000, 8_000, 2_000]);
    expect(notes).toEqual([expect.stringContaining('timeout')]);
  });

  it('gives up with the first cause if the provider stays down', async () => {
    const { outcome } = polling(...['timeout', 'reset', 'reset', 'reset'].map(unanswered));
    await expect(outcome).rejects.toThrow('timeout');
  });

  it('blames a spent code on the poll whose answer was lost, and only then', async () => {
    await expect(polling(unanswered('timeout'), spent).outcome).rejects.toThrow('timeout');
    await expect(polling(unanswered('timeout'), PENDING, spent).outcome).rejects.toBe(spent);
  });
});
