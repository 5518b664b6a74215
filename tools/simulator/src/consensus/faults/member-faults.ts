import type { InjectFault, FaultContext } from './context.js';
import { cutOff } from './network-faults.js';
import { crash } from './process-faults.js';
import { leaders, victim } from './targets.js';

type MemberKind =
  | 'addMember'
  | 'removeMember'
  | 'removeLeader'
  | 'replaceMember'
  | 'resize'
  | 'crashChanging'
  | 'splitChanging';

/** The most voting members in a simulated group. Larger groups are unrealistic and slow to simulate. */
const MAX_VOTERS = 5;
const SIZES = [1, 3, 5];
/**
 * How often the simulator checks whether the moment has come to inject a fault during a membership change. The interval
 * is short, because such a change takes only a few milliseconds.
 */
const WATCH_EVERY_MS = 0.3;

/**
 * The faults that change the group's membership. The simulated operator carries them out. Unlike other faults, they are
 * never undone.
 */
export const MEMBER_FAULTS: Readonly<Record<MemberKind, InjectFault>> = {
  addMember: ({ operator }) => {
    if (operator.voters.length >= MAX_VOTERS) return undefined;
    return done(() => operator.join());
  },
  removeMember: ({ operator, random }) => {
    const { voters } = operator;
    if (voters.length < 2) return undefined;
    return done(() => operator.leave(random.pick(voters), true));
  },
  removeLeader: (context) => {
    const [leader] = leaders(context).filter(({ nodeId }) => context.operator.voters.includes(nodeId));
    if (leader === undefined || context.operator.voters.length < 2) return undefined;
    return done(() => context.operator.leave(leader.nodeId, false));
  },
  replaceMember,
  resize: ({ operator, random }) => {
    const { voters } = operator;
    const size = random.pick(SIZES.filter((it) => it !== voters.length));
    for (let count = voters.length; count < size; count += 1) operator.join();
    for (const nodeId of random.shuffle(voters).slice(size)) operator.leave(nodeId, true);
    return () => undefined;
  },
  crashChanging,
  splitChanging,
};

/**
 * Adds or removes a member, and crashes the leader after it has proposed the change but before the change is chosen.
 */
function crashChanging(context: FaultContext): () => void {
  const { checker, hosts, operator, random } = context;
  const { voters } = operator;
  const comes = voters.length < 3 || (voters.length < MAX_VOTERS && random.chance(0.6));
  if (comes) operator.join(voters.length > 0 && random.chance(0.5) ? random.pick(voters) : undefined);
  else operator.leave(random.pick(voters), false);
  return injectWhenPossible(context, () => {
    const leader = hosts.find(({ nodeId, alive }) => alive && nodeId === checker.changingLeader);
    return leader === undefined ? undefined : crash(context, [leader]);
  });
}

/**
 * Replaces some healthy members with new ones. As soon as the change is chosen, splits the network: the leader and the
 * new members on one side, and the other old members on the other. Those old members haven't heard of the change and
 * are a majority of the old group. This tests that they can't choose conflicting values.
 */
function splitChanging(context: FaultContext): (() => void) | undefined {
  const { checker, hosts, operator, random } = context;
  const [leader] = leaders(context);
  const followers = operator.voters.filter((nodeId) => nodeId !== leader?.nodeId);
  if (leader === undefined || followers.length < 2) return undefined;
  for (const nodeId of random.shuffle(followers).slice(0, followers.length / 2)) operator.join(nodeId);
  const before = checker.members.latest;
  return injectWhenPossible(context, () => {
    const came = [...checker.members.latest.voters].filter((nodeId) => !before.voters.has(nodeId));
    if (came.length === 0) return undefined;
    const side = hosts.filter(({ leads, nodeId }) => leads || came.includes(nodeId));
    return cutOff(context, side);
  });
}

/**
 * Calls `begin` repeatedly until it succeeds in injecting a fault. On success, `begin` returns a function that undoes
 * the fault. The function returned here stops the polling, and undoes the fault if one was injected.
 */
function injectWhenPossible({ clock }: FaultContext, begin: () => (() => void) | undefined): () => void {
  let end: (() => void) | undefined;
  let isOver = false;
  const watch = (): void => {
    if (isOver) return;
    end = begin();
    if (end === undefined) clock.after(WATCH_EVERY_MS, watch);
  };
  watch();
  return () => {
    isOver = true;
    end?.();
  };
}

/**
 * Replaces a voting member that has lost its disk with a new member. If no voting member has lost its disk, wipes one
 * member's disk first.
 */
function replaceMember(context: FaultContext): (() => void) | undefined {
  const { durability, hosts, operator } = context;
  const isVoter = ({ nodeId }: { readonly nodeId: string }): boolean => operator.voters.includes(nodeId);
  let lost = hosts.find((host) => !host.genuine && isVoter(host));
  if (lost === undefined) {
    lost = victim(context);
    if (lost === undefined || !isVoter(lost)) return undefined;
    lost.wipe();
    context.notice(lost, hosts);
    durability.expectGoodCopies(`the disk of ${lost.nodeId} is lost for good`);
  }
  const { nodeId } = lost;
  return done(() => operator.join(nodeId));
}

function done(request: () => void): () => void {
  request();
  return () => undefined;
}
