import {
  acceptStream,
  bidi,
  clientStream,
  createRpcServer,
  encodeStatus,
  messagesOf,
  rpcError,
  serverStream,
  toRpcError,
  unary,
  unimplemented,
} from '@synod/rpc';
import type { RpcError, RpcServer } from '@synod/rpc';
import { methodShape, services } from '@synod/wire';
import type {
  WireSubmission,
  WireSubmissionAnswerInput,
  WireSubmitStreamRequest,
  WireUploadValueRequest,
} from '@synod/wire';
import { SynodClient } from '../client.js';
import { serveStamps } from '../fake-coordinator.spec-support.js';
import { refOf } from './large-payloads.js';

const CHUNK_BYTES = 100_000;

/** A fake coordinator with a value store. It records the requests of jobs, schedules and definitions. */
export class FakeStore {
  readonly values = new Map<string, Buffer>();
  readonly requests: { readonly message: string; readonly request: object }[] = [];
  uploads = 0;
  /** How many values each call of UploadValues had. */
  readonly batchSizes: number[] = [];
  /** If set, UploadValues fails with this error. */
  batchError: RpcError | undefined;
  /** The responses by method. Any other method gets an empty response. */
  readonly responses: Record<string, object> = {};
  /** Is awaited before an upload is answered, and in the middle of a download. It may throw. */
  onTransfer: () => unknown = () => undefined;
  /** Is called for each recorded request. It may throw. */
  onRequest: (request: object) => void = () => undefined;
  private readonly server: RpcServer = createRpcServer({ security: { insecure: false }, reflection: false });
  private client: SynodClient | undefined;

  async start(): Promise<SynodClient> {
    for (const name of ['JobService', 'ScheduleService', 'DefinitionService'] as const) this.record(name);
    this.serveValues();
    serveStamps(this.server);
    this.client = new SynodClient({ addresses: [await this.server.listen('127.0.0.1:0')] }, { minTryMs: 30_000 });
    return this.client;
  }

  async stop(): Promise<void> {
    this.client?.close();
    await this.server.stop(0);
  }

  failWith(error: RpcError, times = Infinity): void {
    let left = times;
    this.onTransfer = () => {
      left -= 1;
      if (left >= 0) throw error;
    };
  }

  private record(service: 'JobService' | 'ScheduleService' | 'DefinitionService'): void {
    const methods: Record<string, { requestStream: boolean; responseStream: boolean }> = services[service].service;
    const handlers = Object.entries(methods).map(([method, { requestStream, responseStream }]) => {
      const handler = unary((request: object) => {
        this.requests.push({ message: methodShape(service, method).request, request });
        this.onRequest(request);
        return this.responses[method] ?? {};
      });
      const key = method.charAt(0).toLowerCase() + method.slice(1);
      if (method === 'SubmitStream') return [key, this.submitStream];
      return [key, requestStream || responseStream ? unimplemented : handler];
    });
    this.server.addService(services[service], Object.fromEntries(handlers) as never);
  }

  private readonly submitStream = bidi<WireSubmitStreamRequest, object>((stream) => {
    acceptStream(stream);
    stream.on('data', ({ submissions }: WireSubmitStreamRequest) => {
      const answers = submissions.map((submission) => this.answer(submission));
      // An end without a job tells a caller that waits to fetch the job.
      stream.write({ answers, ends: submissions.map(({ requestId }) => ({ requestId })) });
    });
    stream.on('end', () => stream.end());
  });

  /** Records a submission on the stream as the SubmitJob call that it stands for. */
  private answer({ requestId, specs }: WireSubmission): WireSubmissionAnswerInput {
    const request = { spec: specs[0] };
    this.requests.push({ message: 'SubmitJobRequest', request });
    try {
      this.onRequest(request);
      return { requestId, jobIds: specs.map(() => 'j1') };
    } catch (error) {
      return { requestId, error: encodeStatus(toRpcError(error).facts) };
    }
  }

  private serveValues(): void {
    this.server.addService(services.ValueService, {
      uploadValue: clientStream(async (stream) => {
        const chunks: Buffer[] = [];
        for await (const { data } of messagesOf<WireUploadValueRequest>(stream)) chunks.push(data);
        await this.onTransfer();
        const value = Buffer.concat(chunks);
        this.uploads += 1;
        this.values.set(refOf(value).sha256, value);
        return refOf(value);
      }),
      uploadValues: unary(({ values }) => {
        if (this.batchError !== undefined) throw this.batchError;
        this.batchSizes.push(values.length);
        for (const value of values) this.values.set(refOf(value).sha256, value);
        return { values: values.map(refOf) };
      }),
      downloadValue: serverStream(async ({ sha256 }, stream) => {
        const value = this.values.get(sha256);
        if (value === undefined) throw rpcError('DATA_LOSS', 'VALUE_MISSING', 'The store has lost the value.');
        await new Promise((resolve) => stream.write({ data: value.subarray(0, CHUNK_BYTES) }, resolve));
        await this.onTransfer();
        stream.write({ data: value.subarray(CHUNK_BYTES) });
      }),
      uploadAttemptValue: unimplemented,
      downloadAttemptValue: unimplemented,
      adoptValueStore: unary(() => ({ location: '/values' })),
    });
  }
}
