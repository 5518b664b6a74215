import { encodeStatus, rpcError } from '@synod/rpc';
import { HANG_LIMIT_MS, STEPPED_TIME } from '@synod/testkit';
import { SynodClient, type SynodClientOptions } from '../client.js';
import type { SynodClientError } from '../errors.js';
import { FakeCoordinator, Signal, type FakeBehaviour } from '../fake-coordinator.spec-support.js';
import type { SubmitMiddleware } from '../middleware/submissions.js';
import type { JobSpec } from '../types.js';

jest.useFakeTimers(STEPPED_TIME);

const fakes: FakeCoordinator[] = [];
const clients: SynodClient[] = [];
const job = (command: string): JobSpec => ({ exec: { command } });

async function clientWith(
  count: number,
  behaviour: FakeBehaviour,
  options: SynodClientOptions = {},
): Promise<SynodClient> {
  const started = await Promise.all(
    Array.from({ length: count }, (_, i) => new FakeCoordinator(`c${i + 1}`, behaviour).start()),
  );
  fakes.push(...started);
  const client = new SynodClient({
    addresses: started.map((fake) => fake.address),
    deadlineMs: HANG_LIMIT_MS,
    ...options,
  });
  clients.push(client);
  return client;
}

afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  await Promise.all(fakes.splice(0).map((fake) => fake.kill()));
});

function statusOf(error: Parameters<typeof encodeStatus>[0]) {
  const { code, message, details } = encodeStatus(error);
  return { code, message, details };
}

describe('submitter', () => {
  it('jobs submitted in one turn go in one message, and each caller gets its own ids', async () => {
    const sizes: number[] = [];
    const client = await clientWith(1, {
      submitStream({ requestId, specs }) {
        sizes.push(specs.length);
        return { requestId, jobIds: specs.map((spec) => `job-${spec.exec?.command}`) };
      },
    });
    const submitter = client.submitter();
    const answers = await Promise.all([
      submitter.submit(job('a')),
      submitter.submitMany([job('b'), job('c')]),
      submitter.submit(job('d')),
    ]);
    expect(answers).toEqual(['job-a', ['job-b', 'job-c'], 'job-d']);
    expect(sizes).toEqual([4]);
    await submitter.close();
  });

  it('close waits for a job that a middleware still holds, and that job is sent with its changes', async () => {
    const released = new Signal();
    const labelLater: SubmitMiddleware = async (submission, next) => {
      await released.happened;
      submission.addOptionalLabels({ tenant: 'acme' });
      return next();
    };
    const client = await clientWith(
      1,
      {
        submitStream: ({ requestId, specs }) => ({
          requestId,
          jobIds: specs.map(({ labels }) => `job-${labels['tenant']}`),
        }),
      },
      { submitMiddleware: [labelLater] },
    );
    const submitter = client.submitter();
    const submitted = submitter.submitMany([job('a'), job('b')]);
    const closed = submitter.close();
    released.resolve();
    await closed;
    await expect(submitted).resolves.toEqual(['job-acme', 'job-acme']);
  });

  it('large jobs get batches of their own, and later jobs wait while megabytes are unanswered', async () => {
    const LARGE_JOBS = 7;
    const sizes: number[] = [];
    const isFull = new Signal();
    const mayAnswer = new Signal();
    const client = await clientWith(1, {
      submitStream({ requestId, specs }, _from, stream) {
        if (sizes.push(specs.length) === LARGE_JOBS) isFull.resolve();
        const answers = [{ requestId, jobIds: specs.map(() => 'job') }];
        void mayAnswer.happened.then(() => stream.write({ answers }));
        return undefined;
      },
    });
    const submitter = client.submitter();
    const large = { exec: { command: 'x', stdin: Buffer.alloc(600_000) } };
    const early = [...Array<JobSpec>(LARGE_JOBS).fill(large), job('a')].map((spec) => submitter.submit(spec));
    await isFull.happened;
    const late = submitter.submit(job('b'));
    mayAnswer.resolve();
    await Promise.all([...early, late]);
    // The two small jobs share a batch only if the first was held back.
    expect(sizes).toEqual([...Array<number>(LARGE_JOBS).fill(1), 2]);
    await submitter.close();
  });

  it('batches that are ready together travel in one message, as far as it may hold them', async () => {
    const messages: number[] = [];
    const client = await clientWith(1, {
      submitMessage: (submissions) => messages.push(submissions),
      submitStream: ({ requestId, specs }) => ({ requestId, jobIds: specs.map((spec) => `job-${spec.exec?.command}`) }),
    });
    const submitter = client.submitter({ maxBatchJobs: 1 });
    const large = { exec: { command: 'x', stdin: Buffer.alloc(700_000) } };
    const answers = await Promise.all([job('a'), job('b'), large, large].map((spec) => submitter.submit(spec)));
    expect(answers).toEqual(['job-a', 'job-b', 'job-x', 'job-x']);
    expect(messages).toEqual([3, 1]);
    await submitter.close();
  });

  it('unanswered batches go to another coordinator under the same keys', async () => {
    const keys: string[] = [];
    const first = new Signal<FakeCoordinator>();
    const client = await clientWith(2, {
      submitStream({ requestId, idempotencyKey, specs }, from) {
        keys.push(idempotencyKey);
        if (keys.length === 1) {
          first.resolve(from);
          return undefined;
        }
        return { requestId, jobIds: specs.map(() => 'j1') };
      },
    });
    const answer = client.submitter().submit(job('a'));
    await (await first.happened).kill();
    await expect(answer).resolves.toBe('j1');
    expect(keys).toHaveLength(2);
    expect(keys[0]).toBe(keys[1]);
  });

  it.each([
    ['INVALID_ARGUMENT', 'INVALID_REQUEST'],
    ['RESOURCE_EXHAUSTED', 'UNIQUE_KEYS_FULL'],
    ['FAILED_PRECONDITION', 'UNIQUE_KEY_TAKEN'],
    ['PERMISSION_DENIED', 'WRONG_QUEUE'],
  ] as const)('a job that is refused with %s and %s fails alone', async (status, reason) => {
    const client = await clientWith(1, {
      submitStream({ requestId, specs }) {
        if (specs.some((spec) => spec.exec?.command === ''))
          return { requestId, error: statusOf(rpcError(status, reason, 'refused').facts) };
        return { requestId, jobIds: specs.map((spec) => `job-${spec.exec?.command}`) };
      },
    });
    const submitter = client.submitter();
    const answers = await Promise.allSettled([
      submitter.submit(job('a')),
      submitter.submit(job('')),
      submitter.submit(job('c')),
    ]);
    expect(answers).toMatchObject([{ value: 'job-a' }, { reason: { facts: { reason } } }, { value: 'job-c' }]);
  });

  it('jobs with fields that the first 0.2 release lacks stay out of the stream, which would drop them', async () => {
    const submitStream = jest.fn();
    const client = await clientWith(1, {
      submitStream,
      submitJobs: ({ specs }) => ({ jobIds: specs.map(({ exec }) => `job-${exec?.command}${exec?.script}`) }),
    });
    const submitter = client.submitter();
    const answers = await Promise.all([
      submitter.submit(job('a')),
      submitter.submit({ exec: { command: '', script: 'b' } }),
    ]);
    expect(answers).toEqual(['job-a', 'job-b']);
    expect(submitStream).not.toHaveBeenCalled();
  });

  it('a job that the cluster is too old for fails alone', async () => {
    const client = await clientWith(1, {
      submitStream: ({ requestId, specs }) => ({ requestId, jobIds: specs.map(({ exec }) => `job-${exec?.command}`) }),
      submitJobs() {
        throw rpcError('FAILED_PRECONDITION', 'FEATURE_LEVEL_TOO_LOW', 'This coordinator is too old.');
      },
    });
    const submitter = client.submitter();
    const specs = [job('a'), { exec: { command: '', script: 'b' } }, job('c')];
    expect(await Promise.allSettled(specs.map((spec) => submitter.submit(spec)))).toMatchObject([
      { value: 'job-a' },
      { reason: { facts: { code: 'failedPrecondition', reason: 'FEATURE_LEVEL_TOO_LOW' } } },
      { value: 'job-c' },
    ]);
  });

  it('above maxPendingJobs it refuses until there is room', async () => {
    const held = new Signal();
    const client = await clientWith(1, {
      submitStream({ requestId }) {
        held.resolve();
        return { requestId, jobIds: ['j1'] };
      },
    });
    const submitter = client.submitter({ maxPendingJobs: 1 });
    const first = submitter.submit(job('a'));
    const refusal: unknown = await submitter.submit(job('b')).catch((caught: unknown) => caught);
    expect((refusal as SynodClientError).code).toBe('submitterFull');
    await submitter.room();
    await expect(first).resolves.toBe('j1');
    await expect(submitter.submit(job('b'))).resolves.toBe('j1');
  });

  it('close resolves when everything is answered and refuses what comes after', async () => {
    const client = await clientWith(1, {
      submitStream: ({ requestId, specs }) => ({ requestId, jobIds: specs.map(() => 'j') }),
    });
    const submitter = client.submitter({ maxBatchJobs: 2, maxInFlightBatches: 1 });
    const answers = Promise.all(Array.from({ length: 7 }, () => submitter.submit(job('a'))));
    await submitter.close();
    await expect(answers).resolves.toHaveLength(7);
    await expect(submitter.submit(job('a'))).rejects.toMatchObject({ code: 'closed' });
  });
});
