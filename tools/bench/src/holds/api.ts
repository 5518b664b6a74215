import { Metadata } from '@grpc/grpc-js';
import type { Client, ClientDuplexStream } from '@grpc/grpc-js';
import { ALL_FIELDS, connect, KNOWN_FIELDS_HEADER } from '@synod/rpc';
import { services } from '@synod/wire';
import { LIMIT_MS } from '../stalls/waiting.js';
import { declaredRpcs } from './declared-rpcs.js';
import type { RequestOf, ResponseOf, RpcName } from './declared-rpcs.js';

/** An open call. On the wire, all four kinds of RPC are a stream in each direction. */
export class Call<Name extends RpcName> {
  private readonly responses: AsyncIterableIterator<ResponseOf<Name>>;

  constructor(private readonly stream: ClientDuplexStream<object, object>) {
    this.responses = stream[Symbol.asyncIterator]();
    // A failure is thrown by the next read. Without a listener, it would also end the process.
    stream.on('error', () => undefined);
  }

  send(request: RequestOf<Name>): void {
    this.stream.write(request);
  }

  /** Reads up to the first response that `isWanted` accepts, and returns that response. */
  async readUntil(isWanted: (response: ResponseOf<Name>) => boolean = () => true): Promise<ResponseOf<Name>> {
    for (;;) {
      const next = await this.responses.next();
      if (next.done) throw new Error('the call ended without the expected response');
      if (isWanted(next.value)) return next.value;
    }
  }

  /** Ends the requests. The responses can still be read. */
  endRequests(): void {
    this.stream.end();
  }

  async readAll(): Promise<ResponseOf<Name>[]> {
    const responses: ResponseOf<Name>[] = [];
    for await (const response of this.responses) responses.push(response);
    return responses;
  }

  cancel(): void {
    this.stream.cancel();
  }
}

/** Calls any RPC of one coordinator by its name. Unlike the client library, it never splits or repeats a request. */
export class Api {
  private readonly methods = new Map(declaredRpcs());
  private readonly client: Client;

  constructor(address: string) {
    this.client = connect(services.JobService, address, { insecure: false }, { ownConnection: true, keepalive: false });
  }

  open<Name extends RpcName>(name: Name): Call<Name> {
    const method = this.methods.get(name);
    if (method === undefined) throw new Error(`no service declares ${name}`);
    const { path, requestSerialize, responseDeserialize } = method;
    const metadata = new Metadata();
    metadata.set(KNOWN_FIELDS_HEADER, ALL_FIELDS);
    const options = { deadline: Date.now() + LIMIT_MS };
    return new Call(this.client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata, options));
  }

  /** Sends all requests of a call, and leaves the responses to the caller. */
  start<Name extends RpcName>(name: Name, ...requests: RequestOf<Name>[]): Call<Name> {
    const call = this.open(name);
    for (const request of requests) call.send(request);
    call.endRequests();
    return call;
  }

  /** Resolves with the last response when the call has ended. Rejects if the call is refused, or has no response. */
  async call<Name extends RpcName>(name: Name, ...requests: RequestOf<Name>[]): Promise<ResponseOf<Name>> {
    const last = (await this.start(name, ...requests).readAll()).at(-1);
    if (last === undefined) throw new Error(`${name} ended without a response`);
    return last;
  }

  /** Reads an endless stream up to the first response that `isWanted` accepts. */
  async watch<Name extends RpcName>(
    name: Name,
    request: RequestOf<Name>,
    isWanted?: (response: ResponseOf<Name>) => boolean,
  ): Promise<ResponseOf<Name>> {
    const call = this.start(name, request);
    try {
      return await call.readUntil(isWanted);
    } finally {
      call.cancel();
    }
  }

  stop(): Promise<void> {
    this.client.close();
    return Promise.resolve();
  }
}
