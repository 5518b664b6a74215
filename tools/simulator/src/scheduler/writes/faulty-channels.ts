import { EventEmitter } from 'node:events';
import { rpcError, toRpcError } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { SeededRandom } from '@synod/testkit';
import { services } from '@synod/wire';
import { codecOf, encodeHead, METHOD_NAMES } from '../all-features/api.js';
import type { CallHead, Method } from '../all-features/api.js';
import { ClientCall, unaryCall } from '../cluster/calls.js';
import { unreachable } from '../cluster/streams.js';
import type { WorkloadClients } from '../workload.js';
import type { Call, WriteChecker } from './write-checker.js';

/** What happens to a request whose answer never reaches the client. */
interface Mishap {
  /** How long the request is held up before its coordinator sees it. */
  readonly delayMs: number;
  /** When the client sees its connection break. If undefined, it hears nothing. */
  readonly breaksAfterMs: number | undefined;
}

type Metadata = CallContext['metadata'];
type Serialize = (request: never) => Uint8Array;
type Callback = (error: unknown, response?: unknown) => void;

/** The longest that a request is held up, which outlasts the cluster's memory of writes and idempotency keys. */
export const MAX_DELAY_MS = 8_000;
const MAX_DELAYS_MS = [0, 0, 100, 500, 2_000, MAX_DELAY_MS];
/** How long a call stays open after its client has given up, because the cancellation is held up too. */
const LINGER_MS = 10_000;
const SERVICE_FIELDS = [
  'access',
  'backgroundJobs',
  'cluster',
  'definitions',
  'jobs',
  'limits',
  'notifications',
  'queues',
  'schedules',
  'secrets',
  'sso',
  'values',
  'workers',
];
/** The value of grpc-js for a channel that has a connection. */
const READY = 2;

const { SubmitStream } = services.JobService.service;

/**
 * Stands in for the connections of one client of the TypeScript library. It holds up some requests and loses some
 * answers, so that each request can meet what a frozen coordinator does to a few.
 */
export class FaultyChannels {
  readonly addresses: readonly string[];
  /** The call that unary requests belong to. Undefined while the client makes several calls at once. */
  call: Call | undefined;
  private readonly streams = new Set<FaultyStream>();
  private index = 0;
  private turn: object | undefined;
  private isClosed = false;

  constructor(
    private readonly clients: WorkloadClients,
    private readonly checker: WriteChecker,
    private readonly mishapRate: number,
  ) {
    this.addresses = clients.random.shuffle(clients.coordinators);
  }

  current(): object {
    if (this.isClosed) throw new Error('the client was closed');
    return (this.turn ??= this.coordinatorAt(this.addresses[this.index % this.addresses.length] as string));
  }

  moveOnFrom(failed: object): void {
    if (this.turn !== failed) return;
    this.turn = undefined;
    this.index += 1;
  }

  /** Breaks the open streams, for which the library keeps real timers. */
  close(): void {
    this.isClosed = true;
    for (const stream of this.streams) stream.break();
  }

  private coordinatorAt(address: string): object {
    const unaryMethods = METHOD_NAMES.map((method) => [
      `${method.charAt(0).toLowerCase()}${method.slice(1)}`,
      (request: unknown, metadata: Metadata, { deadline }: { deadline: number }, callback: Callback) => {
        const headers = metadata.getMap() as Record<string, string>;
        this.send(address, { method, headers, timeoutMs: deadline - Date.now() }, request, callback);
      },
    ]);
    const client = {
      ...(Object.fromEntries(unaryMethods) as object),
      getChannel: () => ({ getConnectivityState: () => READY }),
      submitStream: () => this.openStream(address, SubmitStream.requestSerialize),
      makeBidiStreamRequest: (_path: string, serialize: Serialize) => this.openStream(address, serialize),
    };
    return { address, ...Object.fromEntries(SERVICE_FIELDS.map((field) => [field, client])) };
  }

  private send(
    to: string,
    head: CallHead & { method: Method; timeoutMs: number },
    request: unknown,
    callback: Callback,
  ): void {
    const { caller, random, wait } = this.clients;
    const { method, timeoutMs } = head;
    const sent = this.checker.sent(method, this.call);
    const mishap = drawMishap(random, method === 'GetStamp' ? 0 : this.mishapRate);
    const end = (error: unknown, response?: unknown): void => {
      if (sent.hasEnded) return;
      this.checker.tryEnded(sent, response);
      cancelTimeout();
      callback(error, response);
    };
    const cancelTimeout = caller.process.after(timeoutMs, () => end(rpcError('DEADLINE_EXCEEDED', '', 'no answer')));
    if (mishap?.breaksAfterMs !== undefined) caller.process.after(mishap.breaksAfterMs, () => end(unreachable()));

    const openMs = timeoutMs + (random.chance(0.8) ? LINGER_MS : 0);
    const answer = wait(mishap?.delayMs ?? 0).then(() => {
      this.checker.tryDelivered(sent);
      return unaryCall(caller, to, encodeHead({ ...head, peer: sent.peer }), codecOf(method), request, openMs);
    });
    answer.then(
      (response) => {
        sent.response = response;
        if (mishap === undefined) end(null, response);
      },
      (error: unknown) => {
        if (mishap === undefined) end(toRpcError(error));
      },
    );
  }

  private openStream(to: string, requestSerialize: Serialize): FaultyStream {
    const { peer } = this.checker.sent('SubmitStream', undefined);
    const codec = { requestSerialize, responseDeserialize: SubmitStream.responseDeserialize };
    const call = new ClientCall(this.clients.caller, to, encodeHead({ method: 'SubmitStream', peer }), codec);
    const stream = new FaultyStream(call, this.clients, this.mishapRate);
    this.streams.add(stream);
    return stream.once('close', () => this.streams.delete(stream));
  }
}

/** A SubmitStream call. From its first mishap on, its messages are held up, and the client gets no more answers. */
class FaultyStream extends EventEmitter {
  private mishap: Mishap | undefined;
  private isOver = false;

  constructor(
    private readonly call: ClientCall<never, unknown>,
    private readonly clients: WorkloadClients,
    private readonly mishapRate: number,
  ) {
    super();
    // The server's first message stands for its headers.
    call.once('data', () => this.emit('metadata'));
    call.on('data', (response) => {
      if (this.mishap === undefined && !this.isOver) this.emit('data', response);
    });
    call.on('error', (error) => this.break(error));
    call.on('end', () => this.break());
  }

  write(request: never): void {
    const { caller, random } = this.clients;
    if (this.mishap === undefined) {
      this.mishap = drawMishap(random, this.mishapRate);
      // A stream has no deadline, but its keepalive pings break it.
      if (this.mishap) caller.process.after(this.mishap.breaksAfterMs ?? 3_000, () => this.break());
    }
    caller.process.after(this.mishap?.delayMs ?? 0, () => this.call.write(request));
  }

  end(): void {
    this.break();
  }

  cancel(): void {
    this.break();
  }

  break(error: unknown = unreachable()): void {
    if (this.isOver) return;
    this.isOver = true;
    this.clients.caller.process.after(LINGER_MS, () => this.call.cancel());
    this.emit('error', error);
    this.emit('close');
  }
}

function drawMishap(random: SeededRandom, rate: number): Mishap | undefined {
  if (!random.chance(rate)) return undefined;
  return {
    delayMs: random.between(0, random.pick(MAX_DELAYS_MS)),
    breaksAfterMs: random.chance(0.9) ? random.between(0, random.pick([20, 20, 1_000])) : undefined,
  };
}
