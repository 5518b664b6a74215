import type { FlushFailure } from '@synod/testkit';
import type { SimulatedHost } from '../cluster/host.js';
import type { InjectFault, FaultContext } from './context.js';
import { anyone, on, present, victim } from './targets.js';

type DiskKind =
  | 'slowDisk'
  | 'hungDisk'
  | 'failedFlush'
  | 'failThenSucceed'
  | 'fullDisk'
  | 'flipLog'
  | 'flipVotes'
  | 'flipImage'
  | 'vanish'
  | 'lyingDisk';

/**
 * How many more writes a simulated disk accepts after it reports that it is full. This reserve lets writes that are
 * already in flight succeed.
 */
const BALLAST_WRITES = 5_000;
const MAX_FLIPPED_RECORDS = 6;
const MAX_FLIPPED_VOTES = 40;
const MAX_FLIPPED_LACKING = 40;

export const DISK_FAULTS: Readonly<Record<DiskKind, InjectFault>> = {
  slowDisk: (context) => {
    const { random, plan } = context;
    const { disk } = anyone(context, 0.7);
    disk.setFaults({ minFlushMs: 5, maxFlushMs: random.integer(20, 150), failRate: 0 });
    return () => disk.setFaults(plan.disk);
  },
  hungDisk: (context) => {
    const host = anyone(context, 0.7);
    return on(
      host,
      () => host.disk.hang(),
      () => host.disk.resume(),
    );
  },
  failedFlush: (context) => failFlush(context, context.random.pick(['lost', 'stored'])),
  failThenSucceed: (context) => failFlush(context, 'thenSucceeds'),
  fullDisk: (context) => {
    const host = anyone(context, 0.7);
    return on(
      host,
      () => {
        host.health.full = true;
        host.disk.leaveRoom(BALLAST_WRITES);
      },
      () => {
        host.health.full = false;
        host.disk.leaveRoom(Infinity);
      },
    );
  },
  flipLog,
  flipVotes,
  flipImage,
  vanish: (context) => {
    const host = victim(context);
    if (host === undefined || !isKnownToAll(context, host)) return undefined;
    return vanish(context, host);
  },
  lyingDisk,
};

/**
 * Makes one host's next flush fail, which stops its process. `how` decides whether the writes reach the disk anyway.
 * Returns a function that restarts the process.
 */
function failFlush(context: FaultContext, how: FlushFailure): (() => void) | undefined {
  const host = anyone(context, 0.7);
  return on(
    host,
    () => host.disk.failNext(how),
    () => {
      host.crash();
      host.start();
    },
  );
}

/** Corrupts log records of a host, either while it runs or while it is down. */
function flipLog(context: FaultContext): (() => void) | undefined {
  const { random, durability } = context;
  if (random.chance(0.8)) return flipWhatIsLacking(context);
  const host = victim(context);
  if (host === undefined || host.log.accepted.size === 0) return undefined;
  const whileDown = random.chance(0.6);
  if (whileDown) host.crash();
  const range = rangeToDamage(context, host);
  const count = random.integer(1, MAX_FLIPPED_RECORDS);
  for (let flipped = 0; flipped < count; flipped += 1) host.log.damage(random.pick(range));
  durability.expectGoodCopies(`records of ${host.nodeId} were damaged`);
  return () => host.start();
}

/**
 * Tests that a node doesn't mistake a damaged log record for an empty slot (pitfall P14). First, the smallest possible
 * quorum chooses a value for a slot. Then all nodes of that quorum crash. One of them gets its record of the slot
 * corrupted, and only that node restarts. If it treated the slot as empty, it could choose a second value together with
 * the nodes outside the quorum.
 */
function flipVotes(context: FaultContext): (() => void) | undefined {
  const { checker, clock, random, durability, network, surge } = context;
  const voters = present(context).filter((host) => host.voter && host.genuine && host.alive);
  const leader = voters.find(({ leads }) => leads);
  const followers = random.shuffle(voters.filter((host) => host !== leader));
  const [damaged, ...rest] = followers;
  const { quorum } = checker.members.latest;
  if (leader === undefined || damaged === undefined || !durability.mayImpair(damaged.nodeId)) return undefined;
  const others = rest.slice(0, quorum - 2);
  const laggards = rest.slice(quorum - 2);
  if (laggards.length + 1 < quorum) return undefined;
  const links = laggards.flatMap((laggard) => [leader, damaged, ...others].map((host) => [laggard, host] as const));
  for (const [left, right] of links) {
    network.cut(left.nodeId, right.nodeId);
    network.cut(right.nodeId, left.nodeId);
  }
  surge(leader);
  let repaired = false;
  const heal = (): void => {
    for (const [left, right] of links) {
      network.restoreLink(left.nodeId, right.nodeId);
      network.restoreLink(right.nodeId, left.nodeId);
    }
  };
  clock.after(random.between(30, 120), () => {
    if (repaired) return;
    heal();
    if (!damaged.genuine || !durability.mayImpair(damaged.nodeId)) return;
    for (const host of [damaged, leader, ...others]) host.crash();
    const lacking = [...damaged.log.accepted.keys()].filter((slot) =>
      laggards.every(({ log }) => !log.accepted.has(slot)),
    );
    for (const slot of lacking) if (slot > damaged.appliedSlot - MAX_FLIPPED_VOTES) damaged.log.damage(slot);
    durability.expectGoodCopies(`votes of ${damaged.nodeId} were damaged`);
    clock.after(random.between(5, 40), () => damaged.start());
  });
  return () => {
    repaired = true;
    heal();
    for (const host of [damaged, leader, ...others]) host.start();
  };
}

/**
 * Crashes one node, so that it falls behind. Then corrupts the leader's copy of the log records that the crashed node
 * needs to catch up. If damaging the leader would destroy more copies than Paxos tolerates, another node's copy is
 * corrupted instead.
 */
function flipWhatIsLacking(context: FaultContext): (() => void) | undefined {
  const { clock, random, durability, durationMs } = context;
  const alive = present(context).filter((host) => host.alive && host.genuine);
  const source = alive.find((host) => host.leads && durability.mayImpair(host.nodeId)) ?? victim(context);
  const others = alive.filter((host) => host !== source);
  if (source === undefined || others.length === 0) return undefined;
  const laggard = random.pick(others);
  laggard.crash();
  clock.after(durationMs * 0.9, () => {
    if (!source.genuine || !durability.mayImpair(source.nodeId)) return;
    const lacking = [...source.log.accepted.keys()].filter((slot) => slot > laggard.appliedSlot);
    for (let flipped = 0; flipped < MAX_FLIPPED_LACKING && lacking.length > 0; flipped += 1) {
      source.log.damage(random.pick(lacking));
    }
    durability.expectGoodCopies(`records of ${source.nodeId} were damaged`);
  });
  return () => laggard.start();
}

/**
 * Returns the log slots that are candidates for corruption. It picks one of three sets at random: the slots that a
 * lagging node still needs, the newest slots (which may be undecided), or all slots.
 */
function rangeToDamage(context: FaultContext, host: SimulatedHost): number[] {
  const { random } = context;
  const slots = [...host.log.accepted.keys()].sort((left, right) => right - left);
  const furthestBehind = Math.min(...present(context).map(({ appliedSlot }) => appliedSlot));
  const lacking = slots.filter((slot) => slot > furthestBehind);
  if (lacking.length > 0 && random.chance(0.5)) return lacking;
  return random.chance(0.7) ? slots.slice(0, 40) : slots;
}

/** Corrupts a host's checkpoint. The host notices at its next start, or when it serves the checkpoint as a snapshot. */
function flipImage(context: FaultContext): (() => void) | undefined {
  const { random, durability } = context;
  const host = victim(context);
  if (host === undefined || !host.checkpoint.damage()) return undefined;
  if (random.chance(0.9)) host.crash();
  durability.expectGoodCopies(`the checkpoint of ${host.nodeId} was damaged`);
  return () => host.start();
}

/**
 * True if every voter knows the unique id of this host's disk (its storage id). Only then would all voters notice the
 * disk being replaced by an empty one. A voter learns the id from the list of members, or else from the host's first
 * message.
 */
function isKnownToAll({ hosts, plan }: FaultContext, host: SimulatedHost): boolean {
  if (plan.namesDisks) return true;
  return hosts.every(
    (other) => other === host || !other.voter || !other.genuine || other.log.peers.get(host.nodeId) === host.storageId,
  );
}

function vanish(context: FaultContext, host: SimulatedHost): () => void {
  const { durability } = context;
  host.loseDisk();
  context.notice(host, context.hosts);
  durability.expectGoodCopies(`the disk of ${host.nodeId} is lost`);
  return () => host.start();
}

/**
 * Makes a disk acknowledge writes before they are durable. A process crash doesn't reveal this. In most cases the fault
 * also cuts the host's power, which loses those writes. The node can't tell which writes are missing, so the simulator
 * treats the whole disk as lost. Even before the power cut, the host counts towards the limit on how many nodes may be
 * damaged at once.
 */
function lyingDisk(context: FaultContext): (() => void) | undefined {
  const { clock, random, durationMs, liarsReturn } = context;
  const host = victim(context);
  if (host === undefined || !host.alive || !isKnownToAll(context, host)) return undefined;
  host.disk.lie(random.between(50, 600));
  const powerFails = random.chance(0.7);
  let repaired = false;
  const cutPower = (): void => {
    if (repaired) return;
    // Delay the power cut until the disk has acknowledged a write that isn't durable, so that the cut loses something.
    if (!host.disk.hasLied) return void clock.after(10, cutPower);
    host.cutPower(liarsReturn);
    host.disk.lie(undefined);
    context.notice(host, context.hosts);
    if (!liarsReturn) context.durability.expectGoodCopies(`the disk of ${host.nodeId} lied and lost power`);
  };
  if (powerFails) clock.after(random.between(0.2, 0.9) * durationMs, cutPower);
  return () => {
    repaired = true;
    host.disk.lie(undefined);
    host.start();
  };
}
