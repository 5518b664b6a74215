import { status as grpcStatus } from '@grpc/grpc-js';
import { describeError } from '@synod/contracts';
import type { Command, CommandReply } from '@synod/jobs';
import { ClientPool, createRpcServer } from '@synod/rpc';
import type { RpcServer } from '@synod/rpc';
import { VirtualClock } from '@synod/testkit';
import { services } from '@synod/wire';
import { aComponent, aWorker, ballot, codeOf, quiet, TestState } from '../../testing/basics.spec-support.js';
import { handlersFor } from '../../testing/calls.spec-support.js';
import { logRpcs } from '../logs/log-rpcs.js';
import type { LogRpcModules } from '../logs/log-rpcs.js';
import { LogTails } from '../logs/log-tails.js';
import { agentRpcs } from './agent-rpcs.js';
import { AgentSessions } from './agent-sessions.js';
import { HeartbeatHub } from './heartbeat-hub.js';
import { HeartbeatPace } from './heartbeat-pace.js';

const SECURITY = { insecure: true } as never;

/** These tests use a real local connection, and wait for stream events instead of sleeping. */
describe('services over gRPC', () => {
  let server: RpcServer;
  let state: TestState;
  let tails: LogTails;
  let sessions: AgentSessions;
  let hub: HeartbeatHub;
  let clock: VirtualClock;
  let pool: ClientPool<InstanceType<(typeof services)['AgentService']>>;
  let address: string;

  beforeEach(async () => {
    clock = new VirtualClock();
    state = new TestState();
    tails = new LogTails(clock);
    sessions = new AgentSessions({ coordinatorId: 'c1', view: state.machine, disconnected: () => undefined });
    hub = new HeartbeatHub({
      timers: clock,
      serving: () => true,
      recordHeartbeat: () => undefined,
      gone: () => undefined,
      confirmHere: () => Promise.resolve(ballot(7)),
      confirmAtLeader: () => Promise.reject(new Error('leads itself')),
    });
    hub.start();
    const propose = (command: Command): Promise<CommandReply> =>
      Promise.resolve(state.apply(command).replies[0] as CommandReply);
    server = createRpcServer({ security: SECURITY, logger: quiet, describe: describeError });
    server.addService(
      services.AgentService,
      handlersFor(services.AgentService, {
        ...agentRpcs({
          proposeFor: () => Promise.reject(new Error('no worker has a token here')),
          session: {
            coordinatorId: 'c1',
            clusterId: 'k1',
            base: 0,
            view: state.machine,
            logger: quiet,
            component: aComponent(),
            propose,
            readPoint: () => Promise.resolve(),
            foundOutdated: () => undefined,
            leaderHints: { adviser: (mayMove) => () => (mayMove?.() ? 'LEADER_HINT_FIND' : undefined) },
            opened: (session) => {
              sessions.opened(session);
            },
          },
          sessions,
          heartbeats: hub,
          pace: new HeartbeatPace(state.machine),
          propose,
        }),
        pushLogs: logRpcs({ tails } as LogRpcModules).pushLogs,
      }),
    );
    address = await server.listen('127.0.0.1:0');
    pool = new ClientPool(services.AgentService, SECURITY);
  });

  afterEach(async () => {
    hub.stop();
    pool.close();
    await server.stop(0);
  });

  const statusOf = (call: {
    on(event: 'status', listener: (status: { code: number; details: string }) => void): void;
  }) =>
    new Promise<{ code: number; details: string }>((resolve) => {
      call.on('status', resolve);
    });

  function openSession(hello: object) {
    const call = pool.get(address).session();
    call.on('error', () => undefined);
    const messages: string[] = [];
    const waiting: { kind: string; resolve: () => void }[] = [];
    call.on('data', (response: { message?: string }) => {
      messages.push(response.message ?? '');
      for (const { kind, resolve } of waiting) if (kind === response.message) resolve();
    });
    const seen = (kind: string) =>
      new Promise<void>((resolve) => {
        if (messages.includes(kind)) resolve();
        waiting.push({ kind, resolve });
      });
    const status = statusOf(call);
    const { labels, ...facts } = aWorker('w1');
    call.write({ hello: { ...facts, labels, held: [], ...hello } });
    return { call, messages, seen, status };
  }

  it('a refused hello ends the stream with the status of the refusal, not with OK', async () => {
    state.apply({ type: 'openAgentSession', worker: aWorker('w1', { incarnation: 5 }), held: [] });
    const { status, messages } = openSession({ incarnation: 4 });
    expect(await status).toMatchObject({ code: 9 });
    expect(messages).toEqual([]);
  });

  it('a message that is not allowed ends the session with INVALID_ARGUMENT', async () => {
    const { call, seen, status } = openSession({});
    await seen('welcome');
    call.write({});
    expect(await status).toMatchObject({ code: 3 });
    expect(sessions.count).toBe(0);
  });

  it('an acknowledgement carries the hint about the leader to a worker of a small cluster', async () => {
    const { call, seen } = openSession({});
    await seen('welcome');
    const acknowledged = new Promise((resolve) => call.once('data', resolve));
    call.write({ reports: { sequence: 1, reports: [] } });
    expect(await acknowledged).toMatchObject({ reportsAcknowledged: { leaderHint: 'LEADER_HINT_FIND' } });
  });

  it('goodbye ends the stream with OK and marks the worker as left', async () => {
    const { call, seen, status } = openSession({});
    await seen('welcome');
    call.write({ goodbye: {} });
    call.end();
    expect(await status).toMatchObject({ code: 0 });
    expect(state.machine.worker('w1')?.state).toBe('left');
  });

  it('a heartbeat is answered on its own stream with its sequence and the confirmed ballot', async () => {
    const call = pool.get(address).heartbeat();
    call.on('error', () => undefined);
    const answer = new Promise<object>((resolve) => {
      call.on('data', resolve);
    });
    const received = new Promise<void>((resolve) => {
      const original = hub.received.bind(hub);
      hub.received = (mark, acknowledge) => {
        original(mark, acknowledge);
        resolve();
      };
    });
    call.write({ workerId: 'w1', incarnation: 1, clusterId: 'k1', sequence: 42 });
    await received;
    clock.advance(100);
    expect(await answer).toMatchObject({ sequence: '42', leader: { round: '7', nodeId: 'c1' } });
    call.cancel();
  });

  it('a heartbeat for another cluster is refused: an acknowledgement would extend leases of that cluster', async () => {
    const call = pool.get(address).heartbeat();
    const refused = new Promise((resolve) => call.on('error', resolve));
    call.write({ workerId: 'w1', incarnation: 1, clusterId: 'k2', sequence: 42 });
    expect(await refused).toMatchObject({ code: grpcStatus.FAILED_PRECONDITION });
  });

  describe('PushLogs', () => {
    const push = () => {
      let answered: (error: { code: number } | null) => void = () => undefined;
      const answer = new Promise<{ code: number } | null>((resolve) => {
        answered = resolve;
      });
      const call = pool.get(address).pushLogs((error) => {
        answered(error);
      });
      call.on('error', () => undefined);
      return { call, answer };
    };
    const TAIL = { jobId: 'j', attempt: 1, follow: true, stdoutPosition: 0, stderrPosition: 0, lossless: false };
    const aChunk = { attempt: 1, stream: 'LOG_STREAM_STDOUT', position: 0, data: Buffer.from('a'), truncated: false };

    function reader() {
      const abort = new AbortController();
      let tailId = '';
      const session = {
        tail: (request: { tailId?: string }) => {
          tailId = request.tailId ?? '';
          return () => undefined;
        },
      };
      const chunks = tails.read(session, TAIL, abort.signal);
      const first = chunks.next();
      return { abort, first, chunks, tailId };
    }

    it('a reader that disconnects from an idle log ends the worker’s call with CANCELLED', async () => {
      const { abort, first, chunks, tailId } = reader();
      const { call, answer } = push();
      call.write({ tailId });
      call.write({ chunk: aChunk } as never);
      expect(await first).toMatchObject({ value: { data: Buffer.from('a') } });
      const next = chunks.next();
      abort.abort();
      expect((await next).done).toBe(true);
      expect((await answer)?.code).toBe(1);
      expect(tails.count).toBe(0);
    });

    it('a log that was read to its end is answered OK', async () => {
      const { first, chunks, tailId } = reader();
      const { call, answer } = push();
      call.write({ tailId });
      call.write({ chunk: aChunk } as never);
      call.end();
      await first;
      expect((await chunks.next()).done).toBe(true);
      expect(await answer).toBeNull();
    });

    it.each([
      ['is complete with that mark', [{}], true],
      ['is cut off without that mark, although its stream ends normally', [], false],
    ])('a log whose worker promises to mark its end %s', async (_claim, marks, isComplete) => {
      const { first, chunks, tailId } = reader();
      const { call } = push();
      call.write({ tailId, marksEnd: true });
      call.write({ chunk: aChunk } as never);
      for (const mark of marks) call.write(mark);
      call.end();
      await first;
      const [last] = await Promise.allSettled([chunks.next()]);
      expect(last.status).toBe(isComplete ? 'fulfilled' : 'rejected');
    });

    it('losing the worker mid-stream is not reported as the end of the log', async () => {
      const { first, chunks, tailId } = reader();
      const { call } = push();
      call.write({ tailId });
      call.write({ chunk: aChunk } as never);
      await first;
      const next = chunks.next().then(
        () => 'end',
        (error: unknown) => codeOf(error),
      );
      call.cancel();
      expect(await next).not.toBe('end');
    });

    it('a stream with an unknown tail id, or without one, is refused', async () => {
      const unknown = push();
      unknown.call.write({ tailId: 'nobody' });
      expect((await unknown.answer)?.code).toBe(1);
      const nameless = push();
      nameless.call.end();
      expect((await nameless.answer)?.code).toBe(3);
    });
  });
});
