import { STOPPED_HANDLERS_MAX } from '@synod/wire';
import type { HeldAttempt } from './attempt.js';
import { StoppedHandlers } from './stopped-handlers.js';

function overdueAttempt(number: number): HeldAttempt {
  return { jobId: `j${number}`, attempt: 1, fencingToken: String(number), state: { kind: 'overdue' } } as HeldAttempt;
}

it('a full list of stopped handlers warns only when it drops one that other jobs may still wait for', () => {
  const emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const handlers = new StoppedHandlers();
  for (let number = 0; number <= STOPPED_HANDLERS_MAX; number += 1) handlers.add(overdueAttempt(number), 0);
  handlers.add(overdueAttempt(STOPPED_HANDLERS_MAX + 1), 6 * 60_000);
  expect(handlers.current()[0]?.jobId).toBe('j2');
  expect(emitWarning.mock.calls.map(([message]) => message)).toEqual([expect.stringContaining('follow job j0 ')]);
  emitWarning.mockRestore();
});
