import { EventEmitter } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Message } from '@synod/consensus';
import { apiError, rpcError } from '@synod/rpc';
import { VirtualClock } from '@synod/testkit';
import type { WirePaxosMessageInput } from '@synod/wire';
import { ballot, quiet, settled } from '../../testing/basics.spec-support.js';
import { CHOSEN_WAIT_MS, GROUP_SUPERSEDED, MAX_QUEUED_BYTES, PeerSender } from './peer-exchange.js';

class TestCall extends EventEmitter {
  readonly requests: WirePaxosMessageInput[][] = [];
  accepts = true;
  cancelled = false;
  /** The callbacks of the requests that are still in the stream's buffer. */
  private readonly buffered: (() => void)[] = [];

  get entryBytes(): number {
    const entries = this.requests.flat().flatMap(({ accept }) => accept?.entries ?? []);
    return entries.flatMap(({ entry }) => entry?.commands ?? []).reduce((sum, { length }) => sum + length, 0);
  }

  write({ messages }: { messages: WirePaxosMessageInput[] }, onWritten: () => void): boolean {
    this.requests.push(messages);
    this.buffered.push(onWritten);
    return this.accepts;
  }

  emptyBuffer(): void {
    for (const onWritten of this.buffered.splice(0)) onWritten();
  }

  cancel(): void {
    this.cancelled = true;
    this.emit('error', new Error('cancelled'));
  }
}

const MIB = 1024 * 1024;

const nextTick = () => new Promise((resolve) => process.nextTick(resolve));
const poll = (pollRound: number): Message => message({ type: 'poll', pollRound });
const accept = (bytes: number, slots = [1], { round = 1, chosenThroughSlot = 0 } = {}): Message =>
  message({
    type: 'accept',
    ballot: ballot(round),
    entries: slots.map((slot) => ({ slot, entry: { kind: 'commands', commands: [new Uint8Array(bytes)] } })),
    chosenThroughSlot,
  });

function message(body: Message['body']): Message {
  return { header: { formatVersion: 1, clusterId: 'k', groupId: 0, from: 'c1', to: 'c2', storageId: 's' }, body };
}

function setUp({ followersHaveCallers = true } = {}) {
  const clock = new VirtualClock();
  const calls: TestCall[] = [];
  const disconnected: string[] = [];
  const superseded: string[] = [];
  const sender = new PeerSender({
    peer: 'c2',
    open: () => {
      const call = new TestCall();
      calls.push(call);
      return call;
    },
    timers: clock,
    logger: quiet,
    followersHaveCallers: () => followersHaveCallers,
    disconnected: (peer) => disconnected.push(peer),
    received: () => undefined,
    superseded: (reason) => superseded.push(reason),
  });
  sender.start();
  const rounds = (call = calls.at(-1)) =>
    call?.requests.map((request) => request.map((wire) => wire.poll?.pollRound ?? wire.accept?.chosenThroughSlot));
  return { clock, sender, calls, disconnected, superseded, rounds };
}

describe('peer sender', () => {
  it('messages of one turn are one request', async () => {
    const { sender, rounds } = setUp();
    sender.send(poll(1));
    sender.send(poll(2));
    await settled();
    sender.send(poll(3));
    await settled();
    expect(rounds()).toEqual([[1, 2], [3]]);
  });

  it('the news that an entry is chosen waits for the end of the turn, unless another message takes it along', async () => {
    const { sender, calls } = setUp();
    const sizes = () => calls[0]?.requests.map(({ length }) => length);
    const chosen = message({ type: 'chosen', ballot: ballot(1), chosenThroughSlot: 1 });
    sender.send(chosen);
    await nextTick();
    expect(sizes()).toEqual([]);
    await nextTurn();
    expect(sizes()).toEqual([1]);
    sender.send(chosen);
    sender.send(accept(1));
    await nextTick();
    expect(sizes()).toEqual([1, 2]);
    await nextTurn();
    expect(sizes()).toEqual([1, 2]);
  });

  describe('while no follower has callers', () => {
    const chosen = (chosenThroughSlot: number) => message({ type: 'chosen', ballot: ballot(1), chosenThroughSlot });
    const acceptAfter = (chosenThroughSlot: number, round = 1) =>
      message({ type: 'accept', ballot: ballot(round), entries: [], chosenThroughSlot });

    it('the news that an entry is chosen is sent after a short wait', async () => {
      const { sender, calls, clock } = setUp({ followersHaveCallers: false });
      sender.send(chosen(1));
      sender.send(chosen(2));
      await settled();
      expect(calls[0]?.requests).toEqual([]);
      clock.advance(CHOSEN_WAIT_MS);
      expect(calls[0]?.requests).toMatchObject([[{ chosen: { chosenThroughSlot: 2 } }]]);
    });

    it('an accept replaces the waiting news only if it has the same ballot and says as much', async () => {
      const { sender, calls, clock } = setUp({ followersHaveCallers: false });
      for (const next of [acceptAfter(2), acceptAfter(1), acceptAfter(2, 2)]) {
        sender.send(chosen(2));
        sender.send(next);
        await settled();
      }
      clock.advance(CHOSEN_WAIT_MS);
      expect(calls[0]?.requests.map(({ length }) => length)).toEqual([1, 2, 2]);
    });

    it('a caller that arrives at a follower does not wait for the news', async () => {
      const { sender, calls } = setUp({ followersHaveCallers: false });
      sender.send(chosen(1));
      sender.sendWaiting();
      await settled();
      expect(calls[0]?.requests).toHaveLength(1);
    });
  });

  it('large messages are split into requests that the transport carries, in order', async () => {
    const { sender, calls } = setUp();
    for (let slot = 1; slot <= 10; slot += 1) sender.send(accept(MIB, [slot]));
    await settled();
    const sizes = calls[0]?.requests.map((request) => request.length) ?? [];
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(10);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(3);
  });

  it('a blocked stream is not written to until it drains, and messages beyond the queue limit are dropped', async () => {
    const { sender, calls, rounds } = setUp();
    const [call] = calls as [TestCall];
    call.accepts = false;
    sender.send(poll(0));
    await settled();
    for (let round = 1; round <= 5_000; round += 1) sender.send(poll(round));
    await settled();
    expect(rounds()).toEqual([[0]]);
    call.accepts = true;
    call.emit('drain');
    const sent = rounds()?.flat() ?? [];
    expect([sent.length, sent.at(-1)]).toEqual([1 + 4_096, 4_096]);
  });

  it('drops entries beyond a limit in bytes while the stream is blocked, but not small messages', async () => {
    const { sender, calls } = setUp();
    const [call] = calls as [TestCall];
    call.accepts = false;
    sender.send(poll(0));
    await settled();
    for (let slot = 1; slot <= 12; slot += 1) sender.send(accept(MAX_QUEUED_BYTES / 10, [slot]));
    sender.send(poll(1));
    call.accepts = true;
    call.emit('drain');
    expect(call.requests.flat()).toHaveLength(1 + 10 + 1);

    sender.send(accept(MAX_QUEUED_BYTES / 10, [11]));
    await settled();
    expect(call.entryBytes).toBe((11 * MAX_QUEUED_BYTES) / 10);
  });

  it("sends no second copy of an entry that waits in its queue or in the stream's buffer", async () => {
    const { sender, calls } = setUp();
    const [call] = calls as [TestCall];
    call.accepts = false;
    for (let resend = 0; resend < 5; resend += 1) {
      for (const slot of [1, 2, 3]) sender.send(accept(2 * MIB, [slot]));
      await settled();
    }
    expect(call.entryBytes).toBe(2 * MIB);
    call.accepts = true;
    call.emit('drain');
    expect(call.entryBytes).toBe(3 * 2 * MIB);
  });

  it('sends the other entries of a resent message, and its news of chosen slots', async () => {
    const { sender, calls } = setUp();
    sender.send(accept(1, [2]));
    sender.send(accept(1, [2, 3]));
    sender.send(accept(1, [2, 3], { chosenThroughSlot: 1 }));
    await settled();
    expect(calls[0]?.requests.flat().map(({ accept }) => accept)).toMatchObject([
      { entries: [{ slot: 2 }] },
      { entries: [{ slot: 3 }] },
      { entries: [], chosenThroughSlot: 1 },
    ]);
  });

  it('sends an entry again once its first copy has left, because the peer may have dropped it', async () => {
    const { sender, calls } = setUp();
    sender.send(accept(MIB));
    await settled();
    calls[0]?.emptyBuffer();
    sender.send(accept(MIB));
    await settled();
    expect(calls[0]?.entryBytes).toBe(2 * MIB);
  });

  it('sends an entry again, and only once, after its first copy was lost with a broken stream', async () => {
    const { sender, calls, clock } = setUp();
    sender.send(accept(MIB));
    await settled();
    calls[0]?.emit('error', new Error('reset'));
    clock.advance(100);
    sender.send(accept(MIB));
    calls[0]?.emptyBuffer();
    sender.send(accept(MIB));
    await settled();
    expect(calls[1]?.entryBytes).toBe(MIB);
  });

  it('sends the entry of a new ballot although that slot is queued for an older one', async () => {
    const { sender, calls } = setUp();
    sender.send(accept(MIB));
    sender.send(accept(MIB, [1], { round: 2 }));
    await settled();
    expect(calls[0]?.entryBytes).toBe(2 * MIB);
  });

  it('a late drain event from a broken stream does not unblock its replacement', async () => {
    const { clock, sender, calls, rounds } = setUp();
    calls[0]?.emit('error', new Error('reset'));
    clock.advance(100);
    const [old, call] = calls as [TestCall, TestCall];
    call.accepts = false;
    sender.send(poll(1));
    await settled();
    sender.send(poll(2));
    old.emit('drain');
    expect(rounds()).toEqual([[1]]);
  });

  it('a broken stream is reported once, drops its queue, and reconnects after a delay', async () => {
    const { clock, sender, calls, disconnected, rounds } = setUp();
    sender.send(poll(1));
    calls[0]?.emit('error', new Error('reset'));
    calls[0]?.emit('end');
    sender.send(poll(2));
    await settled();
    expect([disconnected, rounds()]).toEqual([['c2'], []]);
    clock.advance(100);
    sender.send(poll(3));
    await settled();
    expect([calls.length, rounds()]).toEqual([2, [[3]]]);
  });

  it('an unreachable peer is reported once across retries, and again after it has reconnected and left', () => {
    const { clock, calls, disconnected } = setUp();
    const breakLast = () => {
      calls.at(-1)?.emit('error', new Error('refused'));
      clock.advance(100);
    };
    for (let tries = 0; tries < 5; tries += 1) breakLast();
    expect([calls.length, disconnected]).toEqual([6, ['c2']]);
    calls.at(-1)?.emit('metadata');
    breakLast();
    breakLast();
    expect(disconnected).toEqual(['c2', 'c2']);
  });

  it('stop cancels the stream without reporting it or reconnecting', async () => {
    const { clock, sender, calls, disconnected } = setUp();
    sender.stop();
    clock.advance(10_000);
    sender.send(poll(1));
    await settled();
    expect([calls.length, calls[0]?.cancelled, disconnected]).toEqual([1, true, []]);
  });

  it('only a GROUP_SUPERSEDED error reports that the group was replaced', () => {
    const { clock, calls, superseded } = setUp();
    calls[0]?.emit('error', rpcError('UNAVAILABLE', 'SHUTTING_DOWN', 'it stops'));
    clock.advance(1_000);
    expect(superseded).toEqual([]);
    calls[1]?.emit('error', apiError(GROUP_SUPERSEDED, 'k is k2 now'));
    expect(superseded).toEqual(['k is k2 now']);
  });
});
