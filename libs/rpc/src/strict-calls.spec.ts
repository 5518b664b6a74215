import { Metadata, Server, ServerCredentials } from '@grpc/grpc-js';
import type { sendUnaryData, ServerUnaryCall, ServerWritableStream } from '@grpc/grpc-js';
import { STEPPED_TIME } from '@synod/testkit';
import { services } from '@synod/wire';
import {
  callUnary,
  connect,
  encodedUnary,
  messagesOf,
  rpcError,
  serverStream,
  tokenIn,
  toRpcError,
  unary,
} from './index.js';
import { Bench, failure, PLAIN } from './rpc.spec-support.js';

jest.useFakeTimers(STEPPED_TIME);
// Add two pretended fields to real ones, so that a streaming call and a worker's call have new fields too.
jest.mock('../../wire/src/generated/added_fields.js', () => ({
  ADDED_FIELDS: new Set(['ExecTask.script', 'GetJobLogsRequest.follow', 'ReportGuardEndedRequest.workerId']),
}));

const SCRIPT = { exec: { script: 'true' } };
const TOO_OLD = { status: 'FAILED_PRECONDITION', reason: 'FEATURE_LEVEL_TOO_LOW' };

const bench = new Bench();
afterEach(() => bench.close());

describe('a server without strict paths', () => {
  let server: Server;
  let address: string;
  let received: unknown[];

  beforeEach(async () => {
    received = [];
    const accept = (call: ServerUnaryCall<unknown, object>, respond: sendUnaryData<object>) => {
      received.push(call.request);
      respond(null, {});
    };
    const getJobLogs = (call: ServerWritableStream<unknown, object>) => {
      received.push(call.request);
      call.end();
    };
    server = new Server();
    server.addService(services.JobService.service, { submitJob: accept, getJobLogs });
    server.addService(services.AgentService.service, { reportGuardEnded: accept });
    const port = await new Promise<number>((resolve) => {
      server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_error, bound) => resolve(bound));
    });
    address = `127.0.0.1:${port}`;
  });

  afterEach(() => server.forceShutdown());

  it.each([
    ['the job', SCRIPT],
    ['a step', { workflow: { steps: [{ name: 'a', job: SCRIPT }] } }],
    ['the job that follows a failure', { exec: { command: 'false' }, onFailure: SCRIPT }],
  ])('never receives a request with a new field in %s', async (_where, spec) => {
    const error = await failure(callUnary(bench.client(address), 'submitJob', { spec }));
    expect(error.status).toBe('UNIMPLEMENTED');
    expect(received).toEqual([]);
  });

  it('never receives a new field in the request for a stream', async () => {
    const stream = bench.client(address).getJobLogs({ jobId: 'j1', follow: true });
    expect((await failure(messagesOf(stream).next())).status).toBe('UNIMPLEMENTED');
    expect(received).toEqual([]);
  });

  it('serves a request that leaves new fields at their defaults', async () => {
    await callUnary(bench.client(address), 'submitJob', { spec: { exec: { command: 'true', script: '' } } });
    expect(received).toHaveLength(1);
  });

  it('still gets the reports of a newer worker', async () => {
    const client = bench.keep(connect(services.AgentService, address, PLAIN));
    await callUnary(client, 'reportGuardEnded', { workerId: 'w1' });
    expect(received).toHaveLength(1);
  });
});

describe('a strict call to a server of this version', () => {
  it('reaches the handlers of all kinds', async () => {
    const address = await bench.serve({
      submitJob: unary(({ spec }) => ({ jobId: spec?.exec?.script })),
      submitJobs: encodedUnary((bytes) => ({ replayed: bytes instanceof Uint8Array })),
      getJobLogs: serverStream(async (_request, stream) => void stream.write({ data: Buffer.from('line') })),
    });
    const client = bench.client(address);
    expect(await callUnary(client, 'submitJob', { spec: SCRIPT })).toMatchObject({ jobId: 'true' });
    expect(await callUnary(client, 'submitJobs', { specs: [SCRIPT] })).toMatchObject({ replayed: true });
    const { value } = await messagesOf(client.getJobLogs({ follow: true })).next();
    expect(value).toMatchObject({ data: Buffer.from('line') });
  });

  it('passes the access check of its method, with the caller’s token', async () => {
    const address = await bench.serve(
      { submitJob: unary(() => ({ jobId: 'j1' })) },
      {
        guard: (path) => (call) => {
          if (tokenIn(call.metadata) !== 'synod_good') throw rpcError('UNAUTHENTICATED', 'TOKEN_MISSING', path);
        },
      },
    );
    const refused = await failure(callUnary(bench.client(address), 'submitJob', { spec: SCRIPT }));
    expect(refused).toMatchObject({ status: 'UNAUTHENTICATED', message: '/synod.v1.JobService/SubmitJob' });
    const withToken = bench.client(address, { ...PLAIN, token: 'synod_good' });
    expect(await callUnary(withToken, 'submitJob', { spec: SCRIPT })).toMatchObject({ jobId: 'j1' });
  });

  it('is refused if it uses a field of a later version', async () => {
    const submitJob = jest.fn(() => ({}));
    const client = bench.client(await bench.serve({ submitJob: unary(submitJob) }));
    const { SubmitJob: method } = services.JobService.service;
    const metadata = new Metadata();
    metadata.set('synod-used-fields', 'ExecTask.script, ReportGuardEndedRequest.worker_id, JobSpec.moonPhase');
    const error = await new Promise((resolve) => {
      const { path, requestSerialize, responseDeserialize } = method;
      client.makeUnaryRequest(`${path}Strict`, requestSerialize, responseDeserialize, {}, metadata, resolve);
    });
    expect(toRpcError(error).facts).toMatchObject(TOO_OLD);
    expect(toRpcError(error).message).toContain('support JobSpec.moonPhase,');
    expect(submitJob).not.toHaveBeenCalled();
  });
});
