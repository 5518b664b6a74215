/** The faults and operator requests that a plan can inject. */
export const INJECTED_KINDS = [
  'crash',
  'crashLeader',
  'lossyLeaderCrash',
  'crashAll',
  'pause',
  'unhealthy',
  'isolate',
  'isolateLeader',
  'split',
  'oneWay',
  'hub',
  'chain',
  'clog',
  'slowDisk',
  'hungDisk',
  'failedFlush',
  'failThenSucceed',
  'fullDisk',
  'flipLog',
  'flipVotes',
  'flipImage',
  'vanish',
  'lyingDisk',
  'wrongClock',
  'wrongLeaderClock',
  'strangers',
  'transfer',
  'crashServer',
  'addMember',
  'removeMember',
  'removeLeader',
  'replaceMember',
  'resize',
  'crashChanging',
  'splitChanging',
  'recover',
  'restore',
] as const;

export type InjectedKind = (typeof INJECTED_KINDS)[number];

/**
 * Network and clock faults that act continuously, rather than at one moment. If a simulation run uses one of them, it
 * is active from the start of the run.
 */
export const NOISE_KINDS = ['loss', 'duplication', 'reordering', 'replay', 'clockRate'] as const;

/** The fault kinds that change the group's membership. */
export const MEMBER_KINDS: ReadonlySet<string> = new Set<InjectedKind>([
  'addMember',
  'removeMember',
  'removeLeader',
  'replaceMember',
  'resize',
  'crashChanging',
  'splitChanging',
  'recover',
  'restore',
]);

/**
 * The faults after which the whole consensus group is replaced by a new group, built from a surviving disk or from a
 * backup.
 */
export const DISASTERS = ['recover', 'restore'] as const;

/**
 * The faults that strike during a membership change. Each must first wait for a change to begin, so it is given more
 * time than other faults.
 */
export const LASTING_KINDS: ReadonlySet<string> = new Set<InjectedKind>(['crashChanging', 'splitChanging']);

/** The fault kinds that usually cause a leader change. */
export const LEADER_KINDS = [
  'crashLeader',
  'isolateLeader',
  'lossyLeaderCrash',
  'transfer',
  'wrongLeaderClock',
] as const;

/**
 * The faults that are never injected into a single-node cluster. Each either involves other nodes, or would damage the
 * cluster's only copy of the data.
 */
export const NEEDS_PEERS: ReadonlySet<InjectedKind> = new Set<InjectedKind>([
  'lossyLeaderCrash',
  'isolate',
  'isolateLeader',
  'split',
  'oneWay',
  'hub',
  'chain',
  'clog',
  'flipLog',
  'flipVotes',
  'flipImage',
  'vanish',
  'lyingDisk',
  'wrongClock',
  'wrongLeaderClock',
  'transfer',
  'crashServer',
  'splitChanging',
]);

/** The fault kinds whose preconditions are rarely met. They are picked twice as often to compensate. */
export const SELDOM_POSSIBLE: ReadonlySet<InjectedKind> = new Set<InjectedKind>([
  'flipImage',
  'flipLog',
  'crashServer',
]);

/** A description of each fault kind, for the simulator's reports. */
export const FAULT_DESCRIPTIONS: Readonly<Record<InjectedKind | (typeof NOISE_KINDS)[number], string>> = {
  crash: 'a node crashes and restarts',
  crashLeader: 'the leader crashes and restarts',
  lossyLeaderCrash: "the leader's messages get lost under a surge of commands, then it crashes",
  crashAll: 'all nodes crash at once',
  pause: 'a process is paused for a while',
  unhealthy: 'a host reports that it is unhealthy',
  isolate: 'a node is cut off',
  isolateLeader: 'the leader is cut off',
  split: 'the nodes are split into two halves',
  oneWay: 'one direction of links is cut',
  hub: 'one node alone reaches all others',
  chain: 'each node reaches its neighbours only',
  clog: "a node's links hold messages back, and release them later",
  slowDisk: 'a disk is slow',
  hungDisk: 'a disk hangs for a while',
  failedFlush: 'a flush fails, its writes lost or kept',
  failThenSucceed: 'a flush fails and later ones succeed',
  fullDisk: 'a disk is full, and has room again later',
  flipLog: 'bits flip in records of the log; sometimes in the records that a crashed node is missing',
  flipVotes: 'bits flip in one vote of a bare quorum while its other members are down',
  flipImage: 'bits flip in the checkpoint',
  vanish: 'a disk is lost; the node comes back empty under its old id',
  lyingDisk: 'a disk acknowledges early; some of the time power fails before it is durable',
  wrongClock: "a node's wall clock is set wrong",
  wrongLeaderClock: "the leader's wall clock is set wrong",
  strangers: 'messages of other clusters, unknown nodes and wrong disks arrive',
  transfer: 'an operator asks the leader to hand over',
  crashServer:
    'the node that serves a snapshot crashes, or the leader during an install, or the receiver before it trims its log',
  addMember: 'a member is added',
  removeMember: 'a member is removed',
  removeLeader: 'the leader is removed',
  replaceMember: 'a disk is lost, and its node replaced by another with a new one',
  resize: 'the group grows or shrinks, to one, three or five members',
  crashChanging: 'the leader crashes while it changes the members',
  splitChanging: 'members are replaced, and the leader with the new ones is cut off from the old ones',
  recover: 'a group is recovered from one or more surviving members; the others come back later',
  restore: 'a group is lost, and restored from a backup; its members come back later',
  loss: 'messages lost',
  duplication: 'messages delivered twice',
  reordering: 'messages that overtook others',
  replay: 'messages delivered again long after',
  clockRate: 'runs whose clocks run fast or slow, by up to 15 %',
};
