import {
  Metadata,
  Server,
  ServerCredentials,
  status,
  type ServerDuplexStream,
  type ServerReadableStream,
} from '@grpc/grpc-js';
import { encodeStatus } from '@synod/rpc';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { loadWire, services } from '@synod/wire';
import type {
  WireAttemptReport,
  WireDownloadAttemptBundleRequest,
  WireHeartbeatRequest,
  WireHeartbeatResponseInput,
  WireHello,
  WireNode,
  WireRegisterNodeRequest,
  WireJobSpecInput,
  WirePushLogsRequest,
  WireReportGuardEndedRequest,
  WireSessionRequest,
  WireSessionResponseInput,
} from '@synod/wire';
import { eventually } from '../../shared/platform/process.spec-support.js';

type SessionCall = ServerDuplexStream<WireSessionRequest, WireSessionResponseInput>;

/**
 * The default time after which an attempt without heartbeats counts as lost. It is long enough never to pass during a
 * test.
 */
const LOST_AFTER_MS = 3_600_000;

/** One session of an agent, as its coordinator sees it. */
export class FakeSession {
  hello: WireHello | undefined;
  readonly reports: WireAttemptReport[] = [];
  readonly sequences: string[] = [];
  goodbye = false;
  /** The reason that the agent gave for draining, or undefined if it isn't draining. */
  draining: string | undefined;
  /**
   * A record of what the agent sent, in order of arrival: announcements that it is draining or ready for jobs again,
   * and reports of lost attempts.
   */
  readonly events: string[] = [];
  over = false;

  constructor(
    readonly call: SessionCall,
    readonly coordinator: FakeCoordinator,
  ) {
    call.on('data', (message: WireSessionRequest) => this.#receive(message));
    for (const event of ['end', 'cancelled', 'error', 'close']) call.on(event, () => (this.over = true));
  }

  send(message: WireSessionResponseInput): void {
    this.call.write(message);
  }

  assign(jobId: string, counter: number, script: string, rest: Partial<WireJobSpecInput> = {}): void {
    const exec = { command: 'sh', args: ['-c', script] };
    const spec = { exec, lostAfterMs: LOST_AFTER_MS, ...rest };
    const assignment = { jobId, attempt: 1, fencingToken: token(counter), spec };
    this.send({ assignments: { assignments: [assignment] } });
  }

  /** Ends the session the way a coordinator does when it shuts down. */
  break(): void {
    this.call.emit('error', { code: status.UNAVAILABLE, details: 'going away' });
    this.over = true;
  }

  #receive(message: WireSessionRequest): void {
    if (message.hello) {
      this.hello = message.hello;
      if (this.coordinator.newestIncarnation > Number(message.hello.incarnation)) return this.#refuse();
      this.coordinator.newestIncarnation = Number(message.hello.incarnation);
      const { clusterId, coordinatorId, heartbeatIntervalMs, outdated } = this.coordinator;
      this.send({ welcome: { clusterId, coordinatorId, heartbeatIntervalMs, outdated } });
      for (const assign of this.coordinator.standingAssignments) assign(this);
    } else if (message.reports) {
      this.reports.push(...message.reports.reports);
      const lost = message.reports.reports.filter(({ end }) => end?.outcome === 'ATTEMPT_STATE_LOST');
      this.events.push(...lost.map(({ jobId, end }) => `${jobId} is lost: ${end?.errorType}`));
      this.sequences.push(message.reports.sequence);
      if (this.coordinator.acknowledges) this.send({ reportsAcknowledged: { sequences: [message.reports.sequence] } });
    } else if (message.draining) {
      this.draining = message.draining.reason;
      this.events.push(this.draining);
    } else if (message.ready) {
      this.draining = undefined;
      this.events.push('ready');
    } else if (message.goodbye) {
      this.goodbye = true;
      this.call.end();
    }
  }

  #refuse(): void {
    const refusal = encodeStatus({
      status: 'FAILED_PRECONDITION',
      reason: 'INCARNATION_OUTDATED',
      message: 'a newer incarnation has registered',
      metadata: {},
      violations: [],
      retryAfterMs: undefined,
    });
    const metadata = new Metadata();
    metadata.set('grpc-status-details-bin', loadWire().messages.Status.serialize(refusal));
    this.call.emit('error', { code: refusal.code, details: refusal.message, metadata });
  }
}

/**
 * Builds a fencing token for tests, as the decimal string that the API uses: generation 1 in the upper bits, and
 * `counter` in the lower 48 bits.
 */
export function token(counter: number): string {
  return (2n ** 48n + BigInt(counter)).toString();
}

/** A fake AgentService on loopback, controlled by the test. */
export class FakeCoordinator {
  clusterId = 'cluster-1';
  coordinatorId = 'c1';
  acknowledges = true;
  outdated: { jobId: string; attempt: number; fencingToken: string }[] = [];
  newestIncarnation = 0;
  /** The leader's ballot, which is sent in heartbeat responses. If undefined, no heartbeat is confirmed. */
  leader: { round: number; priority: number; nodeId: string } | undefined = { round: 5, priority: 1, nodeId: 'c1' };
  /**
   * The heartbeat interval that agents are told to use. An agent abandons a coordinator that hasn't answered for three
   * intervals. The default is long, so that agents keep their sessions even if the test process stalls. Tests of lease
   * expiry set a short interval.
   */
  heartbeatIntervalMs = HANG_LIMIT_MS;
  /**
   * One function for each {@link assign} call so far. Each sends its job assignment again whenever a new session opens.
   */
  readonly standingAssignments: ((session: FakeSession) => void)[] = [];
  readsLogs = true;
  heartbeats = 0;
  readonly sessions: FakeSession[] = [];
  readonly guardsEnded: WireReportGuardEndedRequest[] = [];
  readonly logs: WirePushLogsRequest[] = [];
  logCalls: ServerReadableStream<WirePushLogsRequest, unknown>[] = [];
  logsOver = 0;
  address = '';
  /** The coordinators that the fake registry service lists. */
  nodes: { nodeId: string; kind: 'NODE_KIND_COORDINATOR'; address: string }[] = [];
  readonly registered: WireNode[] = [];
  readonly deregistered: string[] = [];
  /** The archives that the fake bundle service delivers, by hash. It never answers a request for any other bundle. */
  readonly bundles = new Map<string, Uint8Array>();
  readonly bundleRequests: WireDownloadAttemptBundleRequest[] = [];
  readonly #server = new Server();

  async start(): Promise<this> {
    this.#server.addService(services.AgentService.service, {
      Session: (call: SessionCall) => void this.sessions.push(new FakeSession(call, this)),
      Heartbeat: (call: ServerDuplexStream<WireHeartbeatRequest, WireHeartbeatResponseInput>) => {
        call.on('data', ({ sequence }: WireHeartbeatRequest) => {
          this.heartbeats += 1;
          if (this.leader !== undefined) call.write({ sequence, leader: this.leader });
        });
        call.on('error', () => undefined);
      },
      PushLogs: (
        call: ServerReadableStream<WirePushLogsRequest, unknown>,
        answer: (error: null, it: object) => void,
      ) => {
        this.logCalls.push(call);
        call.on('data', (message: WirePushLogsRequest) => {
          this.logs.push(message);
          if (!this.readsLogs) call.pause();
        });
        call.on('error', () => undefined);
        call.on('end', () => {
          this.logsOver += 1;
          answer(null, {});
        });
      },
      ReportGuardEnded: (call: { request: WireReportGuardEndedRequest }, answer: (error: null, it: object) => void) => {
        this.guardsEnded.push(call.request);
        answer(null, {});
      },
    });
    this.#serveRegistry();
    this.#serveBundles();
    const port = await new Promise<number>((resolve, reject) => {
      this.#server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
        error === null ? resolve(bound) : reject(error),
      );
    });
    this.address = `127.0.0.1:${port}`;
    return this;
  }

  #serveBundles(): void {
    // A request with fields that the first 0.2 release doesn't know goes to the method's strict path.
    const method = services.BundleService.service.DownloadAttemptBundle;
    this.#server.addService(
      { DownloadAttemptBundle: { ...method, path: `${method.path}Strict` } },
      {
        DownloadAttemptBundle: (
          call: { request: WireDownloadAttemptBundleRequest },
          answer: (error: null, it: object) => void,
        ) => {
          this.bundleRequests.push(call.request);
          const archive = this.bundles.get(call.request.sha256);
          if (archive !== undefined) answer(null, { archive });
        },
      },
    );
  }

  #serveRegistry(): void {
    this.#server.addService(services.RegistryService.service, {
      RegisterNode: (call: { request: WireRegisterNodeRequest }, answer: (error: null, it: object) => void) => {
        if (call.request.node !== null) this.registered.push(call.request.node);
        answer(null, {});
      },
      DeregisterNode: (call: { request: { nodeId: string } }, answer: (error: null, it: object) => void) => {
        this.deregistered.push(call.request.nodeId);
        answer(null, {});
      },
      ListNodes: (_call: unknown, answer: (error: null, it: object) => void) => answer(null, { nodes: this.nodes }),
      WatchNodes: (call: { write(message: object): void }) => call.write({ nodes: this.nodes }),
    });
  }

  /** Simulates a killed coordinator: connections break and the port closes. */
  kill(): void {
    this.#server.forceShutdown();
  }

  /** Assigns a job on the current session and on every later one, for tests in which the agent may open a new session. */
  assign(...assignment: Parameters<FakeSession['assign']>): void {
    this.standingAssignments.push((session) => session.assign(...assignment));
    const current = this.sessions.at(-1);
    if (current?.hello !== undefined && !current.over) current.assign(...assignment);
  }

  /** Waits until the agent has opened session number `index` (counting from 0) and sent its Hello message. */
  session(index: number): Promise<FakeSession> {
    return eventually(`session ${index} opens`, () => {
      const session = this.sessions[index];
      return session?.hello === undefined ? undefined : session;
    });
  }

  /** Waits for the end report of a job's attempt, from any session. */
  ended(jobId: string): Promise<WireAttemptReport> {
    return eventually(`${jobId} is reported as ended`, () => this.reportsOf(jobId).find((it) => it.end !== null));
  }

  reportsOf(jobId: string): WireAttemptReport[] {
    return this.sessions.flatMap((session) => session.reports).filter((it) => it.jobId === jobId);
  }

  /** The text received so far for one output stream. */
  text(stream: 'LOG_STREAM_STDOUT' | 'LOG_STREAM_STDERR'): string {
    const chunks = this.logs.flatMap((it) => (it.chunk?.stream === stream ? [it.chunk.data] : []));
    return Buffer.concat(chunks).toString();
  }
}
