import { connect, createServer, type Server, type Socket } from 'node:net';
import {
  acceptStream,
  bidi,
  createRpcServer,
  clientStream,
  encodeStatus,
  LEADER_HEALTH_NAME,
  RpcError,
  rpcError,
  serverStream,
  toRpcError,
  unary,
  unimplemented,
  type RpcServer,
} from '@synod/rpc';
import {
  services,
  type WireCheckFenceRequest,
  type WireCheckFenceResponseInput,
  type WireGetJobLogsRequest,
  type WireGetJobLogsResponseInput,
  type WireHeartbeatRequest,
  type WireHeartbeatResponseInput,
  type WireJobInput,
  type WireListWorkersRequest,
  type WireListWorkersResponseInput,
  type WireSessionRequest,
  type WireSessionResponseInput,
  type WireSetWorkerSchedulingRequest,
  type WireSubmitJobRequest,
  type WireSubmitJobsRequest,
  type WireSubmission,
  type WireSubmissionAnswerInput,
  type WireSubmitStreamRequest,
  type WireSubmitStreamResponseInput,
  type WireWatchEventsRequest,
  type WireWatchEventsResponseInput,
  type WireWorkerInput,
} from '@synod/wire';

export interface Writer<Response> {
  write(response: Response): unknown;
  end(): void;
}

export interface Duplex<Request, Response> extends Writer<Response> {
  on(event: 'data', listener: (request: Request) => void): unknown;
  on(event: 'end', listener: () => void): unknown;
}

/**
 * Defines how a test's fake coordinators respond. All of the test's coordinators share one such object, so they behave
 * as if their state were replicated.
 */
export interface FakeBehaviour {
  listWorkers?(request: WireListWorkersRequest): WireListWorkersResponseInput;
  /** Answers a SubmitJob call. Without `submitStream`, it also answers the submissions on a stream. */
  submitJob?(request: WireSubmitJobRequest, from: FakeCoordinator): { jobId: string; replayed?: boolean };
  submitJobs?(request: WireSubmitJobsRequest): { jobIds: string[] };
  /** Answers one submission on a stream. Return undefined to leave it unanswered, or throw to fail the stream. */
  submitStream?(
    submission: WireSubmission,
    from: FakeCoordinator,
    stream: Writer<WireSubmitStreamResponseInput>,
  ): WireSubmissionAnswerInput | undefined;
  /** Called for each message on a SubmitStream call, with the number of job submissions in that message. */
  submitMessage?(submissions: number, timeoutMs: number): void;
  /** Called when a SubmitStream call begins. Throw to refuse it. */
  submitStreamOpened?(): void;
  /** Called when the client has ended its side of a SubmitStream call. */
  submitStreamEnded?(): void;
  getJob?(jobId: string, from: FakeCoordinator): WireJobInput;
  listJobs?(pageToken: string): { jobs: WireJobInput[]; nextPageToken: string };
  watch?(request: WireWatchEventsRequest, stream: Writer<WireWatchEventsResponseInput>, from: FakeCoordinator): void;
  logs?(request: WireGetJobLogsRequest, stream: Writer<WireGetJobLogsResponseInput>, from: FakeCoordinator): void;
  checkFence?(request: WireCheckFenceRequest): WireCheckFenceResponseInput;
  getWorker?(workerId: string): WireWorkerInput;
  setWorkerScheduling?(request: WireSetWorkerSchedulingRequest, from: FakeCoordinator): void;
  session?(stream: Duplex<WireSessionRequest, WireSessionResponseInput>, from: FakeCoordinator): void;
  heartbeat?(stream: Duplex<WireHeartbeatRequest, WireHeartbeatResponseInput>, from: FakeCoordinator): void;
}

/** The error has a reason, because a client takes an UNIMPLEMENTED without one for a server that is no coordinator. */
const notToday = () =>
  new RpcError({ ...rpcError('UNIMPLEMENTED', '', 'this fake does not answer that').facts, reason: 'FAKE' });

/** Lets a server give the stamp that a client fetches before its first write. */
export function serveStamps(server: RpcServer): void {
  const handlers: Record<string, unknown> = { getStamp: unary(() => ({ stamp: '1' })) };
  const allHandlers = new Proxy(handlers, { get: (_, rpc: string) => handlers[rpc] ?? unimplemented });
  server.addService(services.ClusterService, allHandlers as never);
}

/** A fake coordinator that listens on loopback and has no cluster behind it. */
export class FakeCoordinator {
  address = '';
  isLeader = false;
  private server: RpcServer | undefined;
  private door: FrontDoor | undefined;

  constructor(
    readonly id: string,
    private readonly behaviour: FakeBehaviour,
  ) {}

  async start(): Promise<this> {
    const { behaviour } = this;
    const server = createRpcServer({ security: { insecure: false }, reflection: false });
    server.addService(services.JobService, {
      submitJob: unary(async (request) => (behaviour.submitJob ?? fail)(request, this)),
      submitJobs: unary(async (request) => (behaviour.submitJobs ?? fail)(request)),
      submitStream: bidi((stream, call) => {
        behaviour.submitStreamOpened?.();
        acceptStream(stream);
        let isAnyUnanswered = false;
        stream.on('data', ({ submissions, timeoutMs }: WireSubmitStreamRequest) => {
          behaviour.submitMessage?.(submissions.length, timeoutMs);
          try {
            for (const submission of submissions) {
              const answer = behaviour.submitStream
                ? behaviour.submitStream(submission, this, stream)
                : this.answerLikeCall(submission);
              if (answer === undefined) isAnyUnanswered = true;
              else stream.write({ answers: [answer] });
            }
          } catch (error) {
            call.fail(error);
          }
        });
        stream.on('end', () => {
          behaviour.submitStreamEnded?.();
          if (!isAnyUnanswered) stream.end();
        });
      }),
      getJob: unary(async ({ jobId }) => ({ job: (behaviour.getJob ?? fail)(jobId, this) })),
      listJobs: unary(async ({ pageToken }) => (behaviour.listJobs ?? fail)(pageToken)),
      cancelJob: unary(async () => ({ alreadyFinal: false })),
      retryJob: unimplemented,
      changeJob: unimplemented,
      signalJob: unimplemented,
      sendMessage: unimplemented,
      getJobTimeline: unimplemented,
      getTaskMap: unimplemented,
      getStepNeeds: unimplemented,
      countQueuedJobs: unimplemented,
      countWaitingSteps: unimplemented,
      listWaitingSteps: unimplemented,
      listStuckJobs: unimplemented,
      countJobs: unimplemented,
      getStats: unimplemented,
      getJobLines: unimplemented,
      resubmitJob: unimplemented,
      cancelJobs: unimplemented,
      retryJobs: unimplemented,
      deleteJob: unimplemented,
      deleteJobs: unimplemented,
      changeJobs: unimplemented,
      explainJob: unimplemented,
      planJobs: unimplemented,
      checkFence: unary(async (request) => (behaviour.checkFence ?? fail)(request)),
      watchEvents: serverStream((request, stream) => (behaviour.watch ?? fail)(request, stream, this)),
      getJobLogs: serverStream((request, stream) => (behaviour.logs ?? fail)(request, stream, this)),
    });
    serveStamps(server);
    server.addService(services.WorkerService, {
      listWorkers: unary(async (request) => (behaviour.listWorkers ?? fail)(request)),
      getWorker: unary(async ({ workerId }) => ({ worker: (behaviour.getWorker ?? fail)(workerId) })),
      setWorkerScheduling: unary(async (request) => {
        (behaviour.setWorkerScheduling ?? fail)(request, this);
        return {};
      }),
    });
    server.addService(services.AgentService, {
      session: bidi((stream) => (behaviour.session ?? fail)(stream, this)),
      heartbeat: bidi((stream) => (behaviour.heartbeat ?? answerHeartbeats)(stream, this)),
      pushLogs: clientStream(async () => ({})),
      reportGuardEnded: unary(async () => ({})),
      syncPods: unary(async () => ({})),
    });
    this.door = new FrontDoor(await server.listen('127.0.0.1:0'));
    this.address = await this.door.open();
    this.server = server;
    return this;
  }

  private answerLikeCall({ requestId, specs, ...request }: WireSubmission): WireSubmissionAnswerInput {
    try {
      const { jobId, replayed } = (this.behaviour.submitJob ?? fail)({ spec: specs[0] ?? null, ...request }, this);
      return { requestId, jobIds: [jobId], replayed };
    } catch (error) {
      return { requestId, error: encodeStatus(toRpcError(error).facts) };
    }
  }

  /** Makes this coordinator say that it leads and has capacity to spare. */
  lead(): void {
    this.isLeader = true;
    this.server?.setServing(LEADER_HEALTH_NAME, true);
  }

  /** Resolves when `count` client connections to this coordinator are open. */
  async connections(count: number): Promise<void> {
    await this.door?.stands(count);
  }

  /** Drops all connections immediately, like a killed process. */
  async kill(): Promise<void> {
    this.door?.slam();
    await this.server?.stop(0);
  }
}

/** A TCP proxy in front of the server. Unlike a grpc-js server, it drops its connections immediately on shutdown. */
class FrontDoor {
  private readonly server: Server;
  private readonly sockets = new Set<Socket>();
  private fronts = 0;
  private watchers: (() => void)[] = [];

  constructor(backAddress: string) {
    const [host = '', port = ''] = backAddress.split(':');
    this.server = createServer((front) => {
      const back = connect(Number(port), host);
      this.count(1);
      front.on('close', () => this.count(-1));
      for (const [from, to] of [
        [front, back],
        [back, front],
      ] as const) {
        this.sockets.add(from);
        from.pipe(to);
        from.on('error', () => to.destroy());
        from.on('close', () => this.sockets.delete(from));
      }
    });
  }

  open(): Promise<string> {
    return new Promise((resolve) => {
      this.server.listen(0, '127.0.0.1', () => {
        const bound = this.server.address();
        resolve(`127.0.0.1:${bound !== null && typeof bound === 'object' ? bound.port : 0}`);
      });
    });
  }

  async stands(count: number): Promise<void> {
    while (this.fronts !== count) await new Promise<void>((resolve) => this.watchers.push(resolve));
  }

  private count(more: number): void {
    this.fronts += more;
    for (const resolve of this.watchers.splice(0)) resolve();
  }

  slam(): void {
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }
}

function fail(): never {
  throw notToday();
}

export function answerHeartbeats(stream: Duplex<WireHeartbeatRequest, WireHeartbeatResponseInput>): void {
  stream.on('data', ({ sequence }) => stream.write({ sequence, leader: { round: 1, priority: 0, nodeId: 'c1' } }));
  stream.on('end', () => stream.end());
}

/** Builds a job in its wire form. */
export function wireJob(
  jobId: string,
  state: WireJobInput['state'] = 'JOB_STATE_RUNNING',
  more: WireJobInput = {},
): WireJobInput {
  return { jobId, state, spec: { exec: { command: 'true' } }, submittedAtMs: '1', revision: '1', ...more };
}

/** Lets a test wait for an event that a fake server observes. */
export class Signal<Value = void> {
  readonly happened: Promise<Value>;
  resolve: (value: Value) => void = () => undefined;

  constructor() {
    this.happened = new Promise((resolve) => (this.resolve = resolve));
  }
}
