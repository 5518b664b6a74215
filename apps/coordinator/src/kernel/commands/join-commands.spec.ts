import { decodeCommands, encodeCommand, MAX_JOINED_COMMANDS, stampCommand } from '@synod/contracts';
import { createJobsStateMachine, MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command, CommandReply, SubmitJobs } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { aSpec, quiet, settled, watched } from '../../testing/basics.spec-support.js';
import { ReplicatedState, repliesTo } from '../state/replicated-state.js';
import { CommandGateway } from './command-gateway.js';
import type { SendOutcome } from './command-route.js';
import { DEFAULT_GATEWAY_LIMITS } from './gateway-options.js';
import { MAX_JOINABLE_BYTES } from './join-commands.js';
import { encoded } from './outgoing-command.js';

const CANCELLATION: Command = { type: 'cancelJob', jobId: 'j', reason: '' };

function submission(idempotencyKey = '', payload = ''): SubmitJobs {
  return { type: 'submitJobs', specs: [aSpec({ task: { kind: 'handler', handler: 'h', payload } })], idempotencyKey };
}

/** A gateway whose batches are recorded, and applied to a real state machine on request. */
class TestSender {
  readonly clock = new VirtualClock();
  readonly state = new ReplicatedState(createJobsStateMachine(), decodeCommands);
  readonly batches: { readonly items: readonly Uint8Array[]; readonly onOutcome: (outcome: SendOutcome) => void }[] =
    [];
  readonly gateway: CommandGateway;

  constructor() {
    const { clock } = this;
    this.gateway = new CommandGateway(
      { groupId: 0, nodeId: 'c1', incarnation: 1, ...DEFAULT_GATEWAY_LIMITS },
      { clock, timers: clock, logger: quiet, encode: encodeCommand, view: this.state.view, isCatchingUp: () => false },
    );
    const origin = { nodeId: 'c2', incarnation: 1, sequence: 1, acknowledgedBelow: 1 };
    const body = { type: 'setFeatureLevel', level: MIN_SERVING_LEVEL } as const;
    this.state.machine.apply(1, [
      { groupId: 0, version: 1, stampMs: 1, principal: '', traceContext: '', origin, body },
    ]);
    this.reconnect();
    this.state.onApplied((applied, envelopes) => {
      for (const { sequence, reply } of repliesTo('c1', 1, applied, envelopes)) this.gateway.settled(sequence, reply);
    });
  }

  reconnect(): void {
    this.gateway.routeChanged({
      send: (items, onOutcome) => void this.batches.push({ items: items.map(encoded), onOutcome }),
    });
  }

  propose(command: Command, sheddable = true): Promise<CommandReply> {
    return this.gateway.propose(command, { sheddable });
  }

  /** Returns the sequence numbers in each item of the latest batch. */
  async sent(): Promise<number[][]> {
    await settled();
    const items = this.batches.at(-1)?.items ?? [];
    return items.map((item) => decodeCommands(item).map(({ origin }) => origin.sequence));
  }

  applyAllBatches(): void {
    for (const { items } of this.batches) {
      const commands = items.map((item) => stampCommand(item, 1));
      this.state.apply(this.state.appliedSlot + 1, { kind: 'commands', commands });
    }
  }
}

describe('joining submissions', () => {
  it('joins only neighbours that submit one small job each, and keeps the order', async () => {
    const sender = new TestSender();
    const small = submission();
    const large = submission('', 'x'.repeat(2 * MAX_JOINABLE_BYTES));
    const several = { ...small, specs: [aSpec(), aSpec()] };
    for (const command of [small, small, CANCELLATION, small, large, several, small, small]) {
      void sender.propose(command);
    }
    expect(await sender.sent()).toEqual([[1, 2], [3], [4], [5], [6], [7, 8]]);
  });

  it('fits the largest joinable submissions in log entries', async () => {
    const sender = new TestSender();
    for (let index = 0; index <= MAX_JOINED_COMMANDS; index += 1) {
      const labels = { text: String(index).padEnd(MAX_JOINABLE_BYTES - 500, '\u0001') };
      void sender.propose({ ...submission(), specs: [aSpec({ labels })] });
    }
    await settled();
    const items = sender.batches.flatMap((batch) => batch.items);
    expect(items.map((item) => decodeCommands(item).length)).toEqual([MAX_JOINED_COMMANDS, 1]);
    expect(items[0]?.length).toBeLessThan(2 * 2 ** 20);
  });

  it('gives each joined submission its own outcome, once, although it is resent with other neighbours', async () => {
    const sender = new TestSender();
    const replies = [submission('a'), submission('a', 'AAAA'), submission('a')].map((it) => sender.propose(it));
    expect(await sender.sent()).toEqual([[1, 2, 3]]);
    sender.reconnect();
    replies.push(sender.propose(submission()));
    expect(await sender.sent()).toEqual([[1, 2, 3, 4]]);
    sender.applyAllBatches();
    expect(await Promise.all(replies)).toMatchObject([
      { type: 'jobsSubmitted', replayed: false },
      { type: 'refused', refusal: { code: 'idempotencyKeyReused' } },
      { type: 'jobsSubmitted', replayed: true },
      { type: 'jobsSubmitted', replayed: false },
    ]);
    expect(sender.state.view.counts().ready).toBe(2);
    expect(sender.gateway.depth).toEqual({ pending: 0, unsent: 0, bytes: 0 });
  });

  it('does not resend a refused submission with the neighbour that is resent', async () => {
    const sender = new TestSender();
    const shed = watched(sender.propose(submission()));
    void sender.propose(submission(), false);
    expect(await sender.sent()).toEqual([[1, 2]]);
    sender.batches[0]?.onOutcome('shed');
    sender.reconnect();
    expect(await sender.sent()).toEqual([[2]]);
    expect(shed.state).toBe('overloaded');
  });
});
