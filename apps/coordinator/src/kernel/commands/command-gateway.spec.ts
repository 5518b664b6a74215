import { RequestRefusedError } from '@synod/contracts';
import { CLIENT_SESSION_WINDOW } from '@synod/jobs';
import type { AttemptReport, Command, CommandEnvelope, CommandReply, JobSpec } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { codeOf, quiet, settled, stateOf, watched } from '../../testing/basics.spec-support.js';
import { CommandGateway } from './command-gateway.js';
import type { SendOutcome } from './command-route.js';
import { DEFAULT_GATEWAY_LIMITS } from './gateway-options.js';
import type { GatewayLimits, ProposeOptions } from './gateway-options.js';

const body = (reason = ''): Command => ({ type: 'cancelJob', jobId: 'j', reason });
const reply: CommandReply = { type: 'jobCancelled', jobId: 'j', alreadyFinal: false };

/**
 * A fake connection to the leader. It records each batch of commands that is sent through it, so that the test can
 * decide the batch's outcome.
 */
class TestRoute {
  readonly batches: {
    sequences: number[];
    commands: readonly Uint8Array[];
    onOutcome: (outcome: SendOutcome) => void;
  }[] = [];

  send(commands: readonly Uint8Array[], onOutcome: (outcome: SendOutcome) => void): void {
    this.batches.push({ sequences: commands.map(sequenceOf), commands, onOutcome });
  }

  get sequences(): number[][] {
    return this.batches.map(({ sequences }) => sequences);
  }
}

function sequenceOf(command: Uint8Array): number {
  return (JSON.parse(Buffer.from(command).toString()) as CommandEnvelope).origin.sequence;
}

function encode(envelope: CommandEnvelope): Uint8Array {
  if (envelope.body.type === 'cancelJob' && envelope.body.reason === 'too large') throw new Error('commandTooLarge');
  return Buffer.from(JSON.stringify(envelope));
}

/** In these tests, a cancellation decodes one byte for each character of its reason. */
function decodedBytesOf(command: Command): number {
  return command.type === 'cancelJob' ? command.reason.length : 0;
}

describe('command gateway', () => {
  let clock: VirtualClock;
  let route: TestRoute;
  const gateways: CommandGateway[] = [];

  const gatewayWith = (limits: Partial<GatewayLimits> = {}, isCatchingUp = () => false): CommandGateway => {
    const options = { groupId: 0, nodeId: 'c1', incarnation: 3, ...DEFAULT_GATEWAY_LIMITS, ...limits };
    const view = { memory: { decodedBytesOf } };
    const gateway = new CommandGateway(options, { clock, timers: clock, logger: quiet, encode, view, isCatchingUp });
    gateways.push(gateway);
    return gateway;
  };
  const unsheddable = { sheddable: false };
  const sheddable = { sheddable: true };

  beforeEach(() => {
    clock = new VirtualClock();
    route = new TestRoute();
  });

  it('does not pile up copies of a large command while the leader is slow to answer', async () => {
    const gateway = gatewayWith();
    gateway.routeChanged(route);
    gateway.propose(body('x'.repeat(2 * 2 ** 20)), unsheddable).catch(() => undefined);
    await settled();
    const passIntervals = async (count: number) => {
      for (let interval = 0; interval < count; interval += 1) {
        clock.advance(DEFAULT_GATEWAY_LIMITS.resendAfterMs);
        await settled();
      }
    };
    await passIntervals(10);
    expect(route.sequences).toEqual([[1]]);
    await passIntervals(50);
    expect(route.sequences).toEqual([[1], [1]]);

    route.batches[0]?.onOutcome('unknown');
    await passIntervals(1);
    expect(route.sequences).toEqual([[1], [1], [1]]);
  });

  afterEach(() => {
    for (const gateway of gateways.splice(0)) gateway.stop();
  });

  describe('a burst of large sheddable commands', () => {
    const LARGE = 10_000;
    let gateway: CommandGateway;
    /** Resolves with the code of the command's error. */
    const propose = (name: string, size: number, options: Partial<ProposeOptions> = {}) =>
      gateway.propose(body(name.padEnd(size)), { sheddable: true, ...options }).then(() => 'applied', codeOf);
    /** The first letters of the reasons of all commands that were sent. */
    const sentNames = async () => {
      await settled();
      const commands = route.batches.flatMap((batch) => batch.commands);
      return commands.map((command) => /"reason":"(.)/.exec(Buffer.from(command).toString())?.[1]).join('');
    };

    beforeEach(() => {
      gateway = gatewayWith({ maxLargeBytes: 2 * LARGE, maxPendingBytes: 6 * LARGE });
      gateway.routeChanged(route);
    });

    it('large commands are sent in their order, as earlier ones are applied', async () => {
      for (const name of 'abcd') void propose(name, LARGE);
      expect(await sentNames()).toBe('ab');
      gateway.settled(2, reply);
      expect(await sentNames()).toBe('abc');
      gateway.settled(1, reply);
      expect(await sentNames()).toBe('abcd');
    });

    it('a small command overtakes the large ones of other senders, and one that is not sheddable overtakes all', async () => {
      const sender = {};
      for (const name of 'abc') void propose(name, LARGE, { sender });
      void propose('d', 1, { sender });
      void propose('e', 1, { sender: {} });
      void propose('f', LARGE, { sheddable: false });
      expect(await sentNames()).toBe('abef');
      gateway.settled(1, reply);
      void propose('g', 1, { sender });
      expect(await sentNames()).toBe('abefcdg');
    });

    it('retries are refused without effect while the commands whose callers gave up are not applied', async () => {
      const first = propose('a', 2 * LARGE, { timeoutMs: 1_000 });
      await settled();
      clock.advance(1_000);
      expect(await first).toBe('outcomeUnknown');
      const retry = propose('b', 2 * LARGE, { timeoutMs: 1_000 });
      clock.advance(500);
      expect(await retry).toBe('overloaded');
      gateway.settled(1, reply);
      expect(await sentNames()).toBe('a');
    });

    it("the wait for a turn counts against a command's timeout", async () => {
      void propose('a', 2 * LARGE);
      const second = propose('b', LARGE, { timeoutMs: 1_000 });
      clock.advance(400);
      gateway.settled(1, reply);
      await settled();
      clock.advance(600);
      expect(await second).toBe('outcomeUnknown');
    });

    it('the commands that wait count towards the pending bytes, and a stop refuses them without effect', async () => {
      const [, waiting, excess] = [...'abc'].map((name) => propose(name, 3 * LARGE));
      expect(await excess).toBe('overloaded');
      gateway.stop();
      expect(await waiting).toBe('shuttingDown');
    });
  });

  describe('a command that may wait', () => {
    const { maxWaitMs, maxWaiting } = DEFAULT_GATEWAY_LIMITS;
    let gateway: CommandGateway;
    const propose = async (mayWait: boolean): Promise<void> => {
      watched(gateway.propose(body(), { sheddable: false, mayWait }));
      await settled();
    };

    beforeEach(async () => {
      gateway = gatewayWith();
      gateway.routeChanged(route);
      await settled();
    });

    it('goes out ahead of the next command, in its batch, and not when an earlier one is applied', async () => {
      await propose(false);
      await propose(true);
      gateway.settled(1, reply);
      await settled();
      await propose(false);
      expect(route.sequences).toEqual([[1], [2, 3]]);
    });

    it('waits no longer than its limit, whatever joins it', async () => {
      await propose(true);
      clock.advance(maxWaitMs - 1);
      await propose(true);
      expect(route.sequences).toEqual([]);
      clock.advance(1);
      await settled();
      expect(route.sequences).toEqual([[1, 2]]);
    });

    it('goes out when too many wait', async () => {
      for (let count = 0; count <= maxWaiting; count += 1) await propose(true);
      expect(route.sequences.map(({ length }) => length)).toEqual([maxWaiting + 1]);
    });

    it('goes out when somebody needs it', async () => {
      await propose(true);
      gateway.sendWaiting();
      await settled();
      expect(route.sequences).toEqual([[1]]);
    });
  });

  it('commands of one turn go out together, in order, and each caller gets the reply to its own', async () => {
    const gateway = gatewayWith();
    gateway.routeChanged(route);
    const answers = [gateway.propose(body(), unsheddable), gateway.propose(body(), sheddable)];
    await settled();
    expect(route.sequences).toEqual([[1, 2]]);
    gateway.settled(2, { ...reply, alreadyFinal: true });
    gateway.settled(1, reply);
    expect(await Promise.all(answers)).toEqual([reply, { ...reply, alreadyFinal: true }]);
    expect(gateway.depth).toEqual({ pending: 0, unsent: 0, bytes: 0 });
  });

  it('a leader change resends unsettled commands with the same bytes, in order, before new ones', async () => {
    const gateway = gatewayWith();
    gateway.routeChanged(route);
    for (let count = 0; count < 3; count += 1) watched(gateway.propose(body(), unsheddable));
    await settled();
    gateway.settled(2, reply);
    gateway.routeChanged(undefined);
    watched(gateway.propose(body(), unsheddable));
    await settled();
    const next = new TestRoute();
    gateway.routeChanged(next);
    await settled();
    expect(next.sequences).toEqual([[1, 3, 4]]);
    expect(next.batches[0]?.commands[0]).toEqual(route.batches[0]?.commands[0]);
  });

  it('a command that is applied twice across a leader change is answered with its first reply', async () => {
    const gateway = gatewayWith();
    gateway.routeChanged(route);
    const answer = gateway.propose(body(), unsheddable);
    await settled();
    gateway.routeChanged(new TestRoute());
    gateway.settled(1, reply);
    gateway.settled(1, { type: 'refused', refusal: { code: 'sessionEvicted' } });
    expect(await answer).toBe(reply);
  });

  describe('only commands that certainly were not proposed fail as overloaded', () => {
    it('a submission that the leader shed on its first send is refused and not resent', async () => {
      const gateway = gatewayWith();
      gateway.routeChanged(route);
      const shed = watched(gateway.propose(body(), sheddable));
      await settled();
      route.batches[0]?.onOutcome('shed');
      await settled();
      expect(shed.state).toBe('overloaded');
      clock.advance(1_000);
      await settled();
      expect(route.batches).toHaveLength(1);
    });

    it('a shed submission that was also sent on an earlier route is resent, because it may be in the log', async () => {
      const gateway = gatewayWith();
      gateway.routeChanged(route);
      const answer = gateway.propose(body(), sheddable);
      await settled();
      const second = new TestRoute();
      gateway.routeChanged(second);
      await settled();
      second.batches[0]?.onOutcome('shed');
      expect(await stateOf(answer)).toBe('pending');
      clock.advance(1_000);
      await settled();
      expect(second.sequences).toEqual([[1], [1]]);
    });

    it('a batch with an unknown outcome is resent, not shed', async () => {
      const gateway = gatewayWith();
      gateway.routeChanged(route);
      const answer = gateway.propose(body(), sheddable);
      await settled();
      route.batches[0]?.onOutcome('unknown');
      expect(await stateOf(answer)).toBe('pending');
      clock.advance(100);
      await settled();
      expect(route.sequences).toEqual([[1], [1]]);
    });

    it('reports and cancels are never refused for load, not even above the limits', async () => {
      const gateway = gatewayWith({ maxPending: 1 });
      gateway.routeChanged(route);
      const kept = [gateway.propose(body(), unsheddable), gateway.propose(body(), unsheddable)];
      expect(await stateOf(gateway.propose(body(), sheddable))).toBe('overloaded');
      route.batches[0]?.onOutcome('shed');
      expect(await Promise.all(kept.map(stateOf))).toEqual(['pending', 'pending']);
    });

    it('the limit on pending bytes also sheds submissions', async () => {
      const gateway = gatewayWith({ maxPendingBytes: 10 });
      expect(await stateOf(gateway.propose(body(), sheddable))).toBe('pending');
      expect(await stateOf(gateway.propose(body(), sheddable))).toBe('overloaded');
    });

    it('a late outcome of a batch that was already resent is ignored', async () => {
      const gateway = gatewayWith();
      gateway.routeChanged(route);
      const answer = gateway.propose(body(), sheddable);
      await settled();
      const second = new TestRoute();
      gateway.routeChanged(second);
      await settled();
      route.batches[0]?.onOutcome('shed');
      route.batches[0]?.onOutcome('unknown');
      clock.advance(1_000);
      expect(await stateOf(answer)).toBe('pending');
      expect(second.sequences).toEqual([[1]]);
    });
  });

  it('the backoff after refusals is short while an election may last, and then half a second', async () => {
    const gateway = gatewayWith();
    gateway.routeChanged(route);
    watched(gateway.propose(body(), unsheddable));
    const sentAt: number[] = [];
    let sent = 0;
    for (let ms = 0; ms < 3_000; ms += 10) {
      await settled();
      for (; sent < route.batches.length; sent += 1) {
        sentAt.push(clock.nowMs);
        route.batches[sent]?.onOutcome('unknown');
      }
      clock.advance(10);
    }
    const gaps = sentAt.slice(1).map((at, index) => at - (sentAt[index] ?? 0));
    expect(gaps.slice(0, 4)).toEqual([20, 40, 40, 40]);
    const firstSecond = gaps.slice(0, sentAt.filter((at) => at - (sentAt[0] ?? 0) <= 900).length - 1);
    expect(Math.max(...firstSecond)).toBe(40);
    expect(gaps.at(-1)).toBe(500);
  });

  it('the jobs in flight are limited, and a submission above the limit is sent alone', async () => {
    const gateway = gatewayWith({ maxJobsInFlight: 5 });
    const submission = (jobs: number): Command => ({
      type: 'submitJobs',
      specs: new Array<JobSpec>(jobs),
      idempotencyKey: '',
    });
    for (const jobs of [3, 2, 9, 1]) watched(gateway.propose(submission(jobs), sheddable));
    gateway.routeChanged(route);
    await settled();
    expect(route.sequences).toEqual([[1, 2]]);
    gateway.settled(1, reply);
    await settled();
    expect(route.sequences).toEqual([[1, 2]]);
    gateway.settled(2, reply);
    await settled();
    expect(route.sequences).toEqual([[1, 2], [3]]);
    gateway.settled(3, reply);
    await settled();
    expect(route.sequences).toEqual([[1, 2], [3], [4]]);
  });

  it('the reports in flight are limited, and a command above the limit is sent alone', async () => {
    const gateway = gatewayWith({ maxReportsInFlight: 5 });
    for (const count of [3, 2, 9, 1]) {
      const reports = new Array<AttemptReport>(count);
      watched(gateway.propose({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports }, unsheddable));
    }
    gateway.routeChanged(route);
    await settled();
    for (const sequence of [1, 2, 3]) {
      gateway.settled(sequence, reply);
      await settled();
    }
    expect(route.sequences).toEqual([[1, 2], [3], [4]]);
  });

  it('commands that decode large jobs are sent in their order, a bounded number of bytes at a time', async () => {
    const gateway = gatewayWith({ maxDecodedBytesInFlight: 5 });
    for (const bytes of [3, 2, 9, 0, 1]) watched(gateway.propose(body('x'.repeat(bytes)), unsheddable));
    gateway.routeChanged(route);
    await settled();
    gateway.settled(1, reply);
    await settled();
    expect(route.sequences).toEqual([[1, 2]]);
    gateway.settled(2, reply);
    await settled();
    expect(route.sequences.slice(1)).toEqual([[3, 4]]);
    gateway.settled(3, reply);
    await settled();
    expect(route.sequences.at(-1)).toEqual([5]);
  });

  it('the send window is smaller than the reply window of the state machine, and later commands wait', async () => {
    expect(DEFAULT_GATEWAY_LIMITS.maxInFlight * 2).toBeLessThanOrEqual(CLIENT_SESSION_WINDOW);
    const gateway = gatewayWith({ maxInFlight: 3 });
    gateway.routeChanged(route);
    for (let count = 0; count < 6; count += 1) watched(gateway.propose(body(), unsheddable));
    await settled();
    expect(route.sequences).toEqual([[1, 2, 3]]);
    // The limit of three commands in flight is counted from the oldest unanswered command. Command 1 is still
    // unanswered, so replies to commands 2 and 3 don't allow any further command to be sent.
    gateway.settled(2, reply);
    gateway.settled(3, reply);
    await settled();
    expect(route.sequences).toEqual([[1, 2, 3]]);
    gateway.settled(1, reply);
    await settled();
    expect(route.sequences).toEqual([
      [1, 2, 3],
      [4, 5, 6],
    ]);
  });

  it('acknowledgedBelow covers no sequence that is not settled', async () => {
    const gateway = gatewayWith();
    gateway.routeChanged(route);
    for (let count = 0; count < 3; count += 1) watched(gateway.propose(body(), unsheddable));
    await settled();
    gateway.settled(1, reply);
    gateway.settled(3, reply);
    watched(gateway.propose(body(), unsheddable));
    await settled();
    const [, last] = route.batches.map(({ commands }) => commands.at(-1));
    const { origin } = JSON.parse(Buffer.from(last ?? []).toString()) as CommandEnvelope;
    expect(origin).toEqual({ nodeId: 'c1', incarnation: 3, sequence: 4, acknowledgedBelow: 2 });
  });

  it('a backlog larger than a message goes out in several, one command at least in each', async () => {
    const gateway = gatewayWith({ maxBatchBytes: 500 });
    for (let count = 0; count < 5; count += 1) watched(gateway.propose(body('x'.repeat(200)), unsheddable));
    watched(gateway.propose(body('x'.repeat(2_000)), unsheddable));
    gateway.routeChanged(route);
    await settled();
    expect(route.sequences.flat()).toEqual([1, 2, 3, 4, 5, 6]);
    expect(route.batches.length).toBeGreaterThanOrEqual(3);
  });

  it('a command that cannot be encoded rejects its caller and does not block later commands', async () => {
    const gateway = gatewayWith({ maxInFlight: 1 });
    gateway.routeChanged(route);
    watched(gateway.propose(body(), unsheddable));
    const tooLarge = watched(gateway.propose(body('too large'), unsheddable));
    watched(gateway.propose(body(), unsheddable));
    await settled();
    expect(tooLarge.state).toBe('Error');
    gateway.settled(1, reply);
    await settled();
    expect(route.sequences).toEqual([[1], [2]]);
  });

  describe('time-outs', () => {
    it('a command that was never sent fails with noLeader, and is not proposed later', async () => {
      const gateway = gatewayWith();
      const answer = watched(gateway.propose(body(), { sheddable: false, timeoutMs: 100 }));
      clock.advance(100);
      await settled();
      expect(answer.state).toBe('noLeader');
      gateway.routeChanged(route);
      await settled();
      expect(route.batches).toEqual([]);
      expect(gateway.depth.pending).toBe(0);
    });

    it('a command that waited for room in the window fails as overloaded', async () => {
      const gateway = gatewayWith({ maxInFlight: 1 });
      gateway.routeChanged(route);
      watched(gateway.propose(body(), unsheddable));
      const answer = watched(gateway.propose(body(), { sheddable: false, timeoutMs: 100 }));
      clock.advance(100);
      await settled();
      expect(answer.state).toBe('overloaded');
    });

    it('a command that was sent fails with outcomeUnknown, and stays pending until it is applied', async () => {
      const gateway = gatewayWith();
      gateway.routeChanged(route);
      const answer = watched(gateway.propose(body(), { sheddable: true, timeoutMs: 100 }));
      await settled();
      clock.advance(100);
      await settled();
      expect(answer.state).toBe('outcomeUnknown');
      expect(gateway.depth.pending).toBe(1);
      const second = new TestRoute();
      gateway.routeChanged(second);
      await settled();
      expect(second.sequences).toEqual([[1]]);
      gateway.settled(1, reply);
      expect(gateway.depth.pending).toBe(0);
    });

    it('leave no timer behind once the command is settled', async () => {
      const gateway = gatewayWith();
      gateway.routeChanged(route);
      const answer = gateway.propose(body(), { sheddable: true, timeoutMs: 100 });
      gateway.settled(1, reply);
      clock.advance(1_000);
      expect(await answer).toBe(reply);
    });
  });

  describe('resend', () => {
    it('a command that later ones have overtaken is sent again after a while, the others are not', async () => {
      const gateway = gatewayWith();
      gateway.routeChanged(route);
      watched(gateway.propose(body(), unsheddable));
      await settled();
      for (let round = 0; round < 30; round += 1) {
        watched(gateway.propose(body(), unsheddable));
        await settled();
        clock.advance(100);
        gateway.settled(round + 2, reply);
      }
      await settled();
      expect(route.sequences.filter((batch) => batch.includes(1))).toHaveLength(2);
      expect(route.sequences.flat().filter((sequence) => sequence > 1)).toHaveLength(30);
    });

    it('nothing is sent again until this replica has caught up', async () => {
      let isCatchingUp = true;
      const gateway = gatewayWith({}, () => isCatchingUp);
      gateway.routeChanged(route);
      watched(gateway.propose(body(), unsheddable));
      await settled();
      clock.advance(60_000);
      await settled();
      expect(route.sequences).toEqual([[1]]);
      isCatchingUp = false;
      clock.advance(2_000);
      await settled();
      expect(route.sequences).toEqual([[1], [1]]);
    });

    it('old commands are not resent while the queue makes progress', async () => {
      const gateway = gatewayWith();
      gateway.routeChanged(route);
      for (let count = 0; count < 100; count += 1) watched(gateway.propose(body(), unsheddable));
      for (let sequence = 1; sequence <= 100; sequence += 1) {
        await settled();
        clock.advance(100);
        gateway.settled(sequence, reply);
      }
      expect(route.batches).toHaveLength(1);
    });

    it('when nothing at all is settled, the first commands are sent again, and the others once those have got through', async () => {
      const gateway = gatewayWith();
      gateway.routeChanged(route);
      for (let count = 0; count < 1_000; count += 1) watched(gateway.propose(body(), unsheddable));
      const sentWithin = async (ms: number): Promise<number> => {
        const before = route.sequences.flat().length;
        clock.advance(ms);
        await settled();
        return route.sequences.flat().length - before;
      };
      expect(await sentWithin(0)).toBe(1_000);
      expect(await sentWithin(2_000)).toBe(64);
      expect(await sentWithin(2_000)).toBe(64);
      expect(route.sequences.at(-1)).toEqual(Array.from({ length: 64 }, (_, at) => at + 1));
      for (let sequence = 1; sequence <= 64; sequence += 1) gateway.settled(sequence, reply);
      expect(await sentWithin(1_000)).toBe(1_000 - 64);
    });
  });

  describe('a command with the once option', () => {
    const once = { sheddable: false, once: true };

    it('is never sent to another leader, nor again to the same', async () => {
      const gateway = gatewayWith();
      gateway.routeChanged(route);
      const moved = watched(gateway.propose(body(), once));
      await settled();
      const second = new TestRoute();
      gateway.routeChanged(second);
      await settled();
      expect(moved.state).toBe('outcomeUnknown');
      const refused = watched(gateway.propose(body(), once));
      await settled();
      second.batches[0]?.onOutcome('unknown');
      await settled();
      expect(refused.state).toBe('outcomeUnknown');
      clock.advance(10_000);
      await settled();
      expect(second.sequences).toEqual([[2]]);
    });

    it('is not resent when no answer arrives', async () => {
      const gateway = gatewayWith();
      gateway.routeChanged(route);
      watched(gateway.propose(body(), once));
      await settled();
      clock.advance(10_000);
      await settled();
      expect(route.batches).toHaveLength(1);
    });
  });

  it('stop fails sent commands with outcomeUnknown and unsent ones with shuttingDown, and sends nothing more', async () => {
    const gateway = gatewayWith({ maxInFlight: 1 });
    gateway.routeChanged(route);
    const answers = [gateway.propose(body(), unsheddable), gateway.propose(body(), unsheddable)].map(watched);
    await settled();
    gateway.stop();
    gateway.stop();
    await settled();
    expect(answers.map(({ state }) => state)).toEqual(['outcomeUnknown', 'shuttingDown']);
    route.batches[0]?.onOutcome('unknown');
    gateway.routeChanged(new TestRoute());
    clock.advance(10_000);
    await settled();
    expect(route.batches).toHaveLength(1);
    await expect(gateway.propose(body(), unsheddable)).rejects.toBeInstanceOf(RequestRefusedError);
    expect(gateway.depth).toMatchObject({ pending: 0, bytes: 0 });
    expect(codeOf(await gateway.propose(body(), unsheddable).catch((error: unknown) => error))).toBe('shuttingDown');
  });
});
