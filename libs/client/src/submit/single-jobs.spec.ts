import { encodeStatus, invalidArgument, rpcError } from '@synod/rpc';
import { HANG_LIMIT_MS, STEPPED_TIME, VirtualClock } from '@synod/testkit';
import type { WireSubmission } from '@synod/wire';
import { SynodClient, type SynodClientModules } from '../client.js';
import type { SynodClientError } from '../errors.js';
import { FakeCoordinator, Signal, type FakeBehaviour } from '../fake-coordinator.spec-support.js';
import type { JobSpec } from '../types.js';

jest.useFakeTimers(STEPPED_TIME);

const fakes: FakeCoordinator[] = [];
const clients: SynodClient[] = [];

afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  await Promise.all(fakes.splice(0).map((fake) => fake.kill()));
});

const job = (command: string): JobSpec => ({ exec: { command } });
const commandOf = ({ specs }: WireSubmission) => specs[0]?.exec?.command;
const accept = (submission: WireSubmission) => ({
  requestId: submission.requestId,
  jobIds: [`shared-${commandOf(submission)}`],
});
const failureOf = (call: Promise<unknown>) => call.catch((error: unknown) => error) as Promise<SynodClientError>;

/** Time stands still for the client unless a test moves it, so a slow machine causes no retries and no new streams. */
function patient(): SynodClientModules {
  return { time: new VirtualClock(), minTryMs: HANG_LIMIT_MS };
}

/**
 * By default, the coordinators answer with `own-COMMAND` on a SubmitJob call, and with `shared-COMMAND` on a stream.
 */
async function clientWith(behaviour: FakeBehaviour, modules = patient()): Promise<SynodClient> {
  const whole: FakeBehaviour = {
    submitJob: ({ spec }) => ({ jobId: `own-${spec?.exec?.command}` }),
    submitStream: accept,
    ...behaviour,
  };
  const started = await Promise.all(['c1', 'c2'].map((id) => new FakeCoordinator(id, whole).start()));
  fakes.push(...started);
  const addresses = started.map((fake) => fake.address);
  const client = new SynodClient({ addresses, deadlineMs: HANG_LIMIT_MS, submitter: 'billing' }, modules);
  clients.push(client);
  return client;
}

async function idsOf(client: SynodClient, specs: readonly JobSpec[]): Promise<string[]> {
  const results = await Promise.all(specs.map((spec) => client.submit(spec)));
  return results.map(({ jobId }) => jobId);
}

describe('concurrent calls of submit', () => {
  it('share one message, while a lone call opens no stream', async () => {
    const messages: number[] = [];
    const client = await clientWith({ submitMessage: (submissions) => messages.push(submissions) });
    expect(await idsOf(client, [job('a')])).toEqual(['own-a']);
    expect(await idsOf(client, ['b', 'c', 'd', 'e'].map(job))).toEqual(['own-b', 'shared-c', 'shared-d', 'shared-e']);
    expect(messages).toEqual([3]);
  });

  it('fill several messages when they are many or large', async () => {
    const messages: number[] = [];
    const client = await clientWith({ submitMessage: (submissions) => messages.push(submissions) });
    const small = Array.from({ length: 301 }, () => job('a'));
    const large = Array.from({ length: 20 }, () => ({ exec: { command: 'b', stdin: Buffer.alloc(60_000) } }));
    await idsOf(client, [...small, ...large]);
    expect(messages).toEqual([256, 44 + 18, 2]);
  });

  it('keep their own keys, sources and answers', async () => {
    const seen: WireSubmission[] = [];
    const client = await clientWith({
      submitStream(submission) {
        seen.push(submission);
        return { ...accept(submission), replayed: submission.idempotencyKey === 'known' };
      },
    });
    const [, known, fresh] = await Promise.all([
      client.submit(job('a')),
      client.submit(job('b'), { idempotencyKey: 'known', idempotencyKeyLifetimeMs: 5_000, file: 'b.yaml' }),
      client.submit(job('c')),
    ]);
    expect(known).toEqual({ jobId: 'shared-b', replayed: true });
    expect(fresh).toEqual({ jobId: 'shared-c', replayed: false });
    expect(seen).toMatchObject([
      { idempotencyKey: 'known', idempotencyKeyLifetimeMs: '5000', submitter: 'billing', file: 'b.yaml' },
      {
        idempotencyKey: expect.stringMatching(/^synod-auto-.{36}$/) as string,
        idempotencyKeyLifetimeMs: '3600000',
        file: '',
      },
    ]);
  });

  it('send each job as it was at the call, even if the caller then reuses its buffer', async () => {
    const client = await clientWith({
      submitStream: ({ requestId, specs }) => ({ requestId, jobIds: [String(specs[0]?.exec?.stdin[0])] }),
    });
    const stdin = Buffer.alloc(1);
    const calls = [0, 1, 2].map((byte) => client.submit({ exec: { command: 'a', stdin: stdin.fill(byte) } }));
    expect(await Promise.all(calls)).toMatchObject([{}, { jobId: '1' }, { jobId: '2' }]);
  });

  it.each<[string, JobSpec]>([
    ['a large job', { exec: { command: 'b', stdin: Buffer.alloc(100_000) } }],
    ['a job with a field that the first 0.2 release lacks', { exec: { command: 'b', script: 'echo hello' } }],
  ])('leave %s to a call of its own', async (_name, spec) => {
    const client = await clientWith({});
    expect(await idsOf(client, [job('a'), spec, job('c')])).toEqual(['own-a', 'own-b', 'shared-c']);
  });

  it('end their stream after the last answer, so that the process can exit', async () => {
    const ended = new Signal();
    const client = await clientWith({ submitStreamEnded: () => ended.resolve() });
    await idsOf(client, ['a', 'b'].map(job));
    await ended.happened;
    expect(await idsOf(client, [job('c')])).toEqual(['own-c']);
  });
});

describe('calls of submit one after another', () => {
  it('move to a stream in a loop, and back after a pause', async () => {
    const client = await clientWith({});
    const ids: string[] = [];
    for (let count = 0; count < 10; count += 1) ids.push((await client.submit(job('a'))).jobId);
    expect(ids).toEqual([...Array<string>(8).fill('own-a'), 'shared-a', 'shared-a']);
    await new Promise((resolve) => setImmediate(resolve));
    expect(await idsOf(client, [job('b')])).toEqual(['own-b']);
  });
});

describe('one of several concurrent calls of submit', () => {
  it('fails alone if its job is invalid, with the error of a lone call', async () => {
    const { facts } = invalidArgument([{ field: 'specs[0].queue', description: 'is too long' }]);
    const client = await clientWith({
      submitStream: (submission) =>
        commandOf(submission) === 'bad'
          ? { requestId: submission.requestId, error: encodeStatus(facts) }
          : accept(submission),
    });
    const [, error, other] = await Promise.all([
      client.submit(job('a')),
      failureOf(client.submit(job('bad'))),
      client.submit(job('c')),
    ]);
    expect(error.message).toBe('spec.queue: is too long');
    expect(error.facts).toMatchObject({
      code: 'invalidArgument',
      violations: [{ field: 'spec.queue', description: 'is too long' }],
      idempotencyKey: undefined,
    });
    expect(other.jobId).toBe('shared-c');
  });

  it('fails alone if its job cannot be encoded', async () => {
    const client = await clientWith({});
    const broken = { exec: { command: 'b' }, labels: 'none' } as unknown as JobSpec;
    const alone = await failureOf(client.submit(broken));
    const [, error, other] = await Promise.all([
      client.submit(job('a')),
      failureOf(client.submit(broken)),
      client.submit(job('c')),
    ]);
    expect(error.code).toBe(alone.code);
    expect(other.jobId).toBe('shared-c');
  });

  it('is aborted alone', async () => {
    const client = await clientWith({});
    const abort = new AbortController();
    const calls = Promise.all([
      client.submit(job('a')),
      failureOf(client.submit(job('b'), { signal: abort.signal })),
      client.submit(job('c')),
    ]);
    abort.abort();
    expect(await calls).toMatchObject([{ jobId: 'own-a' }, { code: 'cancelled' }, { jobId: 'shared-c' }]);
  });

  it('reaches its deadline alone', async () => {
    const client = await clientWith(
      {
        submitJob({ spec }) {
          if (spec?.exec?.command === 'hasty') throw rpcError('UNAVAILABLE', 'NO_LEADER', 'no leader');
          return { jobId: 'own' };
        },
        submitStream: (submission) => (commandOf(submission) === 'hasty' ? undefined : accept(submission)),
      },
      { minTryMs: HANG_LIMIT_MS },
    );
    const calls = Promise.all([
      client.submit(job('a')),
      client.submit(job('b')),
      failureOf(client.submit(job('hasty'), { deadlineMs: 50 })),
      client.submit(job('d')),
    ]);
    expect(await calls).toMatchObject([{}, { jobId: 'shared-b' }, { code: 'unavailable' }, { jobId: 'shared-d' }]);
  });

  it('is retried alone after a temporary refusal', async () => {
    const { facts } = rpcError('UNAVAILABLE', 'OUTCOME_UNKNOWN', 'the leader changed');
    const client = await clientWith({
      submitStream: (submission) =>
        commandOf(submission) === 'b'
          ? { requestId: submission.requestId, error: encodeStatus(facts) }
          : accept(submission),
    });
    expect(await idsOf(client, ['a', 'b', 'c'].map(job))).toEqual(['own-a', 'own-b', 'shared-c']);
  });
});

describe('when the shared stream fails', () => {
  it.each<[string, (fake: FakeCoordinator) => unknown]>([
    ['dies', (fake) => fake.kill()],
    ['hangs', () => jest.advanceTimersByTime(HANG_LIMIT_MS / 4)],
  ])('because its coordinator %s, the calls go to another under the same keys', async (_name, fail) => {
    const streamed = new Signal<FakeCoordinator>();
    const keys: string[] = [];
    const client = await clientWith(
      {
        submitJob: ({ idempotencyKey }, from) => ({ jobId: `${from.id} ${idempotencyKey}` }),
        submitStream({ idempotencyKey }, from) {
          if (keys.push(idempotencyKey) === 2) streamed.resolve(from);
          return undefined;
        },
      },
      { minTryMs: HANG_LIMIT_MS / 4 },
    );
    const ids = idsOf(client, ['a', 'b', 'c'].map(job));
    const first = await streamed.happened;
    await fail(first);
    const other = first.id === 'c1' ? 'c2' : 'c1';
    expect((await ids).slice(1)).toEqual(keys.map((key) => `${other} ${key}`));
  });

  it('because the token expired meanwhile, the error has the key with which to repeat the call', async () => {
    const client = await clientWith({
      submitStream() {
        throw rpcError('UNAUTHENTICATED', 'TOKEN_EXPIRED', 'the token has expired');
      },
    });
    await client.submit(job('a'));
    const [, error] = await Promise.all([
      client.submit(job('b')),
      failureOf(client.submit(job('c'), { idempotencyKey: 'key-c' })),
    ]);
    expect(error.facts).toMatchObject({ code: 'unauthenticated', reason: 'TOKEN_EXPIRED', idempotencyKey: 'key-c' });
  });

  it('because the token was never valid, the error leaves no doubt about the outcome', async () => {
    const refuse = () => {
      throw rpcError('UNAUTHENTICATED', 'TOKEN_INVALID', 'the token is unknown');
    };
    const client = await clientWith({ submitJob: refuse, submitStream: refuse });
    const errors = await Promise.all(['a', 'b'].map((command) => failureOf(client.submit(job(command)))));
    const refused = { code: 'unauthenticated', reason: 'TOKEN_INVALID', idempotencyKey: undefined };
    expect(errors.map(({ facts }) => facts)).toMatchObject([refused, refused]);
  });
});
