import { resultOf } from '../../jobs/job-result.js';
import { collectWarnings } from '../../values/warnings.spec-support.js';
import { clientOf, finish, program, suspended, unavailable } from './programs.spec-support.js';

const warnings = collectWarnings();
const keyed = program.job(null, { uniqueKey: 'account' });

it('receive takes the oldest messages of its topics, and nothing at its timeout', async () => {
  const client = clientOf(async ({ receive }) => [
    await receive('start', { topics: ['go'] }),
    await receive('items', { topics: ['add'], max: 2 }),
    await receive('more', { topics: ['go'], timeoutMs: 60_000 }),
  ]);
  const { jobId } = await client.submit(program.job());
  await suspended(client, jobId);
  for (const item of [1, 1, 3]) await client.send(jobId, 'add', item);
  expect(await client.get(jobId)).toMatchObject({ waitReason: 'message' });
  await client.send(jobId, 'go');
  const job = await client.wait(jobId);
  const added = { topic: 'add', data: 1 };
  expect(resultOf(job)).toEqual([[{ topic: 'go' }], [added, added], []]);
  expect(job.journal?.unreadMessages).toMatchObject([{ data: '3' }]);
  await expect(client.send(jobId, 'go')).rejects.toMatchObject({ facts: { reason: 'MESSAGE_UNDELIVERABLE' } });
});

it('a message with an idempotency key is sent once, even after its job has ended', async () => {
  const client = clientOf(({ receive }) => receive('first'));
  const send = (data: number) => client.send(keyed, 'add', data, { idempotencyKey: 'k' });
  const { jobId } = await send(1);
  await client.wait(jobId);
  expect(await send(1)).toEqual({ jobId, created: true, replayed: true });
  await expect(send(2)).rejects.toMatchObject({ facts: { reason: 'IDEMPOTENCY_KEY_REUSED' } });
});

it('a batch of large messages arrives whole', async () => {
  const client = clientOf(async ({ receive }) => {
    await receive('start', { topics: ['go'] });
    return (await receive('all', { max: 10 })).map(({ data }) => String(data).length);
  });
  const sizes = [60_000, 60_000, 60_000, 300_000, 5_000_000];
  for (const size of sizes) await client.send(keyed, 'add', 'x'.repeat(size));
  const { jobId } = await client.send(keyed, 'go');
  expect(resultOf(await client.wait(jobId))).toEqual(sizes);
});

it('the full mailbox of a job with a secret payload refuses a message', async () => {
  const client = clientOf(({ waitForSignal }) => waitForSignal('never'));
  const secret = { ...keyed, handler: { ...keyed.handler, secretPayload: true } };
  const send = () => client.send(secret, 'add', 'x'.repeat(60_000));
  await Promise.all([send(), send(), send(), send()]);
  await expect(send()).rejects.toMatchObject({ facts: { reason: 'MAILBOX_FULL' } });
});

it('a job with a unique key keeps its result, and passes a late message on to a new job', async () => {
  const client = clientOf(async ({ receive, step }): Promise<unknown> => {
    const [message] = await receive('next');
    if (message?.data === 1) await step('send', () => client.send(keyed, 'add', 2));
    return message?.data;
  });
  const job = await client.wait((await client.send(keyed, 'add', 1)).jobId);
  expect(resultOf(job)).toBe(1);
  expect(resultOf(await client.wait(job.journal?.passedOnTo ?? ''))).toBe(2);
});

it('a fresh retry puts received messages back into the mailbox', async () => {
  const client = clientOf(({ receive }) => receive('next').then(unavailable));
  const { jobId } = await client.wait((await client.send(keyed, 'add', 1)).jobId);
  expect((await client.retry(jobId, { fresh: true })).journal?.returnedMessages).toBe(1);
  expect((await client.wait(jobId)).journal?.entries).toMatchObject([{ messages: [{ data: '1' }] }]);
});

it.each([true, false])('restart gives each round its payload and new keys, with await %s', async (awaits) => {
  const keys = new Set<string>();
  const client = clientOf(async ({ payload, step, restart }) => {
    keys.add(await step('bill', ({ key }) => key));
    const left = payload === 3 ? undefined : restart(Number(payload) + 1);
    if (awaits) await left;
    return payload;
  });
  expect(await client.run(program.job(1))).toBe(3);
  expect(keys.size).toBe(3);
});

it('a handler that submits only a duplicate of its own job fails, and is not retried', async () => {
  const job = { ...keyed, uniqueForMs: 60_000, retry: { maxAttempts: 3 } } as const;
  const client = clientOf((): Promise<unknown> => client.submit(job));
  const { attempts } = await client.wait((await client.submit(job)).jobId);
  expect(attempts.map(({ message }) => message)).toEqual([expect.stringContaining('no job was added')]);
});

it('a handler whose own duplicate asks to be dropped gets that answer and a warning, but no error', async () => {
  const job = { ...keyed, onDuplicate: 'drop' } as const;
  const client = clientOf(async (): Promise<unknown> => {
    const [inBatch] = await client.submitBatch([job, { exec: { command: 'true' } }]);
    return [inBatch?.duplicate, (await client.submit(job)).duplicate];
  });
  // A process gets each warning once, so this job must not have the id of the next test's job.
  await client.submit({ exec: { command: 'true' } });
  expect(await client.run(job)).toEqual([true, true]);
  expect(String(warnings)).toContain('no job was added');
});

it('a handler that submits a duplicate of its own job among other jobs is warned', async () => {
  const job = { ...keyed, uniqueForMs: 60_000 } as const;
  const other = { exec: { command: 'true' } };
  const client = clientOf(({ step }): Promise<unknown> => step('next', () => client.submitMany([job, other])));
  await finish(client, job);
  expect(warnings).toEqual([expect.stringContaining('no job was added')]);
});
