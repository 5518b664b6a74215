import { acceptStream, bidi, createRpcServer, encodeStatus, rpcError, unary, unimplemented } from '@synod/rpc';
import type { CallContext, RpcError, RpcServer, ServiceConstructor } from '@synod/rpc';
import { HANG_LIMIT_MS, STEPPED_TIME, VirtualClock } from '@synod/testkit';
import { services, WRITE_HEADERS } from '@synod/wire';
import type { WireSubmitStreamRequest } from '@synod/wire';
import { SynodClient } from '../client.js';
import type { SynodClientError } from '../errors.js';
import { toClientError } from './faults.js';
import { Stamps } from './stamps.js';
import { Write } from './write.js';

jest.useFakeTimers(STEPPED_TIME);

const JOB = { exec: { command: 'true' } };
const UNKNOWN = rpcError('UNAVAILABLE', 'OUTCOME_UNKNOWN', 'no majority has confirmed it');
const NO_LEADER = rpcError('UNAVAILABLE', 'NO_LEADER', 'there is no leader');
const EXPIRED = rpcError('OUT_OF_RANGE', 'WRITE_EXPIRED', 'the stamp is too old');
const NOT_FOUND = rpcError('NOT_FOUND', 'JOB_UNKNOWN', 'there is no such job');
const REVOKED = rpcError('UNAUTHENTICATED', 'TOKEN_REVOKED', 'the token was revoked');

let server: RpcServer;
let client: SynodClient;

afterEach(async () => {
  client.close();
  await server.stop(0);
});

/** Connects `client` to a coordinator that fails the first tries with `faults`, and counts its stamps up. */
async function connect(faults: readonly RpcError[], { givesStamps = true, firstStamp = 100 } = {}) {
  /** The stamp and the number of each try. */
  const tries: string[] = [];
  const ids = new Set<unknown>();
  let stamp = firstStamp;
  const write = unary((_request: unknown, { metadata }: CallContext) => {
    const [id, ...stampAndNumber] = WRITE_HEADERS.flatMap((header) => metadata.get(header));
    ids.add(id);
    const fault = faults[tries.push(stampAndNumber.join(' ')) - 1];
    if (fault !== undefined) throw fault;
    return {};
  });
  const submitStream = bidi<WireSubmitStreamRequest, object>((stream) => {
    acceptStream(stream);
    stream.on('data', (message: WireSubmitStreamRequest) => {
      for (const { requestId } of message.submissions) {
        const fault = faults[tries.push(`${message.stamp} ${message.tryNumber}`) - 1];
        const answer = fault === undefined ? { jobIds: ['j1'] } : { error: encodeStatus(fault.facts) };
        stream.write({ answers: [{ requestId, ...answer }], stamp: String(stamp++) });
      }
    });
    stream.on('end', () => stream.end());
  });
  server = createRpcServer({ security: { insecure: false }, reflection: false });
  addService(services.JobService, { cancelJob: write, retryJob: write, submitJob: write, submitStream });
  if (givesStamps) addService(services.ClusterService, { getStamp: unary(() => ({ stamp: String(stamp++) })) });
  client = new SynodClient({ addresses: [await server.listen('127.0.0.1:0')], deadlineMs: HANG_LIMIT_MS });
  return { tries, ids };
}

function addService(service: ServiceConstructor, handlers: Record<string, unknown>): void {
  server.addService(service, new Proxy(handlers, { get: (_, rpc: string) => handlers[rpc] ?? unimplemented }));
}

function failureOf(call: Promise<unknown>) {
  return call.then(
    () => undefined,
    (error: SynodClientError) => error.facts,
  );
}

it('all tries of a write have one id and one stamp, and only a try with an unknown outcome raises the number', async () => {
  const { tries, ids } = await connect([UNKNOWN, NO_LEADER, UNKNOWN]);
  await client.cancel('j1');
  expect(tries).toEqual(['100 1', '100 2', '100 2', '100 3']);
  expect(ids.size).toBe(1);
});

it('writes share a stamp for five seconds, and each has its own id', async () => {
  const { tries, ids } = await connect([]);
  await Promise.all([client.cancel('j1'), client.cancel('j2')]);
  jest.advanceTimersByTime(5_000);
  await client.cancel('j3');
  expect(tries).toEqual(['100 1', '100 1', '101 1']);
  expect(ids.size).toBe(3);
});

it('a write with an expired stamp starts again with a new one if no try is in doubt', async () => {
  const { tries } = await connect([EXPIRED]);
  await client.cancel('j1');
  expect(tries).toEqual(['100 1', '101 1']);
});

it.each([
  ['an expired stamp', EXPIRED],
  ['an answer that is not kept', rpcError('OUT_OF_RANGE', 'WRITE_ANSWER_UNKNOWN', 'it has taken effect')],
  ['a revoked token', REVOKED],
])('%s leaves the outcome of an earlier try unknown', async (_, fault) => {
  const { tries } = await connect([UNKNOWN, fault]);
  expect(await failureOf(client.cancel('j1'))).toMatchObject({ reason: fault.reason, mayHaveTakenEffect: true });
  expect(tries).toHaveLength(2);
});

it('the refusal of a retry is definite', async () => {
  await connect([UNKNOWN, NOT_FOUND]);
  const facts = await failureOf(client.cancel('j1'));
  expect([facts?.code, facts?.mayHaveTakenEffect]).toEqual(['notFound', undefined]);
});

it('a refusal is not definite if a later try has an unknown outcome', () => {
  const refusal = toClientError(rpcError('RESOURCE_EXHAUSTED', 'TOO_MANY_JOBS', 'the backlog is full'));
  const write = new Write(new Stamps(new VirtualClock()));
  write.stamp = '100';
  write.tryFailed(refusal);
  write.tryFailed(toClientError(UNKNOWN));
  expect(write.errorOf(refusal).facts.mayHaveTakenEffect).toBe(true);
  write.tryFailed(refusal);
  expect(write.errorOf(refusal)).toBe(refusal);
});

it('a burst of writes renews its stamp long before the cluster could forget a write that has it', async () => {
  const { tries } = await connect([]);
  await Promise.all(Array.from({ length: 1_600 }, () => client.cancel('j1')));
  expect(new Set(tries)).toContain('101 1');
});

it('the retries of a burst go before its further writes', async () => {
  const { tries } = await connect(Array.from({ length: 512 }, () => UNKNOWN));
  await Promise.all(Array.from({ length: 1_000 }, () => client.cancel('j1')));
  expect(tries[512]).toBe('100 2');
});

it('the retry of a job is resent after an unknown outcome', async () => {
  const { tries } = await connect([UNKNOWN]);
  await client.retry('j1');
  expect(tries).toEqual(['100 1', '100 2']);
});

it('a cluster that lacks the call for stamps gets no write, and is asked to upgrade', async () => {
  const { tries } = await connect([], { givesStamps: false });
  const submitter = client.submitter();
  for (const write of [() => client.retry('j1'), () => client.submit(JOB), () => submitter.submit(JOB)]) {
    await expect(write()).rejects.toMatchObject({
      code: 'unimplemented',
      message: expect.stringContaining('upgrade') as string,
    });
  }
  expect(tries).toEqual([]);
});

it('a write waits while a new cluster has not raised its feature level, and still gives the stamp 0', async () => {
  const { tries } = await connect([], { firstStamp: 0 });
  await client.cancel('j1');
  expect(tries).toEqual(['1 1']);
});

it("a submission keeps its stamp when it leaves the stream, and the next one takes the stream's newest", async () => {
  const { tries } = await connect([UNKNOWN]);
  await client.submit(JOB);
  await client.submit(JOB);
  expect(tries).toEqual(['100 1', '100 2', '101 1']);
});

it("a submitter's batch takes a new stamp only while no try is in doubt", async () => {
  const { tries } = await connect([EXPIRED, UNKNOWN, EXPIRED]);
  const submitter = client.submitter();
  expect(await failureOf(submitter.submit(JOB))).toMatchObject({ mayHaveTakenEffect: true });
  expect(tries).toEqual(['100 1', '101 1', '101 2']);
  await submitter.close();
});
