import { STEPPED_TIME } from '@synod/testkit';
import type { Job } from './generated/api-types.js';
import { defineHandler } from './worker/handlers/define-handler.js';
import { TestClient } from './testing.js';

jest.useFakeTimers(STEPPED_TIME);

class AddressRefused extends Error {
  override name = 'AddressRefused';
}

const retry = { maxAttempts: 5, initialMs: 3_600_000, notRetriedErrors: ['AddressRefused'] };
const welcome = defineHandler<{ to: string }, { sentTo: string; attempt: number }>('welcome', { queue: 'mail', retry });

const send = welcome.handler(async ({ payload: { to }, attempt, log, progress }) => {
  if (!to.includes('@')) throw new AddressRefused(to);
  if (attempt < 3) throw new Error('busy');
  log('sending');
  progress(0.5, 'half');
  return { sentTo: to, attempt };
});

describe('a client for tests', () => {
  const client = new TestClient({ handlers: [send] });

  it('an empty list of jobs is submitted as nothing', async () => {
    await expect(client.submitMany([])).resolves.toEqual([]);
    await expect(client.submitBatch([])).resolves.toEqual([]);
  });

  it('runs jobs here, and tries again without waiting', async () => {
    const job = welcome.job({ to: 'ada@example.org' }, { delayMs: 3_600_000 });
    await expect(client.run(job)).resolves.toEqual({ sentTo: 'ada@example.org', attempt: 3 });
  });

  it('an error that is not retried fails the job, with its stack, and is followed by another job', async () => {
    const failing = client.run(welcome.job({ to: 'nobody' }, { onFailure: welcome.job({ to: 'ops@example.org' }) }));
    const error = await failing.catch((caught: unknown) => caught);
    expect(error).toMatchObject({ code: 'jobFailed', job: { state: 'failed' }, cause: { name: 'AddressRefused' } });
    expect((error as { cause: Error }).cause.stack).toContain('testing.spec');
    const newest = await client.list({ queue: 'mail' }).next();
    expect((newest.value as Job).spec.labels).toHaveProperty(['synod.failed-job']);
  });

  it('an on-failure job gets the parameters of the job that failed', async () => {
    const options = { params: [{ name: 'region' }], paramValues: { region: 'us' } };
    const onFailure = welcome.job({ to: 'ops@example.org' });
    await expect(client.run(welcome.job({ to: 'nobody' }, { ...options, onFailure }))).rejects.toThrow();
    const newest = await client.list({ queue: 'mail' }).next();
    expect((newest.value as Job).spec).toMatchObject({
      ...options,
      labels: { 'synod.failed-job': expect.any(String) as string },
    });
  });

  it('gives logs and progress of all attempts', async () => {
    const { jobId } = await client.submit(welcome.job({ to: 'ada@example.org' }));
    const progress = [];
    for await (const { attempt, fraction, text } of client.progress(jobId)) progress.push([attempt, fraction, text]);
    expect(progress).toEqual([[3, 0.5, 'half']]);
    let output = '';
    for await (const { stream, data } of client.logs(jobId, { attempt: 1 }))
      output += `${stream} ${Buffer.from(data).toString()}`;
    expect(output).toMatch(/^stderr Error: busy\n/);
  });

  it('an idempotency key makes one job, a cancelled one ends', async () => {
    const endless = new TestClient({
      handlers: {
        wait: ({ signal }) => new Promise((resolve) => signal.addEventListener('abort', () => resolve(undefined))),
      },
    });
    const spec = { handler: { handler: 'wait' } };
    const { jobId } = await endless.submit(spec, { idempotencyKey: 'k' });
    await expect(endless.submit(spec, { idempotencyKey: 'k' })).resolves.toEqual({ jobId, replayed: true });
    await expect(endless.wait(jobId, { timeoutMs: 1 })).rejects.toMatchObject({ code: 'waitTimedOut' });
    await endless.cancel(jobId);
    await expect(endless.wait(jobId)).resolves.toMatchObject({ cancelRequested: true });
  });

  it('deletes only finished jobs, keeps their idempotency keys, and never reuses their ids', async () => {
    const own = new TestClient({ handlers: { noop: async () => undefined } });
    const spec = { handler: { handler: 'noop' }, queue: 'mail' };
    const { jobId } = await own.submit(spec, { idempotencyKey: 'k' });
    const pending = await own.submit({ exec: { command: 'true' }, queue: 'mail' });
    await own.wait(jobId);
    await own.delete(jobId);
    await expect(own.get(jobId)).rejects.toMatchObject({ code: 'notFound' });
    await expect(own.delete(pending.jobId)).rejects.toMatchObject({ code: 'failedPrecondition' });
    await expect(own.submit(spec, { idempotencyKey: 'k' })).resolves.toEqual({ jobId, replayed: true });
    const later = await own.wait((await own.submit(spec)).jobId);
    await expect(own.bulk.delete({ filter: { queue: 'mail' } })).resolves.toMatchObject({ jobIds: [later.jobId] });
    await expect(own.get(pending.jobId)).resolves.toMatchObject({ state: 'ready' });
  });

  it('ignores a job setting among the options of a submission if it is undefined', async () => {
    const submitted = client.submit({ exec: { command: 'true' } }, { priority: undefined } as never);
    await expect(submitted).resolves.toHaveProperty('jobId');
  });

  it('rejects calls that need a cluster', async () => {
    const { jobId } = await client.submit({ exec: { command: 'true' } });
    await expect(client.get(jobId)).resolves.toMatchObject({ state: 'ready', spec: { exec: { command: 'true' } } });
    await expect(client.wait(jobId)).rejects.toMatchObject({ code: 'unimplemented' });
    await expect(client.queues.pause('mail')).rejects.toMatchObject({ code: 'unimplemented' });
    await expect(client.get('j99')).rejects.toMatchObject({ code: 'notFound' });
  });
});

describe('a test client with unique jobs', () => {
  const echo = defineHandler<number, number>('echo', { uniqueKey: 'k' });

  it.each([
    [{}, [1, 2]],
    [{ onDuplicate: 'replace' }, [1, 3]],
    [{ onDuplicate: 'replace', delayMs: 60_000 }, [3]],
  ] as const)('merges the submissions that have not started: %j', async (options, expected) => {
    const runs: number[] = [];
    const client = new TestClient({ handlers: [echo.handler(async ({ payload }) => runs.push(payload))] });
    const results = await Promise.all([1, 2, 3].map((payload) => client.submit(echo.job(payload, options))));
    for (const { jobId } of results) await client.wait(jobId);
    expect(runs).toEqual(expected);
    expect(results.filter(({ duplicate }) => !duplicate)).toHaveLength(expected.length);
  });
});

describe('a test client, like a cluster,', () => {
  it.each([
    [{ retry: { maxAttempts: 2 } }, ['0 false', '0 false', '1 true']],
    [{}, ['0 true', '0 true']],
  ])(
    'tells a handler with %j its failures and its last try, which a snooze leaves alone',
    async (options, expected) => {
      const seen: string[] = [];
      const flaky = defineHandler('flaky', options);
      const handler = flaky.handler(({ attempt, failures, isLastTry, snooze }) => {
        seen.push(`${failures} ${isLastTry}`);
        if (attempt === 1) snooze(0);
        throw new Error('out of paper');
      });
      await expect(new TestClient({ handlers: [handler] }).run(flaky.job())).rejects.toThrow('out of paper');
      expect(seen).toEqual(expected);
    },
  );

  it('masks a secret payload in the log and in the error', async () => {
    const login = defineHandler<{ password: string }>('login', { secretPayload: true });
    const handler = login.handler(({ payload, log }) => {
      log(`trying ${payload.password}`);
      throw new Error(`${payload.password} is wrong`);
    });
    const client = new TestClient({ handlers: [handler] });
    const { attempts } = await client.wait((await client.submit(login.job({ password: 'hunter2' }))).jobId);
    expect(attempts).toMatchObject([{ message: '[synod:secret] is wrong' }]);
    expect(Buffer.from(attempts[0]?.stdoutTail ?? []).toString()).toBe('trying [synod:secret]\n');
  });

  it('refuses a whole submission in which a unique key would merge the jobs of two handlers', async () => {
    const client = new TestClient();
    const key = { uniqueKey: 'user-7', delayMs: 60_000 };
    const mail = defineHandler('mail');
    const bill = defineHandler('bill');
    const conflict = { code: 'failedPrecondition', facts: { reason: 'HANDLER_CONFLICT' } };
    await expect(client.submitMany([mail.job(1, key), bill.job(1, key)])).rejects.toMatchObject(conflict);
    const { jobId } = await client.submit(bill.job(1, key));
    await expect(client.submit(mail.job(1, key))).rejects.toMatchObject(conflict);
    const replacing = mail.job(1, { ...key, onDuplicate: 'replace', uniqueForMs: 60_000 });
    expect(await client.submit(replacing)).toMatchObject({ jobId, duplicate: true });
    await expect(client.submit(bill.job(1, { ...key, onDuplicate: 'replace' }))).rejects.toMatchObject(conflict);
  });
});
