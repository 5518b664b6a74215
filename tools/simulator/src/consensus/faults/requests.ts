import { MESSAGE_FORMAT_VERSION } from '@synod/consensus';
import type { Ballot, Message, MessageBody, MessageHeader } from '@synod/consensus';
import type { SeededRandom } from '@synod/testkit';
import type { SimulatedHost } from '../cluster/host.js';
import { GROUP_ID } from '../cluster/identity.js';
import { changesMembers } from '../plan/plan.js';
import type { InjectFault, FaultContext } from './context.js';
import { leaders, present } from './targets.js';

type RequestKind = 'transfer' | 'strangers';

/** The ballot round of forged messages. Real rounds stay far lower, so a node that accepts a forgery stands out. */
const STRANGER_ROUND = 1_000_000;

export const REQUESTS: Readonly<Record<RequestKind, InjectFault>> = {
  transfer: (context) => {
    const [leader] = leaders(context);
    if (leader === undefined) return undefined;
    const { random } = context;
    const to = random.chance(0.5) ? undefined : random.pick(present(context)).nodeId;
    leader.input({ type: 'transferLeadership', transferId: random.integer(1, 1_000_000), to });
    return () => undefined;
  },
  strangers: (context) => {
    const { clock, random } = context;
    let stopped = false;
    const speak = (): void => {
      if (stopped) return;
      for (const host of present(context)) if (host.alive) sendAsStranger(context, host);
      clock.after(random.between(5, 60), speak);
    };
    speak();
    return () => (stopped = true);
  },
};

/**
 * Sends a forged message that the receiving host must reject. The message has one wrong header field: the cluster, the
 * group, the sender, the format version, the recipient, or the id of the sender's data directory.
 */
function sendAsStranger(context: FaultContext, to: SimulatedHost): void {
  const { random, network, events } = context;
  const others = context.hosts.filter((host) => host !== to);
  const posed = random.pick(others.length > 0 ? others : [to]);
  const honest: MessageHeader = {
    formatVersion: MESSAGE_FORMAT_VERSION,
    clusterId: context.lineage.present.origin.clusterId,
    groupId: GROUP_ID,
    from: posed.nodeId,
    to: to.nodeId,
    storageId: posed.storageId,
  };
  const lies: MessageHeader[] = [
    { ...honest, clusterId: 'another' },
    { ...honest, groupId: 7 },
    { ...honest, formatVersion: MESSAGE_FORMAT_VERSION + 1 },
    { ...honest, to: 'stranger' },
  ];
  // Forge an unknown sender only in runs without membership changes. In other runs, a lagging node rightly accepts
  // unknown senders, because they may be members that it hasn't heard of yet.
  if (!changesMembers(context.plan.injections)) lies.push({ ...honest, from: 'stranger' });
  // Forge the id of the sender's data directory (`storageId`) only if the recipient knows the real id. Otherwise the
  // recipient couldn't detect the forgery.
  if (posed !== to && to.knowsDiskOf(posed)) {
    lies.push({ ...honest, storageId: 'another-disk' }, { ...honest, storageId: 'another-disk' });
  }
  const header = random.pick(lies);
  const message: Message = { header, body: bodyOf(random, header.from, to) };
  events.add('strangersSpoke');
  network.send('stranger', to.nodeId, { kind: 'core', message });
}

function bodyOf(random: SeededRandom, from: string, to: SimulatedHost): MessageBody {
  const ballot: Ballot = { round: STRANGER_ROUND, priority: 0, nodeId: from };
  const slot = to.appliedSlot + random.integer(1, 5);
  const entry = { kind: 'noop' as const };
  return random.pick<MessageBody>([
    { type: 'poll', pollRound: 1 },
    { type: 'prepare', ballot, fromSlot: 1 },
    { type: 'accept', ballot, entries: [{ slot, entry }], chosenThroughSlot: slot },
    { type: 'chosen', ballot, chosenThroughSlot: slot },
    { type: 'confirm', ballot, confirmRound: 1 },
    { type: 'fetched', ballot, entries: [{ slot, entry }], chosenThroughSlot: slot, trimmedThroughSlot: 0 },
    { type: 'nacked', ballot: { ...ballot, nodeId: to.nodeId }, promised: ballot },
  ]);
}
