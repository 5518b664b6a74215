import { VirtualClock } from '@synod/testkit';
import { services, STOPPED_HANDLERS_MAX, type WireSessionRequest, type WireSessionResponseInput } from '@synod/wire';
import type { Briefing, ThreadEvent } from '../messages.js';
import { SharedState, type RunningHandler } from '../shared-state.js';
import { splitMessages, type GrpcCall } from './grpc-stream.js';
import { Standby } from './standby.js';

const { Session, Heartbeat } = services.AgentService.service;

const FAILED_PRECONDITION = 9;
const MAX_BLOCKED_MS = 60_000;
const BRIEFING: Briefing = {
  clusterId: 'k',
  heartbeatIntervalMs: 1_000,
  address: 'c1:1',
  hello: Session.requestSerialize({ hello: { workerId: 'w1' } }),
  stoppedHandlers: [],
  leader: { round: '2', priority: 0, nodeId: 'c1' },
  settings: { addresses: ['c1:1', 'c2:1'], headers: {}, localSecret: undefined, tls: undefined },
};

const refOf = (token: number) => ({ jobId: `j${token}`, attempt: 1, fencingToken: String(token) });

/**
 * The standby thread's logic on a virtual clock. The fake coordinators use the library's real protobuf codecs, so these
 * tests also check the thread's own encoding.
 */
class Bench {
  readonly clock = new VirtualClock();
  readonly shared = SharedState.forCapacity(2);
  readonly events: ThreadEvent[] = [];
  readonly warnings: string[] = [];
  readonly heartbeats: { address: string; atMs: number }[] = [];
  readonly requests: WireSessionRequest[] = [];
  /** The session that is open now. */
  session: GrpcCall | undefined;
  /** The fencing tokens of the attempts that the cluster has assigned. */
  assigned = [1];
  /** The fencing tokens of the attempts that the cluster has asked to stop. */
  cancelled: number[] = [];
  prefetched = false;
  silentAddress: string | undefined;
  leaderRound = 2;
  readonly standby: Standby;

  constructor(handler: Partial<RunningHandler> = {}) {
    this.standby = new Standby(
      { workerId: 'w1', incarnation: 1_800_000_000_000, maxBlockedMs: MAX_BLOCKED_MS },
      {
        clock: this.clock,
        timers: this.clock,
        shared: this.shared,
        open: (call) => this.open(call),
        post: (event) => this.events.push(event),
        warn: (message) => this.warnings.push(message),
      },
    );
    this.standby.brief(BRIEFING);
    this.standby.start();
    this.shared.claimToStart(1n);
    this.shared.occupy(0, 1n, {
      startedAtMs: 77,
      timesOutAtMs: Infinity,
      killGraceMs: 500,
      leaseMs: 9_300,
      ...handler,
    });
    this.shared.holdsAttempts = true;
  }

  get reports() {
    return this.requests.flatMap(({ reports }) => reports?.reports ?? []);
  }

  /** The ids of the jobs whose handlers the latest Hello has listed as stopped. */
  get listed() {
    return this.requests.findLast(({ hello }) => hello)?.hello?.stoppedHandlers.map(({ jobId }) => jobId);
  }

  /** Starts a second handler, for the job `j2`. */
  startNeighbour(): void {
    this.assigned = [1, 2];
    this.shared.claimToStart(2n);
    this.shared.occupy(1, 2n, { startedAtMs: 78, timesOutAtMs: Infinity, killGraceMs: 500, leaseMs: 9_300 });
  }

  cancel(token: number): void {
    this.cancelled.push(token);
    this.send({ cancellations: { attempts: [refOf(token)] } });
  }

  block(ms: number): void {
    this.clock.advance(ms);
  }

  runFreely(ms: number): void {
    const stop = this.clock.every(50, () => this.shared.pulse());
    this.clock.advance(ms);
    stop();
  }

  /** Whether the thread sends any heartbeat while the block goes on for another five seconds. */
  keepsLeases(): boolean {
    const before = this.heartbeats.length;
    this.block(5_000);
    return this.heartbeats.length > before;
  }

  send(response: WireSessionResponseInput): void {
    this.session?.onMessage(Session.responseSerialize(response));
  }

  private open(call: GrpcCall) {
    if (call.method === 'Session') this.session = call;
    return {
      write: (message: Uint8Array) => {
        if (call.address !== this.silentAddress) this.clock.after(1, () => this.receive(call, Buffer.from(message)));
      },
      cancel: () => {
        if (this.session === call) this.session = undefined;
      },
    };
  }

  private receive(call: GrpcCall, message: Buffer): void {
    if (call.method === 'Heartbeat') {
      const { sequence, ...heartbeat } = Heartbeat.requestDeserialize(message);
      expect(heartbeat).toMatchObject({ workerId: 'w1', incarnation: '1800000000000', clusterId: 'k' });
      this.heartbeats.push({ address: call.address, atMs: this.clock.nowMs });
      const leader = { round: this.leaderRound, priority: 0, nodeId: 'c1' };
      return call.onMessage(Heartbeat.responseSerialize({ sequence, leader }));
    }
    const request = Session.requestDeserialize(message);
    this.requests.push(request);
    const ended = request.reports?.reports.filter(({ end }) => end).map(({ fencingToken }) => Number(fencingToken));
    this.assigned = this.assigned.filter((token) => !ended?.includes(token));
    if (!request.hello) return;
    this.send({ welcome: { clusterId: 'k' } });
    const spec = { handler: { handler: 'work', payload: Buffer.alloc(300) } };
    const assignments = this.assigned.map((token) => ({ ...refOf(token), spec, prefetched: this.prefetched }));
    this.send({ assignments: { assignments } });
    this.send({ cancellations: { attempts: this.cancelled.map(refOf) } });
  }
}

describe('the standby thread', () => {
  it('closes the session of a worker that has left, and sends no more heartbeats for it', () => {
    const bench = new Bench();
    bench.block(3_000);
    expect(bench.session).toBeDefined();
    bench.standby.stop();
    // A heartbeat that was already sent takes a millisecond to arrive.
    bench.block(1);
    expect(bench.keepsLeases()).toBe(false);
    expect(bench.session).toBeUndefined();
  });

  it('stays silent while the event loop runs, and while a blocked worker has no attempts', () => {
    const bench = new Bench();
    bench.runFreely(10_000);
    bench.shared.holdsAttempts = false;
    bench.block(10_000);
    expect([bench.heartbeats, bench.requests]).toEqual([[], []]);
  });

  it('neither pings a worker without attempts, nor counts its idle time towards a later block', () => {
    const bench = new Bench();
    bench.shared.holdsAttempts = false;
    bench.block(2 * MAX_BLOCKED_MS);
    expect(bench.events).toEqual([]);
    bench.shared.holdsAttempts = true;
    bench.block(300);
    expect(bench.heartbeats).toHaveLength(1);
    expect([bench.session, bench.warnings]).toEqual([undefined, []]);
  });

  it('sends heartbeats through short blocks in a row without taking the session, and stops after them', () => {
    const bench = new Bench();
    for (let blocks = 0; blocks < 10; blocks += 1) {
      bench.block(600);
      bench.shared.pulse();
    }
    expect(bench.events.filter(({ type }) => type === 'acknowledged')).toHaveLength(6);
    expect(bench.requests).toEqual([]);
    bench.runFreely(4_000);
    bench.heartbeats.length = 0;
    bench.runFreely(4_000);
    expect(bench.heartbeats).toEqual([]);
  });

  it('closes a blocked worker to new jobs, reports what runs, and later gives back what has not started', () => {
    const bench = new Bench();
    bench.assigned = [1, 2];
    bench.block(3_000);
    expect(bench.requests.map(({ message }) => message)).toEqual(['hello', 'draining', 'reports']);
    expect(bench.reports).toMatchObject([{ ...refOf(1), startedAtMs: '77', end: null }]);
    bench.block(2_000);
    const end = { outcome: 'ATTEMPT_STATE_LOST', errorType: 'notStarted' };
    expect(bench.reports.slice(1)).toMatchObject([{ ...refOf(2), end }]);
    expect(bench.reports[1]?.startedAtMs).toBeUndefined();
    expect(bench.shared.claimToStart(2n)).toBe(false);
    expect(bench.shared.claimToStart(3n)).toBe(true);
    bench.runFreely(200);
    expect(bench.session).toBeUndefined();
  });

  it.each([false, true])('announces an attempt that it gives back, unless that is prefetched (%s)', (prefetched) => {
    const bench = new Bench();
    bench.assigned = [1, 2];
    bench.prefetched = prefetched;
    bench.block(5_000);
    expect(bench.reports.at(-1)).toMatchObject({ ...refOf(2), end: { errorType: 'notStarted' } });
    expect(bench.events.some(({ type }) => type === 'gaveBack')).toBe(!prefetched);
  });

  it('never gives back an attempt that has finished, but whose report the block holds up', () => {
    const bench = new Bench();
    bench.assigned = [1, 2];
    bench.shared.claimToStart(2n);
    bench.block(10_000);
    expect(bench.reports.filter(({ end }) => end !== null)).toEqual([]);
  });

  it('keeps the leases until maxBlockedMs, says so, and keeps them again in the next block', () => {
    const bench = new Bench();
    bench.block(MAX_BLOCKED_MS - 5_000);
    expect(bench.keepsLeases()).toBe(true);
    bench.block(100);
    expect(bench.keepsLeases()).toBe(false);
    expect(bench.warnings).toEqual([expect.stringContaining('maxBlockedMs')]);
    bench.runFreely(200);
    expect(bench.keepsLeases()).toBe(true);
  });

  it('reports a timeout after the grace period, in a session that lists the handler as stopped', () => {
    const bench = new Bench({ timesOutAtMs: 3_000 });
    bench.block(3_400);
    expect([bench.reports.at(-1)?.end, bench.listed]).toEqual([null, []]);
    bench.requests.length = 0;
    bench.block(300);
    expect(bench.requests).toMatchObject([
      { hello: { workerId: 'w1', stoppedHandlers: [{ jobId: 'j1', attempt: 1 }] } },
      { message: 'draining' },
      { reports: { reports: [{ end: { outcome: 'ATTEMPT_STATE_TIMED_OUT' } }] } },
    ]);
    expect(bench.events).toContainEqual({ type: 'overdue', ref: refOf(1), cause: 'timedOut' });
  });

  it('passes a cancellation on, reports it after the grace period, and keeps the worker online until maxBlockedMs', () => {
    const bench = new Bench();
    bench.block(3_000);
    bench.cancel(1);
    expect(bench.events.at(-1)).toEqual({ type: 'cancelled', ref: refOf(1) });
    bench.block(700);
    expect([bench.reports.at(-1)?.end?.outcome, bench.listed]).toEqual(['ATTEMPT_STATE_CANCELLED', ['j1']]);
    expect(bench.warnings).toEqual([expect.stringContaining('job j1 was cancelled')]);
    bench.block(30_000);
    expect(bench.keepsLeases()).toBe(true);
    bench.block(MAX_BLOCKED_MS);
    expect(bench.keepsLeases()).toBe(false);
  });

  it('keeps no lease if an overdue handler holds up another attempt, and then lists both handlers', () => {
    const bench = new Bench({ timesOutAtMs: 3_000 });
    bench.startNeighbour();
    bench.block(4_000);
    expect(bench.listed).toEqual(['j1', 'j2']);
    expect(bench.reports.filter(({ end }) => end)).toMatchObject([refOf(1)]);
    expect(bench.keepsLeases()).toBe(false);
  });

  it('keeps its leases if the attempts beside an overdue handler can be given back', () => {
    const bench = new Bench({ timesOutAtMs: 2_000 });
    bench.assigned = [1, 2];
    bench.block(3_000);
    expect(bench.reports.at(-1)).toMatchObject({ ...refOf(2), end: { errorType: 'notStarted' } });
    expect(bench.keepsLeases()).toBe(true);
  });

  it('lists a handler again in its next block, until the handler has returned', () => {
    const bench = new Bench({ timesOutAtMs: 0 });
    const listedInNextBlock = () => {
      bench.shared.pulse();
      bench.requests.length = 0;
      bench.block(3_000);
      return bench.listed;
    };
    expect([listedInNextBlock(), listedInNextBlock()]).toEqual([['j1'], ['j1']]);
    bench.shared.vacate(0);
    expect(listedInNextBlock()).toEqual([]);
  });

  it('keeps the handlers that the main thread has listed, and lists none twice', () => {
    const bench = new Bench({ timesOutAtMs: 0 });
    const stoppedHandlers = [
      { jobId: 'j0', attempt: 2, steps: ['book', 'pay'] },
      { jobId: 'j1', attempt: 1, steps: [] },
    ];
    bench.standby.brief({ ...BRIEFING, stoppedHandlers });
    bench.block(3_000);
    expect(bench.requests.flatMap(({ hello }) => hello?.stoppedHandlers ?? [])).toEqual(stoppedHandlers);
    expect(bench.reports.at(-1)?.end?.outcome).toBe('ATTEMPT_STATE_TIMED_OUT');
  });

  it('reports no end while the list of stopped handlers is full', () => {
    const bench = new Bench({ timesOutAtMs: 0 });
    const stoppedHandlers = Array.from({ length: STOPPED_HANDLERS_MAX }, (_, attempt) => ({ jobId: 'j0', attempt }));
    bench.standby.brief({ ...BRIEFING, stoppedHandlers });
    bench.block(10_000);
    expect(bench.requests.map(({ message }) => message)).toEqual(['hello', 'draining', 'reports']);
    expect(bench.reports).toMatchObject([{ end: null }]);
  });

  it('keeps no lease once a newer process has taken the id', () => {
    const bench = new Bench();
    bench.block(3_050);
    bench.session?.onClose(FAILED_PRECONDITION);
    expect(bench.keepsLeases()).toBe(false);
  });

  it('moves its heartbeats and its session away from a coordinator that stops answering', () => {
    const bench = new Bench();
    bench.block(3_000);
    bench.silentAddress = 'c1:1';
    bench.block(10_000);
    expect([bench.heartbeats.at(-1)?.address, bench.session?.address]).toEqual(['c2:1', 'c2:1']);
  });

  it('ignores the answers of a leader that the main thread knows to be deposed', () => {
    const bench = new Bench();
    bench.leaderRound = 1;
    expect(bench.keepsLeases()).toBe(true);
    expect(bench.events.filter(({ type }) => type === 'acknowledged')).toEqual([]);
  });

  it.each([1, 4, 7, 100])('reads gRPC messages that arrive in chunks of %i bytes', (size) => {
    const bytes = Buffer.from([0, 0, 0, 0, 3, 1, 2, 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 4]);
    const messages: number[][] = [];
    const onChunk = splitMessages((message) => messages.push([...message]));
    for (let start = 0; start < bytes.length; start += size) onChunk(bytes.subarray(start, start + size));
    expect(messages).toEqual([[1, 2, 3], [], [4]]);
  });
});
