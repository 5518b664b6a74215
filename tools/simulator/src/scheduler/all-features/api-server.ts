import { EventEmitter } from 'node:events';
import { Duplex } from 'node:stream';
import {
  admittedHandler,
  createAccessCheck,
  createFeatures,
  HttpError,
  proposeForCallers,
  slicedHandler,
} from '@synod/coordinator';
import type {
  CoordinatorKernel,
  EventLog,
  FeatureHost,
  FeatureOptions,
  Keyring,
  VerifiedDelivery,
  Workers,
} from '@synod/coordinator';
import { CallContext, knownFieldsMetadata, rpcError } from '@synod/rpc';
import type { UnaryHandler } from '@synod/rpc';
import { statusOf, unary } from '../cluster/answers.js';
import type { SimulatedProcess } from '../cluster/process.js';
import { unreachable } from '../cluster/streams.js';
import type { CallEnd } from '../cluster/streams.js';
import { codecOf, WEBHOOK_CODEC } from './api.js';
import type { CallHead, Method, WebhookPost } from './api.js';

/** The time that a handler is usually told it has left. The client gives up at about the same time. */
const REMAINING_MS = 3_000;
const CLIENT_ADDRESS = '192.0.2.1';

/** Without a mail server, external stores or a backup plan, no feature opens a file or a connection. */
const OPTIONS: FeatureOptions = {
  address: 'simulated.invalid:7400',
  directory: '/simulated',
  version: 'simulated',
  security: { insecure: true },
  discovery: {
    consul: undefined,
    consulToken: undefined,
    consulDatacenter: undefined,
    consulPrefix: '',
    consulCa: undefined,
    consulCert: undefined,
    consulKey: undefined,
    zookeeper: undefined,
    zookeeperAuth: undefined,
  },
};

/** The features ask other members for lists of jobs and for their status, and carry on if they get no answer. */
const NO_CLIENTS: Pick<FeatureHost['transport'], 'jobClient' | 'clusterClient' | 'paxosClient' | 'streamFrom'> = {
  streamFrom: () => undefined,
  jobClient: () => undefined,
  paxosClient: () => {
    throw unreachable();
  },
  clusterClient: () => {
    throw unreachable();
  },
};

/** Stops the simulated time until the returned function is called. */
export type HoldTime = () => () => void;

/** All features of a coordinator, with their real RPC handlers behind the real access check. */
export class ApiServer {
  private readonly accessCheck: ReturnType<typeof createAccessCheck>;
  private readonly installed: ReturnType<typeof createFeatures>;

  constructor(
    private readonly kernel: CoordinatorKernel,
    private readonly process: SimulatedProcess,
    private readonly holdTime: HoldTime,
    keyring?: Keyring,
  ) {
    this.accessCheck = createAccessCheck(kernel, OPTIONS);
    const host: FeatureHost = {
      propose: proposeForCallers(kernel.propose, kernel.view),
      accessCheck: this.accessCheck,
      transport: NO_CLIENTS as FeatureHost['transport'],
      ownUrl: () => undefined,
      onThreadPool: (work) => this.runRealWork(work),
    };
    this.installed = createFeatures(kernel, host, { ...OPTIONS, keyring });
    kernel.install(this.installed.features);
  }

  get workers(): Workers {
    return this.installed.workers;
  }

  get events(): EventLog {
    return this.installed.events;
  }

  answer(head: CallHead, end: CallEnd): void {
    const { method } = head;
    if (method === 'SubmitStream') return void this.serveSubmissions(head, end);
    if (method === 'webhook') return unary(end, WEBHOOK_CODEC, (post) => this.deliver(post as WebhookPost));
    const asBytes = { requestDeserialize: (bytes: Buffer) => bytes, responseSerialize: (bytes: Uint8Array) => bytes };
    unary(end, asBytes, (request) => this.handle(method, request, new SimulatedCall(end, head)));
  }

  /** Serves a SubmitStream call. An empty message stands for the headers with which the handler accepts the stream. */
  private async serveSubmissions(head: CallHead, end: CallEnd): Promise<void> {
    const send = (response: unknown) => end.send(codecOf('SubmitStream').responseSerialize(response));
    const stream = new Duplex({
      objectMode: true,
      read: () => undefined,
      write(response, _encoding, written) {
        send(response);
        written();
      },
    });
    const call = new SimulatedCall(end, head, (bytes) => stream.push(Buffer.from(bytes)));
    call.onEnd(() => stream.push(null));
    const { permission, handler } = this.installed.rpcs.submitStream;
    try {
      await this.accessCheck.gate.guard('submitStream', permission)(call);
      if (handler.kind !== 'bidi') throw new TypeError('SubmitStream has no handler');
      await handler.handle(Object.assign(stream, { getPath: () => '', sendMetadata: () => send({}) }) as never, call);
      end.close();
    } catch (error) {
      call.fail(error);
    }
  }

  private async handle(method: Method, bytes: Buffer, call: CallContext): Promise<Uint8Array> {
    const { rpcs } = this.installed;
    const name = `${method.charAt(0).toLowerCase()}${method.slice(1)}` as keyof typeof rpcs;
    const sliced = slicedHandler(name, rpcs[name].handler);
    const handler = admittedHandler(name, sliced, this.kernel.workingMemory) as UnaryHandler<unknown, unknown>;
    const codec = codecOf(method);
    await this.accessCheck.gate.guard(name, rpcs[name].permission)(call);
    const response = await handler.handle(handler.takesBytes ? bytes : codec.requestDeserialize(bytes), call);
    return handler.returnsBytes ? (response as Uint8Array) : codec.responseSerialize(response);
  }

  /** Makes real work take one simulated millisecond, so that the seed alone decides what happens meanwhile. */
  private async runRealWork<Result>(work: () => Promise<Result>): Promise<Result> {
    const simulatedEnd = new Promise<void>((resolve) => this.process.after(1, resolve));
    const release = this.holdTime();
    try {
      return await work();
    } finally {
      release();
      await simulatedEnd;
    }
  }

  private async deliver({ scheduleId, headers, body }: WebhookPost): Promise<unknown> {
    const { webhooks } = this.installed;
    await webhooks.ready();
    let delivery: VerifiedDelivery | undefined;
    try {
      const header = (name: string): string => headers[name] ?? '';
      return await webhooks.receive({
        scheduleId,
        header,
        body: [Buffer.from(body)],
        address: CLIENT_ADDRESS,
        onVerified: (verified) => (delivery = verified),
      });
    } catch (error) {
      if (!(error instanceof HttpError)) throw error;
      const { status, code } = error.problem;
      webhooks.noteRefusal({ scheduleId, status, code, delivery });
      throw rpcError('FAILED_PRECONDITION', '', error.message);
    }
  }
}

class SimulatedCall extends CallContext {
  private readonly timeoutMs: number;

  constructor(end: CallEnd, head: CallHead, onData: (bytes: Uint8Array) => void = () => undefined) {
    const { token, headers = {}, timeoutMs = REMAINING_MS, peer = CLIENT_ADDRESS } = head;
    const metadata = knownFieldsMetadata('ScheduleSpec', 'QueueSettings');
    if (token !== undefined) metadata.set('authorization', `Bearer ${token}`);
    for (const [name, value] of Object.entries(headers)) metadata.set(name, value);
    const events = new EventEmitter();
    end.listener = { data: onData, closed: () => events.emit('cancelled') };
    const call = {
      get cancelled() {
        return !end.open;
      },
      metadata,
      identity: undefined,
      getPeer: () => peer,
      getDeadline: () => Infinity,
      once: (event: string, listener: () => void) => events.once(event, listener),
    };
    super(call, (error) => end.close(statusOf(error)));
    this.timeoutMs = timeoutMs;
  }

  /** The real getter reads the real clock. */
  override get remainingMs(): number {
    return this.timeoutMs;
  }
}
