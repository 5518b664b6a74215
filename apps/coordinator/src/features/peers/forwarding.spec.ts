import { VirtualClock } from '@synod/testkit';
import { loadWire } from '@synod/wire';
import { LeaderProposals } from '../../kernel/commands/leader-proposals.js';
import { ballot } from '../../testing/basics.spec-support.js';
import { answerForwarded, isForCaller } from './forwarding.js';
import type { ForwardingModules } from './forwarding.js';

describe('forwarded requests at the leader', () => {
  function setUp(serving = true) {
    const order: string[] = [];
    const reads: { resolve: (slot: number) => void; reject: (error: Error) => void }[] = [];
    let held = ballot(3);
    const proposals = new LeaderProposals({
      clock: new VirtualClock(),
      propose: (batch) => {
        order.push(`propose ${String(batch.length)}`);
        proposed.push(...batch.map(({ proposalId }) => proposalId));
      },
      stamp: (command) => command,
    });
    const proposed: number[] = [];
    const modules: ForwardingModules = {
      serving: () => serving,
      ballot: () => held,
      leader: () => 'c2',
      proposals,
      read: (promise) => {
        order.push(promise === undefined ? 'round' : `confirmed by ${promise.nodeId}`);
        return new Promise((resolve, reject) => reads.push({ resolve, reject }));
      },
      heard: (workerId) => order.push(`heard ${workerId}`),
      gone: (workerId) => order.push(`gone ${workerId}`),
      coordinatorOf: () => 'c3',
      compareStates: (nodeId, hashes) => {
        order.push(`${nodeId} has ${hashes.map(({ slot, hash }) => `${hash} at ${String(slot)}`).join()}`);
        return [{ slot: 1_000, hash: 'aa' }];
      },
      workersHeard: (workerId) => [{ workerId: workerId ?? 'w1', heardAgoMs: 120.4, eligible: true, load: undefined }],
      nodesRenewed: (renewals) => order.push(`renewed ${renewals.map(({ nodeId }) => nodeId).join()}`),
    };
    const ask = (fields: object) =>
      answerForwarded(modules, {
        requestId: '1',
        commands: null,
        readIndex: null,
        heartbeats: null,
        stateHashes: null,
        workersHeard: null,
        promise: null,
        ...fields,
      });
    const depose = (): void => {
      held = ballot(4, 'c2');
    };
    return { ask, order, reads, proposals, proposed, depose };
  }
  const beat = (workerId: string) => ({ workerId, incarnation: '1', sequence: '1' });
  const relayed = { heartbeats: { heartbeats: [beat('w1')], disconnected: [beat('w1')], nodes: [beat('n1')] } };

  it('P8: heartbeats are recorded on arrival, and confirmed by a round that starts afterwards', async () => {
    const { ask, order, reads } = setUp();
    const answer = ask(relayed);
    // One message reports both a disconnect and a heartbeat of worker w1. The disconnect must be handled first, so that
    // w1 ends up counted as connected.
    expect(order).toEqual(['gone w1', 'heard w1', 'renewed n1', 'round']);
    reads[0]?.resolve(1);
    expect(await answer).toMatchObject({ heartbeatsConfirmed: { heartbeats: [beat('w1')], leader: { round: 3 } } });
  });

  it.each([
    ['counts if the follower holds the session', 'c3', ['gone w1']],
    ['is ignored if the worker has opened a session elsewhere', 'c2', []],
  ])('a disconnect that a follower reports %s', (_case, nodeId, expected) => {
    const { ask, order } = setUp();
    void ask({ ...relayed, promise: { nodeId, storageId: 's', ballot: { round: 3, priority: 0, nodeId: 'c1' } } });
    expect(order.filter((step) => step.startsWith('gone'))).toEqual(expected);
  });

  it('P8: a leadership that ended meanwhile confirms nothing, and lends its successor no confirmation', async () => {
    const { ask, reads, depose } = setUp();
    const answers = [ask(relayed), ask(relayed)];
    depose();
    reads[0]?.resolve(1);
    reads[1]?.reject(new Error('not leading'));
    for (const { error } of await Promise.all(answers)) expect(error?.code).toBe(9);
  });

  it('heartbeat information about workers is returned immediately, without a quorum round', async () => {
    const { ask, order } = setUp();
    const one = await ask({ workersHeard: { workerId: 'w7' } });
    expect(one.workersHeard?.workers).toEqual([{ workerId: 'w7', heardAgoMs: 120, eligible: true }]);
    expect((await ask({ workersHeard: { workerId: '' } })).workersHeard?.workers).toHaveLength(1);
    expect(order).toEqual([]);
  });

  it('a coordinator that is not serving as leader refuses every request', async () => {
    const { ask, order } = setUp(false);
    for (const fields of [
      { commands: { commands: [] } },
      { readIndex: {} },
      relayed,
      { workersHeard: { workerId: '' } },
    ]) {
      expect((await ask(fields)).error?.code).toBe(9);
    }
    expect(order).toEqual([]);
  });

  it('commands: applied, shed, or of unknown outcome', async () => {
    const { ask, proposals, proposed } = setUp();
    const commands = { commands: { commands: [Buffer.from('a')] } };
    const answers = [ask(commands), ask(commands), ask(commands)];
    const [first = 0, second = 0, third = 0] = proposed;
    proposals.applied([first]);
    proposals.refused([second], 'overloaded');
    proposals.refused([third], 'leadershipLost');
    const [applied, shed, unknown] = await Promise.all(answers);
    expect(applied?.commandsProposed).toEqual({});
    expect([shed?.error?.code, unknown?.error?.code]).toEqual([8, 14]);
  });

  it('a read is answered with the read point', async () => {
    const { ask, order, reads } = setUp();
    const answer = ask({ readIndex: {} });
    reads[0]?.resolve(17);
    expect(await answer).toMatchObject({ readIndexed: { appliedSlot: '17' } });
    void ask({ readIndex: {}, promise: { nodeId: 'c1', storageId: 's', ballot: ballot(3) } });
    expect(order).toEqual(['round', 'confirmed by c1']);
  });
});

it("commands, reads and workers' heartbeats count as callers at a follower, and its own routine requests do not", () => {
  const codec = loadWire().messages.ForwardRequest;
  const marks = [{ workerId: 'w1', incarnation: 1, sequence: 1 }];
  const ofCallers = [{ commands: { commands: [] } }, { readIndex: {} }, { heartbeats: { heartbeats: marks } }];
  const routine = [{ heartbeats: { nodes: marks } }, { stateHashes: { nodeId: 'c2' } }];
  const counted = [...ofCallers, ...routine].filter((request) =>
    isForCaller(codec.deserialize(codec.serialize(request))),
  );
  expect(counted).toEqual(ofCallers);
});
