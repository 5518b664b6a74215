import { setTimeout as delay } from 'node:timers/promises';
import { collectWarnings } from '../../values/warnings.spec-support.js';
import { Bench, gate, turns } from './bench.spec-support.js';
import { clientOf, finish, unavailable, type Program } from './programs.spec-support.js';

collectWarnings();

const shipEach: Program = ({ step }) => {
  ['a', 'b'].forEach((item) => void step(`pack-${item}`, () => delay(1)).then(() => step(`ship-${item}`, () => 1)));
};

it.each<[string, Program, string]>([
  ['a later step of a branch', shipEach, 'ship-'],
  ['a wait of a branch', ({ step, sleep }) => void step('pack', () => 1).then(() => sleep('nap', 1)), 'nap'],
  ['the next try of a step', ({ step }) => void step('mail', unavailable, { retry: {} }), 'mail'],
  [
    'a step that has not begun',
    async ({ step }) => {
      await step('charge', unavailable).catch(() => undefined);
      void step('mail', () => 1);
    },
    'mail',
  ],
])('a job fails if its handler returns without awaiting %s', async (_, handler, name) => {
  const job = await finish(clientOf(handler));
  expect(job.state).toBe('failed');
  expect(job.attempts.at(-1)?.message).toContain(`the handler returned before "${name}`);
});

it('a job whose handler does not await its branches fails again when it is retried', async () => {
  const client = clientOf(shipEach);
  const { jobId } = await finish(client);
  await client.retry(jobId);
  const job = await client.wait(jobId);
  expect(job.state).toBe('failed');
  expect(job.attempts.at(-1)?.message).toContain('the handler returned before "ship-');
});

it('a job whose handler does not await its branches fails inside a middleware too', async () => {
  const job = await finish(clientOf(shipEach, { middleware: [(_context, next) => next()] }));
  expect(job.state).toBe('failed');
});

it('the loser of a race starts no further step, and its job succeeds', async () => {
  const ship = jest.fn();
  const race: Program = async ({ step }) => {
    const decided = gate();
    const slow = step('pack', () => decided.opened).then(() => step('ship', ship));
    await Promise.race([step('fast', () => 1), slow]);
    decided.open();
  };
  expect((await finish(clientOf(race))).state).toBe('succeeded');
  expect(ship).not.toHaveBeenCalled();
});

it('an unhandled error of a step that outlives its handler fails the attempt', async () => {
  const slow = gate();
  // Node reports an unhandled rejection before the next turn of the event loop. Jest keeps that event to itself.
  const reportAsUnhandled = (error: Error): void =>
    process.nextTick(() => process.emit('uncaughtExceptionMonitor', error));
  const bench = new Bench(({ step }) => {
    step('mail', () => slow.opened.then(unavailable)).catch(reportAsUnhandled);
  });
  await turns();
  slow.open();
  await turns();
  expect(bench.end).toMatchObject({ outcome: 'ATTEMPT_STATE_FAILED', errorType: 'RangeError' });
});
