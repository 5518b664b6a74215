import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { cp, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterMember } from '@synod/client';
import { LocalCluster, untilWithin } from '@synod/e2e';
import { median, quantile } from './report.js';
import type { Row, Span } from './report.js';
import { SteadyStream, WAITING_JOB } from './steady-stream.js';

export interface SnapshotOptions {
  readonly rounds: number;
  /**
   * How many jobs wait in the queue during the whole benchmark. They and the recently finished jobs determine the
   * snapshot's size.
   */
  readonly waitingJobs: number;
}

const COORDINATORS = 3;
const COMMANDS_PER_S = 2_000;
const BATCH_JOBS = 1_000;
/**
 * How many old log entries the members keep in this benchmark, instead of the default 20,000. The load produces this
 * many entries in half a minute, so a killed member soon needs a snapshot to catch up. Once that member reconnects, the
 * others keep up to four times as many entries for it. That leaves two minutes for the snapshot transfer.
 */
const KEPT_SLOTS = 5_000;
/** Time for the JIT compiler to warm up and for queues to settle. */
const WARM_UP_MS = 10_000;
/**
 * How long latency is measured before the lagging member is restarted. It is about as long as that member takes to
 * catch up, so that the two measurements are equally likely to include rare pauses such as garbage collection.
 */
const BASELINE_MS = 30_000;
const CAUGHT_UP_SLOTS = 500;
const CATCH_UP_LIMIT_MS = 300_000;
const POLL_INTERVAL_MS = 500;

/**
 * Measures how long a member takes to catch up from a snapshot, and how much that slows down submissions. The member is
 * restarted after the others have deleted the log entries that it needs. Meanwhile the leader receives 2,000 one-job
 * submissions a second.
 *
 * In production the restarted member has its own host. To imitate that, it gets only idle CPU time here, and a disk in
 * memory. The benchmark then measures the work that it causes on the leader, not competition for this machine.
 */
export async function measureSnapshot(options: SnapshotOptions): Promise<Row[]> {
  const rounds: Round[] = [];
  for (let number = 1; number <= options.rounds; number++) {
    const round = await onNewCluster((cluster, returning) => oneRound(cluster, options.waitingJobs, returning));
    rounds.push(round);
    process.stderr.write(`snapshot, ${number}: ${JSON.stringify(round)}\n`);
    if (round.withoutPerS < COMMANDS_PER_S * 0.95) {
      process.stderr.write('this machine does not carry the load now: the latencies are those of a queue\n');
    }
  }
  const scenario = `a member behind the trimmed log comes back, ${COMMANDS_PER_S} commands/s go on`;
  const of = (metric: string, value: (round: Round) => number, unit: string): Row => ({
    scenario,
    metric: `${metric}, median of ${options.rounds}`,
    value: median(rounds.map(value)),
    unit,
  });
  return [
    of('lag', (round) => round.lagSlots, 'slots'),
    of('lag', (round) => round.lagCommands, 'commands'),
    of('caught up after its start', (round) => round.caughtUpMs, 'ms'),
    of('leader changes meanwhile', (round) => round.leaderChanges, ''),
    of('submissions answered without', (round) => round.withoutPerS, '1/s'),
    of('submissions answered meanwhile', (round) => round.duringPerS, '1/s'),
    of('processors busy without', (round) => round.busyWithoutPercent, '%'),
    of('processors busy meanwhile', (round) => round.busyDuringPercent, '%'),
    of('latency p50 without', (round) => round.p50WithoutMs, 'ms'),
    of('latency p50 meanwhile', (round) => round.p50DuringMs, 'ms'),
    of('latency p99 without', (round) => round.p99WithoutMs, 'ms'),
    of('latency p99 meanwhile', (round) => round.p99DuringMs, 'ms'),
    of('ratio of the two', (round) => round.p99DuringMs / round.p99WithoutMs, ''),
  ];
}

/** The member that is restarted and has to catch up. */
interface ReturningMember {
  id: string | undefined;
  /** A directory on a RAM disk, which holds this member's data. */
  readonly disk: string;
}

async function onNewCluster<T>(measure: (cluster: LocalCluster, returning: ReturningMember) => Promise<T>): Promise<T> {
  const memory = mkdtempSync('/dev/shm/synod-bench-');
  const returning: ReturningMember = { id: undefined, disk: join(memory, 'member') };
  const cluster = await LocalCluster.start({
    coordinators: COORDINATORS,
    agents: 0,
    coordinatorArgs: ['--log-kept-slots', String(KEPT_SLOTS)],
    // `chrt --idle` gives the restarted member a CPU only while no other process wants one. Every Debian system has
    // `chrt`.
    coordinatorWrapper: (id) => (id === returning.id ? ['chrt', '--idle', '0'] : []),
  });
  try {
    return await measure(cluster, returning);
  } finally {
    await cluster.stop();
    rmSync(memory, { recursive: true, force: true });
  }
}

interface Round {
  readonly lagSlots: number;
  readonly lagCommands: number;
  readonly caughtUpMs: number;
  readonly leaderChanges: number;
  readonly withoutPerS: number;
  readonly duringPerS: number;
  readonly busyWithoutPercent: number;
  readonly busyDuringPercent: number;
  readonly p50WithoutMs: number;
  readonly p50DuringMs: number;
  readonly p99WithoutMs: number;
  readonly p99DuringMs: number;
}

async function oneRound(cluster: LocalCluster, waitingJobs: number, returning: ReturningMember): Promise<Round> {
  await cluster.allHealthy();
  for (let sent = 0; sent < waitingJobs; sent += BATCH_JOBS) {
    await cluster.client.submitMany(Array.from({ length: BATCH_JOBS }, () => WAITING_JOB));
  }
  const leader = await cluster.leader();
  const laggingId = cluster.coordinatorIds().find((id) => id !== leader) ?? '';
  const load = new SteadyStream(cluster.addressOf(leader), COMMANDS_PER_S);
  load.start();
  let times: {
    readonly baseline: Span;
    readonly catchUp: Span;
    readonly busyWithoutPercent: number;
    readonly busyDuringPercent: number;
    readonly leaderChanges: number;
    readonly lagSlots: number;
    readonly lagCommands: number;
  };
  try {
    await pause(WARM_UP_MS);
    const from = performance.now();
    const busyWithout = busyFromHere();
    await pause(BASELINE_MS);
    const baseline = { from, to: performance.now() };
    const busyWithoutPercent = busyWithout();
    const lag = await fallBehind(cluster, { leader, laggingId, load });
    await moveData(cluster.dataOf(laggingId), returning.disk);
    returning.id = laggingId;
    const startedAtMs = performance.now();
    const busyDuring = busyFromHere();
    await cluster.startCoordinator(laggingId);
    const leaderChanges = await catchUpOf(cluster, laggingId);
    const catchUp = { from: startedAtMs, to: performance.now() };
    times = { baseline, catchUp, busyWithoutPercent, busyDuringPercent: busyDuring(), leaderChanges, ...lag };
  } finally {
    // Wait for the outstanding submissions too, because they include the longest latencies.
    await load.stop();
  }
  const { baseline, catchUp, ...counted } = times;
  return {
    ...counted,
    caughtUpMs: catchUp.to - catchUp.from,
    withoutPerS: load.answersPerS(baseline),
    duringPerS: load.answersPerS(catchUp),
    p50WithoutMs: median(load.latenciesMs(baseline)),
    p50DuringMs: median(load.latenciesMs(catchUp)),
    p99WithoutMs: quantile(load.latenciesMs(baseline), 0.99),
    p99DuringMs: quantile(load.latenciesMs(catchUp), 0.99),
  };
}

/** Moves a stopped member's data directory, and leaves a symbolic link in its place. */
async function moveData(from: string, to: string): Promise<void> {
  await cp(from, to, { recursive: true, dereference: true });
  await rm(from, { recursive: true });
  await symlink(to, from);
}

/**
 * Returns a function that reports how busy all CPUs have been since this call, in percent. Time spent waiting for I/O
 * counts as idle. This reads /proc/stat, because `os.cpus` leaves that time out.
 */
function busyFromHere(): () => number {
  const read = () => {
    const ticks =
      readFileSync('/proc/stat', 'utf8').split('\n', 1)[0]?.trim().split(/ +/).slice(1, 9).map(Number) ?? [];
    const [, , , idle = 0, waiting = 0] = ticks;
    return { all: ticks.reduce((sum, it) => sum + it, 0), idle: idle + waiting };
  };
  const before = read();
  return () => {
    const after = read();
    return 100 * (1 - (after.idle - before.idle) / (after.all - before.all));
  };
}

/** Kills a member, and resolves when the leader has trimmed the log entries that this member needs next. */
async function fallBehind(
  cluster: LocalCluster,
  { leader, laggingId, load }: { leader: string; laggingId: string; load: SteadyStream },
): Promise<{ readonly lagSlots: number; readonly lagCommands: number }> {
  const before = await memberOf(cluster, laggingId);
  const answeredBefore = load.answered;
  await cluster.process(laggingId).end('SIGKILL');
  const trimmed = await untilWithin(
    'the leader to trim past the killed member',
    async () => {
      const member = await memberOf(cluster, leader);
      return member.trimmedThroughSlot > before.appliedSlot ? member : undefined;
    },
    CATCH_UP_LIMIT_MS,
  );
  return { lagSlots: trimmed.appliedSlot - before.appliedSlot, lagCommands: load.answered - answeredBefore };
}

/** Waits until the member has nearly caught up with the leader. Returns the number of leader changes in that time. */
async function catchUpOf(cluster: LocalCluster, laggingId: string): Promise<number> {
  let leader = '';
  let leaderChanges = 0;
  let loggedState = '';
  await untilWithin(
    'the member to catch up',
    async () => {
      // Poll slowly, because each status request adds load to the members that are being measured.
      await pause(POLL_INTERVAL_MS);
      const { leaderId, members } = await cluster.status();
      const own = members.find(({ id }) => id === laggingId);
      const led = members.find(({ id }) => id === leaderId);
      if (own === undefined || led === undefined) return undefined;
      if (leader !== '' && leaderId !== leader) {
        leaderChanges += 1;
        process.stderr.write(`${leaderId} leads in the place of ${leader}, at slot ${led.appliedSlot}\n`);
      }
      leader = leaderId;
      const state = own.needsSnapshot
        ? 'needs a snapshot'
        : own.snapshot === undefined
          ? 'follows the log'
          : 'takes a snapshot';
      if (state !== loggedState)
        process.stderr.write(
          `${laggingId} ${state}: at slot ${own.appliedSlot}, ${leaderId} leads at ${led.appliedSlot}\n`,
        );
      loggedState = state;
      return own.happy && led.appliedSlot - own.appliedSlot < CAUGHT_UP_SLOTS ? true : undefined;
    },
    CATCH_UP_LIMIT_MS,
  );
  return leaderChanges;
}

async function memberOf(cluster: LocalCluster, id: string): Promise<ClusterMember> {
  const member = (await cluster.status()).members.find((it) => it.id === id);
  if (member === undefined) throw new Error(`no member ${id}`);
  return member;
}
