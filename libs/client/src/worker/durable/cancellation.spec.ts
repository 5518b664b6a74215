import { EventEmitter, once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { collectWarnings } from '../../values/warnings.spec-support.js';
import { turns } from './bench.spec-support.js';
import { JobCancelled } from './errors.js';
import { clientOf, program, suspended, unavailable, untilAborted, type Program } from './programs.spec-support.js';

const warnings = collectWarnings();
const booking = program.job(null, { cleanUpTimeoutMs: 3_600_000 });

/** Cancels a booking while it waits, so that `cleanUp` runs. */
async function cancelled(cleanUp: Program) {
  const client = clientOf(async (context) => {
    await context.callAll('none', []);
    await context.receive('confirm').catch(() => cleanUp(context));
  });
  const { jobId } = await client.submit(booking);
  await suspended(client, jobId);
  await client.cancel(jobId);
  return { client, jobId };
}

it.each([false, true])(
  'running steps throw JobCancelled, and are undone once, with interruptSteps %s',
  async (interruptSteps) => {
    const undo = jest.fn();
    const run: Program = async ({ step, sleep }) => {
      try {
        const bookings = [step('hotel', untilAborted), step('car', untilAborted, { retry: {} })];
        for (const booked of bookings) await booked;
      } catch (error) {
        await step('undo', ({ signal }) => void undo(error, signal.aborted));
        await sleep('settle', 1_000);
        throw error;
      }
    };
    const client = clientOf(run, { interruptSteps });
    const { jobId } = await client.submit(booking);
    await client.cancel(jobId);
    expect(await client.wait(jobId)).toMatchObject({ state: 'cancelled', cleanUp: { state: 'finished' } });
    expect(undo.mock.calls).toEqual([[expect.any(JobCancelled), false]]);
    expect(warnings).toEqual([]);
    await expect(client.retry(jobId)).rejects.toMatchObject({ code: 'failedPrecondition' });
  },
);

it.each<[string, Program]>([
  ['step', ({ step }) => step('next', unavailable)],
  ['restart', ({ restart }) => restart()],
])('a cancellation between two calls hits the next %s', async (_method, next) => {
  const client = clientOf(async (context): Promise<unknown> => {
    await context.step('first', () => 1);
    await client.cancel(context.jobId);
    return next(context);
  });
  const job = await client.wait((await client.submit(booking)).jobId);
  expect(job).toMatchObject({ state: 'cancelled', cleanUp: { state: 'finished' } });
});

it('a clean-up waits for a first step that was abandoned after a repeated name', async () => {
  const done: string[] = [];
  const hotel = new EventEmitter();
  const client = clientOf(async ({ step }) => {
    const book = () => step('book', () => once(hotel, 'booked').then(() => done.push('book')));
    await Promise.all([book(), book()]).catch(() => step('undo', () => done.push('undo')));
  });
  const { jobId } = await client.submit({ ...booking, killGraceMs: 0 });
  while ((await client.get(jobId)).state === 'running') await setImmediate();
  hotel.emit('booked');
  expect(await client.wait(jobId)).toMatchObject({ state: 'failed', cleanUp: { state: 'finished' } });
  expect(done).toEqual(['book', 'undo']);
});

it('the next job of a unique key waits for a step that was abandoned after a repeated name', async () => {
  const hotel = new EventEmitter();
  const client = clientOf(async ({ step }) => {
    const book = () => step('book', () => once(hotel, 'booked'));
    await Promise.all([book(), book()]);
  });
  const job = program.job(null, { uniqueKey: 'trip', killGraceMs: 0 });
  await client.wait((await client.submit(job)).jobId);
  const { jobId } = await client.submit(job);
  expect(await client.get(jobId)).toMatchObject({ state: 'waiting', waitReason: 'stoppedHandler' });
  await client.cancel(jobId);
  hotel.emit('booked');
});

it('a retry resumes a clean-up that has failed', async () => {
  const undo = jest.fn().mockImplementationOnce(unavailable);
  const { client, jobId } = await cancelled(({ step }) => step('undo', undo));
  expect(await client.wait(jobId)).toMatchObject({ state: 'cancelled', cleanUp: { state: 'failed' } });
  expect((await client.retry(jobId)).journal?.resumesCleanUp).toBe(true);
  expect(await client.wait(jobId)).toMatchObject({ state: 'cancelled', cleanUp: { state: 'finished' } });
});

it.each<[string, Program]>([
  ['sleep', ({ sleep }) => sleep('day', 86_400_000)],
  ['signal', ({ waitForSignal }) => waitForSignal('never')],
])('a clean-up times out while it waits too long for a %s', async (_wait, cleanUp) => {
  const { client, jobId } = await cancelled(cleanUp);
  expect(await client.wait(jobId)).toMatchObject({ state: 'cancelled', cleanUp: { state: 'timedOut' } });
});

it('only a forced cancellation ends a clean-up', async () => {
  const { client, jobId } = await cancelled(({ waitForSignal }) => waitForSignal('never'));
  await suspended(client, jobId);
  await client.cancel(jobId);
  expect((await client.get(jobId)).state).toBe('waiting');
  await client.cancel(jobId, { force: true });
  expect(await client.get(jobId)).toMatchObject({ state: 'cancelled', cleanUp: { state: 'aborted' } });
});

it('a job whose first cancellation is forced shows that it has not cleaned up', async () => {
  const client = clientOf(({ receive }) => receive('confirm'));
  const { jobId } = await client.submit(booking);
  await suspended(client, jobId);
  await client.cancel(jobId, { force: true });
  expect(await client.get(jobId)).toMatchObject({ state: 'cancelled', cleanUp: { state: 'aborted' } });
});

it('without cleanUpTimeoutMs, a step after the cancellation is refused with a warning', async () => {
  const client = clientOf(({ step }) => step('book', untilAborted).then(() => step('undo', unavailable)));
  const { jobId } = await client.submit(program.job());
  await turns();
  await client.cancel(jobId);
  expect((await client.wait(jobId)).state).toBe('cancelled');
  expect(warnings).toEqual([expect.stringContaining('"undo" was refused')]);
});

it('a last step that returns after the timeout is undone, in an attempt without that timeout', async () => {
  const undo = jest.fn();
  const client = clientOf(async ({ step, spec }) => {
    await step('hotel', untilAborted).catch(() => step('undo', () => void undo(spec.startToCloseTimeoutMs ?? 0)));
  });
  const job = program.job(null, { cleanUpTimeoutMs: 3_600_000, startToCloseTimeoutMs: 1 });
  await expect(client.run(job)).rejects.toMatchObject({
    cause: { name: 'timedOut' },
    job: { state: 'failed', cleanUp: { state: 'finished' } },
  });
  expect(undo.mock.calls).toEqual([[0]]);
});

it('a job that fills its journal has room to undo every step', async () => {
  const undo = jest.fn();
  const client = clientOf(async ({ step }) => {
    let started = 0;
    try {
      for (;;) await step(`book-${started++}`, () => undefined);
    } catch {
      while (started > 0) await step(`undo-${--started}`, undo);
    }
  });
  const job = await client.wait((await client.submit(booking)).jobId);
  expect(job).toMatchObject({ state: 'failed', cleanUp: { state: 'finished' } });
  expect(undo).toHaveBeenCalledTimes(1_001);
});
