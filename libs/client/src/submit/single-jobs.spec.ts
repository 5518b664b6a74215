import { encodeStatus, invalidArgument, rpcError } from '@synod/rpc';
import { HANG_LIMIT_MS, STEPPED_TIME, VirtualClock } from '@synod/testkit';
import type { WireSubmission } from '@synod/wire';
import { SynodClient } from '../client.js';
import type { SynodClientError } from '../errors.js';
import { FakeCoordinator, Signal, wireJob, type FakeBehaviour } from '../fake-coordinator.spec-support.js';
import type { JobSpec } from '../types.js';

jest.useFakeTimers(STEPPED_TIME);

/** The timeout of each try. Time stands still for the client unless a test moves `time`. */
const TRY_MS = HANG_LIMIT_MS / 4;
const MAX_FIRST_TRIES = 512;

const fakes: FakeCoordinator[] = [];
const clients: SynodClient[] = [];
let time: VirtualClock;

beforeEach(() => {
  time = new VirtualClock();
});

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

/**
 * By default, the coordinators answer with `own-COMMAND` on a SubmitJob call, and with `shared-COMMAND` on a stream.
 */
async function clientWith(behaviour: FakeBehaviour): Promise<SynodClient> {
  const whole: FakeBehaviour = {
    submitJob: ({ spec }) => ({ jobId: `own-${spec?.exec?.command}` }),
    submitStream: accept,
    ...behaviour,
  };
  const started = await Promise.all(['c1', 'c2'].map((id) => new FakeCoordinator(id, whole).start()));
  fakes.push(...started);
  const addresses = started.map((fake) => fake.address);
  const options = { addresses, deadlineMs: HANG_LIMIT_MS, submitter: 'billing' };
  const client = new SynodClient(options, { time, minTryMs: TRY_MS });
  clients.push(client);
  return client;
}

async function idsOf(client: SynodClient, specs: readonly JobSpec[]): Promise<string[]> {
  const results = await Promise.all(specs.map((spec) => client.submit(spec)));
  return results.map(({ jobId }) => jobId);
}

describe.each([
  ['submit, on the stream', 60_000, (client: SynodClient, spec: JobSpec, options = {}) => client.submit(spec, options)],
  ['submit', 200_000, (client: SynodClient, spec: JobSpec, options = {}) => client.submit(spec, options)],
  ['submitMany', 200_000, (client: SynodClient, spec: JobSpec, options = {}) => client.submitMany([spec], options)],
])('a burst of large jobs through %s', (_way, sizeBytes, submit) => {
  const JOBS = 20;
  let received: (number | undefined)[];
  let client: SynodClient;

  /** Submits jobs from one buffer, which has each job's number while that job is submitted. */
  function submitBurst(): Promise<unknown> {
    const stdin = Buffer.alloc(sizeBytes);
    return Promise.all(
      Array.from({ length: JOBS }, (_, n) => submit(client, { exec: { command: 'a', stdin: stdin.fill(n) } })),
    );
  }

  beforeEach(async () => {
    received = [];
    const store = (spec: WireSubmission['specs'][number] | null | undefined) =>
      String(received.push(spec?.exec?.stdin[0]));
    client = await clientWith({
      submitJob: ({ spec }) => ({ jobId: store(spec) }),
      submitJobs: ({ specs }) => ({ jobIds: specs.map(store) }),
      submitStream: ({ requestId, specs }) => ({ requestId, jobIds: specs.map(store) }),
    });
  });

  it('each job is sent once, as it was at its call', async () => {
    await submitBurst();
    expect(received.sort((a = 0, b = 0) => a - b)).toEqual([...Array(JOBS).keys()]);
  });

  it('a job whose deadline ends before its turn is never sent', async () => {
    const burst = submitBurst();
    const late = failureOf(
      submit(client, { exec: { command: 'a', stdin: Buffer.alloc(sizeBytes) } }, { deadlineMs: 100 }),
    );
    time.advance(100);
    expect((await late).facts.reason).toBe('CLIENT_BUSY');
    await burst;
    expect(received).toHaveLength(JOBS);
  });
});

describe('calls of submit', () => {
  it('use one stream, however long the pauses between them, until the client is closed', async () => {
    let streams = 0;
    const ended = new Signal();
    const client = await clientWith({
      submitStreamOpened: () => (streams += 1),
      submitStreamEnded: () => ended.resolve(),
    });
    expect(await idsOf(client, [job('a')])).toEqual(['shared-a']);
    time.advance(HANG_LIMIT_MS);
    expect(await idsOf(client, [job('b')])).toEqual(['shared-b']);
    expect(streams).toBe(1);
    client.close();
    await ended.happened;
  });

  it('share messages, which are limited in number and size', async () => {
    const messages: number[] = [];
    const client = await clientWith({ submitMessage: (submissions) => messages.push(submissions) });
    const small = Array.from({ length: 300 }, () => job('a'));
    const large = Array.from({ length: 20 }, () => ({ exec: { command: 'b', stdin: Buffer.alloc(60_000) } }));
    await idsOf(client, [...small, ...large]);
    // The last two jobs wait for their turn, and get it together or one after the other.
    expect(messages.slice(0, 2)).toEqual([256, 44 + 18]);
  });

  it('tell the coordinator their own timeouts', async () => {
    const messages: number[][] = [];
    const client = await clientWith({ submitMessage: (...message) => messages.push(message) });
    await Promise.all([undefined, undefined, 300].map((deadlineMs) => client.submit(job('a'), { deadlineMs })));
    expect(messages).toEqual([
      [2, TRY_MS],
      [1, 300],
    ]);
  });

  it('keep their own keys, sources and answers', async () => {
    const seen: WireSubmission[] = [];
    const client = await clientWith({
      submitStream(submission) {
        seen.push(submission);
        return { ...accept(submission), replayed: submission.idempotencyKey === 'known' };
      },
    });
    const [known, fresh] = await Promise.all([
      client.submit(job('b'), { idempotencyKey: 'known', idempotencyKeyLifetimeMs: 5_000, file: 'b.yaml' }),
      client.submit(job('c')),
    ]);
    expect(known).toEqual({ jobId: 'shared-b', replayed: true });
    expect(fresh).toEqual({ jobId: 'shared-c', replayed: false });
    expect(seen).toMatchObject([
      { idempotencyKey: 'known', idempotencyKeyLifetimeMs: '5000', submitter: 'billing', file: 'b.yaml', waitMs: 0 },
      {
        idempotencyKey: expect.stringMatching(/^synod-auto-.{36}$/) as string,
        idempotencyKeyLifetimeMs: '3600000',
        file: '',
      },
    ]);
  });

  it('name the newer fields that their jobs use, and learn of duplicates', async () => {
    const client = await clientWith({
      submitStream: ({ requestId, usedFields }) => ({ requestId, jobIds: [usedFields.join()], duplicates: [0] }),
    });
    const result = await client.submit({ ...job('a'), uniqueKey: 'k' });
    expect(result).toEqual({ jobId: 'JobSpec.uniqueKey', replayed: false, duplicate: true });
  });

  it('send each job as it was at the call, even if the caller then reuses its buffer', async () => {
    const client = await clientWith({
      submitStream: ({ requestId, specs }) => ({ requestId, jobIds: [String(specs[0]?.exec?.stdin[0])] }),
    });
    const stdin = Buffer.alloc(1);
    const calls = [0, 1, 2].map((byte) => client.submit({ exec: { command: 'a', stdin: stdin.fill(byte) } }));
    expect(await Promise.all(calls)).toMatchObject([{ jobId: '0' }, { jobId: '1' }, { jobId: '2' }]);
  });

  it('leave a large job to a call of its own', async () => {
    const large = { exec: { command: 'b', stdin: Buffer.alloc(100_000) } };
    expect(await idsOf(await clientWith({}), [job('a'), large, job('c')])).toEqual(['shared-a', 'own-b', 'shared-c']);
  });

  it('move to the leader after a hint, and to another coordinator when the leader dies', async () => {
    const client = await clientWith({
      submitJob: (_request, from) => ({ jobId: from.id }),
      submitStream({ requestId }, from, stream) {
        if (fakes.some((fake) => fake.isLeader && fake !== from)) stream.write({ leaderHint: 'LEADER_HINT_FIND' });
        return { requestId, jobIds: [from.id] };
      },
    });
    const answerer = async () => (await client.submit(job('a'))).jobId;
    const first = await answerer();
    const leader = fakes.find(({ id }) => id !== first) as FakeCoordinator;
    leader.lead();
    let answered = first;
    while (answered !== leader.id) answered = await answerer();
    await leader.kill();
    expect(await answerer()).toBe(first);
  });
});

describe('a burst of submit calls', () => {
  const burst = (count: number) => Array.from({ length: count }, (_, index) => job(String(index)));

  /** Starts as many calls as may be in progress, and resolves when the coordinator has got them. It answers none. */
  async function clientWithFullWindow(): Promise<SynodClient> {
    const full = new Signal();
    let received = 0;
    const client = await clientWith({
      submitStream() {
        received += 1;
        if (received === MAX_FIRST_TRIES) full.resolve();
        return undefined;
      },
    });
    for (const spec of burst(MAX_FIRST_TRIES)) void failureOf(client.submit(spec));
    await full.happened;
    return client;
  }

  it('goes through on the stream, though it is larger than the number of calls in progress', async () => {
    const specs = burst(MAX_FIRST_TRIES + 10);
    expect(await idsOf(await clientWith({}), specs)).toEqual(specs.map(({ exec }) => `shared-${exec?.command}`));
  });

  it('lets a call that waits for its turn reach its deadline, with no doubt about its outcome', async () => {
    const client = await clientWithFullWindow();
    const failure = failureOf(client.submit(job('late'), { deadlineMs: 100 }));
    time.advance(100);
    expect((await failure).facts).toMatchObject({
      code: 'unavailable',
      reason: 'CLIENT_BUSY',
      idempotencyKey: undefined,
    });
  });

  it('lets a call that waits for its turn be aborted', async () => {
    const client = await clientWithFullWindow();
    const abort = new AbortController();
    const early = failureOf(client.submit(job('early'), { signal: abort.signal }));
    abort.abort();
    const late = failureOf(client.submit(job('late'), { signal: abort.signal }));
    expect(await Promise.all([early, late])).toMatchObject([{ code: 'cancelled' }, { code: 'cancelled' }]);
  });
});

describe('one of several concurrent calls of submit', () => {
  it('fails alone if its job is invalid, with the error of a SubmitJob call', async () => {
    const { facts } = invalidArgument([{ field: 'specs[0].queue', description: 'is too long' }]);
    const client = await clientWith({
      submitStream: (submission) =>
        commandOf(submission) === 'bad'
          ? { requestId: submission.requestId, error: encodeStatus(facts) }
          : accept(submission),
    });
    const [error, other] = await Promise.all([failureOf(client.submit(job('bad'))), client.submit(job('c'))]);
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
    const outcomes = await Promise.allSettled([client.submit(broken), client.submit(job('c'))]);
    expect(outcomes).toMatchObject([{ status: 'rejected' }, { value: { jobId: 'shared-c' } }]);
  });

  it('is aborted alone', async () => {
    const abort = new AbortController();
    const client = await clientWith({ submitMessage: () => abort.abort() });
    const calls = [failureOf(client.submit(job('b'), { signal: abort.signal })), client.submit(job('c'))];
    expect(await Promise.all(calls)).toMatchObject([{ code: 'cancelled' }, { jobId: 'shared-c' }]);
  });

  it('reaches its deadline alone, with the key under which to repeat it', async () => {
    const client = await clientWith({
      submitStream(submission) {
        if (commandOf(submission) !== 'hasty') return accept(submission);
        time.advance(50);
        return undefined;
      },
    });
    const hasty = failureOf(client.submit(job('hasty'), { deadlineMs: 50, idempotencyKey: 'key' }));
    expect(await idsOf(client, [job('d')])).toEqual(['shared-d']);
    expect((await hasty).facts).toMatchObject({ code: 'unavailable', idempotencyKey: 'key' });
  });

  it('is retried alone after a temporary refusal', async () => {
    const { facts } = rpcError('UNAVAILABLE', 'OUTCOME_UNKNOWN', 'the leader changed');
    const client = await clientWith({
      submitStream: (submission) =>
        commandOf(submission) === 'b'
          ? { requestId: submission.requestId, error: encodeStatus(facts) }
          : accept(submission),
    });
    expect(await idsOf(client, ['a', 'b', 'c'].map(job))).toEqual(['shared-a', 'own-b', 'shared-c']);
  });
});

const FAULTS: [string, (fake: FakeCoordinator) => unknown][] = [
  ['dies', (fake) => fake.kill()],
  ['hangs', () => time.advance(TRY_MS)],
];

describe('when the stream fails', () => {
  it.each(FAULTS)('because its coordinator %s, the calls go to another under the same keys', async (_name, fail) => {
    const streamed = new Signal<FakeCoordinator>();
    const keys: string[] = [];
    const client = await clientWith({
      submitJob: ({ idempotencyKey }, from) => ({ jobId: `${from.id} ${idempotencyKey}` }),
      submitStream({ idempotencyKey }, from) {
        if (keys.push(idempotencyKey) === 2) streamed.resolve(from);
        return undefined;
      },
    });
    const ids = idsOf(client, ['a', 'b'].map(job));
    const first = await streamed.happened;
    await fail(first);
    const other = first.id === 'c1' ? 'c2' : 'c1';
    expect(await ids).toEqual(keys.map((key) => `${other} ${key}`));
  });

  it('because the token expired meanwhile, the error has the key with which to repeat the call', async () => {
    const client = await clientWith({
      submitStream() {
        throw rpcError('UNAUTHENTICATED', 'TOKEN_EXPIRED', 'the token has expired');
      },
    });
    const error = await failureOf(client.submit(job('c'), { idempotencyKey: 'key-c' }));
    expect(error.facts).toMatchObject({ code: 'unauthenticated', reason: 'TOKEN_EXPIRED', idempotencyKey: 'key-c' });
  });

  it('because the token was never valid, the error leaves no doubt about the outcome', async () => {
    const client = await clientWith({
      submitStreamOpened() {
        throw rpcError('UNAUTHENTICATED', 'TOKEN_INVALID', 'the token is unknown');
      },
    });
    const errors = await Promise.all(['a', 'b'].map((command) => failureOf(client.submit(job(command)))));
    const refused = { code: 'unauthenticated', reason: 'TOKEN_INVALID', idempotencyKey: undefined };
    expect(errors.map(({ facts }) => facts)).toMatchObject([refused, refused]);
  });
});

describe('a call of run', () => {
  const SPEC = { handler: { handler: 'echo' } };
  const jobWithResult = (result: string) =>
    wireJob('j1', 'JOB_STATE_SUCCEEDED', { attempts: [{ attempt: 1, result: Buffer.from(result) }] });
  const getJob = (_jobId: string, from: FakeCoordinator) => jobWithResult(`fetched from ${from.id}`);

  it.each([
    ['gets its result on the stream', jobWithResult('streamed'), /^streamed$/],
    ['fetches a job that the stream does not deliver', null, /^fetched/],
  ])('%s', async (_claim, ended, result) => {
    const client = await clientWith({
      getJob,
      submitStream({ requestId, waitMs }, _from, stream) {
        stream.write({ answers: [{ requestId, jobIds: ['j1'] }] });
        if (waitMs > 0) stream.write({ ends: [{ requestId, job: ended }] });
        return undefined;
      },
    });
    expect(await client.run(SPEC)).toMatch(result);
  });

  /** Starts a call whose job is accepted, and whose end never comes. Resolves once the client has the answer. */
  async function waitingRun(timeoutMs = Infinity) {
    const client = await clientWith({
      getJob,
      submitStream: ({ requestId }, from) => ({ requestId, jobIds: [from.id] }),
    });
    const result = client.run(SPEC, { timeoutMs });
    const { jobId } = await client.submit(SPEC);
    await new Promise((resolve) => setImmediate(resolve));
    return { result, coordinator: fakes.find(({ id }) => id === jobId) as FakeCoordinator };
  }

  it.each(FAULTS)('gets its result from another coordinator if its own %s', async (_name, fail) => {
    const { result, coordinator } = await waitingRun();
    await fail(coordinator);
    expect(await result).toBe(`fetched from ${coordinator.id === 'c1' ? 'c2' : 'c1'}`);
  });

  it('stops waiting on the stream at its own timeout', async () => {
    const { result } = await waitingRun(100);
    time.advance(100);
    await expect(result).rejects.toMatchObject({ code: 'waitTimedOut' });
  });
});
