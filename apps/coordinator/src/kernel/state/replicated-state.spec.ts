import { createJobsStateMachine } from '@synod/jobs';
import type { CommandEnvelope } from '@synod/jobs';
import { aSpec, stateOf } from '../../testing/basics.spec-support.js';
import { ReplicatedState, repliesTo } from './replicated-state.js';

describe('replicated state', () => {
  function setUp() {
    const decode = (bytes: Uint8Array) => [JSON.parse(Buffer.from(bytes).toString()) as CommandEnvelope];
    return new ReplicatedState(createJobsStateMachine(), decode);
  }

  const command = (nodeId: string, incarnation: number, sequence: number): Uint8Array => {
    const origin = { nodeId, incarnation, sequence, acknowledgedBelow: 1 };
    const body = { type: 'submitJobs', specs: [aSpec()], idempotencyKey: '' };
    return Buffer.from(
      JSON.stringify({ groupId: 0, version: 1, stampMs: 1, principal: '', traceContext: '', origin, body }),
    );
  };

  it('a wait for a slot ends when it is applied, at once when it is already', async () => {
    const state = setUp();
    const wait = state.appliedThrough(2);
    state.apply(1, { kind: 'noop' });
    expect(await stateOf(wait)).toBe('pending');
    state.apply(2, { kind: 'noop' });
    expect(await stateOf(wait)).toBe('resolved');
    await state.appliedThrough(1);
  });

  it('I5: no slot twice, none left out', () => {
    const state = setUp();
    state.apply(1, { kind: 'noop' });
    expect(() => {
      state.apply(1, { kind: 'noop' });
    }).toThrow('I5');
    expect(() => {
      state.apply(3, { kind: 'noop' });
    }).toThrow('I5');
  });

  it('an entry that throws names its slot, the command that threw and its caller, and marks the state as failed', () => {
    const state = setUp();
    const caller = { address: '10.0.0.7', tokenId: 't1', trusted: true };
    const broken = JSON.parse(Buffer.from(command('c2', 1, 1)).toString()) as CommandEnvelope;
    const body = { type: 'cancelJob', jobId: null };
    const commands = [
      command('c1', 1, 1),
      Buffer.from(JSON.stringify({ ...broken, principal: 'anna\n', caller, body })),
      command('c1', 1, 2),
    ];
    expect(() => state.apply(1, { kind: 'commands', commands })).toThrow(
      "slot 1 can't be applied: command 2 of 3, cancelJob from anna  at 10.0.0.7 with token t1, through c2, failed (",
    );
    expect(state.hasFailed).toBe(true);
  });

  it('a command that cannot be decoded fails its entry in the same way', () => {
    const commands = [command('c1', 1, 1), Buffer.from('no command')];
    expect(() => setUp().apply(1, { kind: 'commands', commands })).toThrow(
      "slot 1 can't be applied: decoding command 2 of 2 failed (",
    );
  });

  it('replies go to the incarnation of the node that asked, and to no other', () => {
    const state = setUp();
    const seen: object[] = [];
    state.onApplied((applied, envelopes) => seen.push(repliesTo('c1', 2, applied, envelopes)));
    state.apply(1, { kind: 'commands', commands: [command('c1', 2, 1), command('c2', 2, 1), command('c1', 2, 2)] });
    state.apply(2, { kind: 'commands', commands: [command('c1', 3, 1)] });
    expect(seen).toMatchObject([[{ sequence: 1 }, { sequence: 2 }], []]);
  });
});
