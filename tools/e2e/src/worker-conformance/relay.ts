import { promisify } from 'node:util';
import { credentials, Server, ServerCredentials, status } from '@grpc/grpc-js';
import type { ClientDuplexStream, sendUnaryData, ServerDuplexStream, ServerReadableStream } from '@grpc/grpc-js';
import { services } from '@synod/wire';
import type {
  WireHeartbeatRequest,
  WireHeartbeatResponse,
  WirePushLogsRequest,
  WirePushLogsResponse,
  WireSessionRequest,
  WireSessionResponse,
  WireSessionResponseInput,
} from '@synod/wire';
import { until } from '../harness/until.js';
import { ValueRelay } from './value-relay.js';

/** A message of the worker protocol on its way through the relay. Exactly one of the four bodies is set. */
export interface Message {
  readonly coordinatorId: string;
  readonly request?: WireSessionRequest;
  readonly response?: WireSessionResponse;
  readonly heartbeat?: WireHeartbeatRequest;
  readonly heartbeatResponse?: WireHeartbeatResponse;
  /** Sends the message on to its receiver. It may be called late, repeatedly or never. */
  readonly deliver: () => void;
  /** Answers a heartbeat in place of the coordinator. Set together with `heartbeat`. */
  readonly answer?: (response: WireHeartbeatResponse) => void;
}

type SessionCall = ServerDuplexStream<WireSessionRequest, WireSessionResponseInput>;
type HeartbeatCall = ServerDuplexStream<WireHeartbeatRequest, WireHeartbeatResponse>;
type LogsCall = ServerReadableStream<WirePushLogsRequest, WirePushLogsResponse>;
type AgentClient = InstanceType<typeof services.AgentService>;

const deliverAtOnce = (message: Message): void => message.deliver();

/**
 * A gRPC proxy between a worker and the coordinators, with one port for each coordinator. It decodes the protocol, so a
 * test can lose, delay or repeat one chosen message, which a TCP proxy can't do.
 */
export class Relay {
  /** The addresses that the worker gets in place of the coordinators' addresses. */
  readonly addresses: string[] = [];
  /** All messages so far in the order of their arrival, whether or not they were delivered. */
  readonly messages: Message[] = [];
  readonly values = new ValueRelay();
  private route = deliverAtOnce;
  private readonly sessions = new Map<SessionCall, { cancel(): void }>();
  private readonly servers: Server[] = [];
  private readonly clients: AgentClient[] = [];

  /** Opens a relay to these coordinators, given as addresses by id. */
  static async open(coordinators: ReadonlyMap<string, string>): Promise<Relay> {
    const relay = new Relay();
    for (const [id, address] of coordinators) await relay.listen(id, address);
    return relay;
  }

  /** Lets `route` decide what happens to each message from now on. It replaces any earlier fault. */
  intercept(route: (message: Message) => void): void {
    this.route = route;
  }

  /** Loses the messages that match from now on, and delivers the others. */
  drop(matches: (message: Message) => unknown): void {
    this.intercept((message) => {
      if (!matches(message)) message.deliver();
    });
  }

  /** Delivers every message from now on. */
  heal(): void {
    this.intercept(deliverAtOnce);
  }

  /** Ends the open sessions with UNAVAILABLE, as a broken connection does. */
  breakSessions(): void {
    for (const session of this.sessions.values()) session.cancel();
  }

  /** Sends a message on the open sessions in place of the coordinator. */
  sendToWorker(response: WireSessionResponseInput): void {
    for (const worker of this.sessions.keys()) send(worker, response);
  }

  /** Waits for the first matching message, which may have arrived already. */
  first(what: string, matches: (message: Message) => unknown): Promise<Message> {
    return until(what, () => this.messages.find(matches));
  }

  /** Waits for a matching message that arrives after this call. */
  next(what: string, matches: (message: Message) => unknown): Promise<Message> {
    const start = this.messages.length;
    return until(what, () => this.messages.slice(start).find(matches));
  }

  close(): void {
    for (const server of this.servers) server.forceShutdown();
    for (const client of this.clients) client.close();
    this.values.close();
  }

  private async listen(coordinatorId: string, address: string): Promise<void> {
    const client = new services.AgentService(address, credentials.createInsecure(), {
      'grpc.enable_http_proxy': 0,
      'grpc.use_local_subchannel_pool': 1,
    });
    const server = new Server();
    this.clients.push(client);
    this.servers.push(server);
    server.addService(services.AgentService.service, {
      session: (call: SessionCall) => this.relaySession(coordinatorId, call, client),
      heartbeat: (call: HeartbeatCall) => this.relayHeartbeats(coordinatorId, call, client),
      pushLogs: (call: LogsCall, respond: sendUnaryData<WirePushLogsResponse>) => relayLogs(call, respond, client),
    });
    this.values.serve(server, address);
    const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure());
    this.addresses.push(`127.0.0.1:${port}`);
  }

  private relaySession(coordinatorId: string, worker: SessionCall, client: AgentClient): void {
    const coordinator = client.session();
    endTogether(worker, coordinator);
    this.sessions.set(worker, coordinator);
    coordinator.on('status', () => this.sessions.delete(worker));
    worker.on('data', (request: WireSessionRequest) => {
      this.receive({ coordinatorId, request, deliver: () => send(coordinator, request) });
    });
    coordinator.on('data', (response: WireSessionResponse) => {
      this.receive({ coordinatorId, response, deliver: () => send(worker, response) });
    });
  }

  private relayHeartbeats(coordinatorId: string, worker: HeartbeatCall, client: AgentClient): void {
    const coordinator = client.heartbeat();
    endTogether(worker, coordinator);
    const answer = (response: WireHeartbeatResponse): void => send(worker, response);
    worker.on('data', (heartbeat: WireHeartbeatRequest) => {
      this.receive({ coordinatorId, heartbeat, deliver: () => send(coordinator, heartbeat), answer });
    });
    coordinator.on('data', (heartbeatResponse: WireHeartbeatResponse) => {
      this.receive({ coordinatorId, heartbeatResponse, deliver: () => answer(heartbeatResponse) });
    });
  }

  private receive(message: Message): void {
    this.messages.push(message);
    this.route(message);
  }
}

function relayLogs(worker: LogsCall, respond: sendUnaryData<WirePushLogsResponse>, client: AgentClient): void {
  const coordinator = client.pushLogs(respond);
  worker.on('data', (request: WirePushLogsRequest) => send(coordinator, request));
  worker.on('end', () => coordinator.end());
  worker.on('cancelled', () => coordinator.cancel());
}

/** Passes the end of either stream on to the other stream, with the coordinator's status and error details. */
function endTogether(worker: SessionCall | HeartbeatCall, coordinator: ClientDuplexStream<never, unknown>): void {
  worker.on('end', () => coordinator.end());
  worker.on('cancelled', () => coordinator.cancel());
  // Every error is followed by a `status` event.
  coordinator.on('error', () => undefined);
  coordinator.on('status', ({ code, details, metadata }) => {
    if (code === status.OK) worker.end();
    else worker.emit('error', { code: code === status.CANCELLED ? status.UNAVAILABLE : code, details, metadata });
  });
}

function send<Body>(stream: { readonly writable: boolean; write(body: Body): unknown }, body: Body): void {
  if (stream.writable) stream.write(body);
}
