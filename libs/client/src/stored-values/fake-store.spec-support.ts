import {
  bidi,
  clientStream,
  closed,
  createRpcServer,
  messagesOf,
  rpcError,
  serverStream,
  unary,
  unimplemented,
} from '@synod/rpc';
import type { RpcError, RpcServer } from '@synod/rpc';
import { methodShape, services } from '@synod/wire';
import type { WireUploadValueRequest } from '@synod/wire';
import { SynodClient } from '../client.js';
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

  async start({ knowsValues = true, hasStream = false } = {}): Promise<SynodClient> {
    for (const name of ['JobService', 'ScheduleService', 'DefinitionService'] as const) this.record(name, hasStream);
    if (knowsValues) this.serveValues();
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

  private record(service: 'JobService' | 'ScheduleService' | 'DefinitionService', hasStream: boolean): void {
    const methods: Record<string, { requestStream: boolean; responseStream: boolean }> = services[service].service;
    const handlers = Object.entries(methods).map(([method, { requestStream, responseStream }]) => {
      const handler = unary((request: object) => {
        this.requests.push({ message: methodShape(service, method).request, request });
        this.onRequest(request);
        return this.responses[method] ?? {};
      });
      const key = method.charAt(0).toLowerCase() + method.slice(1);
      // A submitter opens its stream even if it sends every batch in a call of its own.
      if (method === 'SubmitStream' && hasStream) return [key, bidi((stream) => closed(stream.resume()))];
      return [key, requestStream || responseStream ? unimplemented : handler];
    });
    this.server.addService(services[service], Object.fromEntries(handlers) as never);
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
