import { rmSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { LoadUnderTest, LocalCluster } from '@synod/e2e';
import { mostJobsPerS } from './most-jobs.js';
import { loadAt, waitsMs } from './open-load.js';
import { quantile } from './report.js';
import type { Row, Span } from './report.js';

export interface ChurnOptions {
  /**
   * The duration in minutes of each of the benchmark's first two phases. The first phase only changes the membership.
   * The second also kills members.
   */
  readonly minutes: number;
}

const FEW = 3;
const MANY = 5;
/**
 * The number of coordinator ids that the benchmark uses. At most five are members at once, and the id that has been
 * unused for longest joins next.
 */
const PLACES = 7;
const CHANGE_EVERY_MS = 10_000;
const KILL_EVERY_MS = 15_000;
/** How many times a member is killed in the benchmark's baseline phase, during which the membership doesn't change. */
const PLAIN_KILLS = 20;

/**
 * Measures client latency while the cluster switches between three and five members every 10 seconds. The load is half
 * of what five members can handle. There are three phases: membership changes only, changes plus random kills of
 * members, and kills only.
 */
export async function measureChurn({ minutes }: ChurnOptions): Promise<Row[]> {
  const cluster = await LocalCluster.start({ coordinators: FEW, joining: PLACES - FEW, agents: 0 });
  try {
    const members = new Members(cluster);
    await members.change();
    const perS = Math.round((await mostJobsPerS(cluster.addresses)) / 2);
    await members.change();
    const load = await loadAt(cluster, perS);
    const rows: Row[] = [];
    const measure = async (scenario: string, work: () => Promise<void>): Promise<void> => {
      const from = performance.now();
      await work();
      rows.push(...waits(`${scenario}, ${String(perS)} jobs/s`, load, { from, to: performance.now() }));
    };
    await measure('members change', () => members.changeFor(minutes, false));
    await measure('members change, and some are killed', () => members.changeFor(minutes, true));
    await measure('some are killed', async () => {
      for (let kill = 0; kill < PLAIN_KILLS; kill += 1) await members.killOne();
    });
    const { acknowledged, failures, staleReads, notSucceeded, ranTwice, stateHashes } = await load.finish(members.size);
    const none = (metric: string, found: readonly string[]): Row => {
      if (found.length > 0) process.stderr.write(`${metric}: ${found.slice(0, 5).join('; ')}\n`);
      return { scenario: 'all of it', metric, value: found.length, unit: '', atMost: 0 };
    };
    return [
      ...rows,
      { scenario: 'all of it', metric: 'changes of members', value: members.changes, unit: '' },
      { scenario: 'all of it', metric: 'members killed', value: members.kills, unit: '' },
      { scenario: 'all of it', metric: 'jobs acknowledged', value: acknowledged, unit: '' },
      none('submissions given up', failures),
      none('stale reads', staleReads),
      none('acknowledged jobs that did not succeed', notSucceeded),
      none('jobs that ran twice', ranTwice),
      { scenario: 'all of it', metric: 'states that members have', value: stateHashes, unit: '', atMost: 1 },
    ];
  } catch (error) {
    cluster.keepDirectory();
    throw error;
  } finally {
    LoadUnderTest.abortAll();
    await cluster.stop();
  }
}

function waits(scenario: string, load: LoadUnderTest, span: Span): Row[] {
  const tookMs = waitsMs(load, span);
  const row = (metric: string, value: number): Row => ({
    scenario,
    metric: `answered after, ${metric}`,
    value,
    unit: 'ms',
  });
  return [row('p50', quantile(tookMs, 0.5)), row('p99', quantile(tookMs, 0.99)), row('longest', quantile(tookMs, 1))];
}

/** Tracks the cluster's members, and adds, removes and kills them. */
class Members {
  changes = 0;
  kills = 0;
  private present: string[];
  /** The ids that are not members now, in the order in which they left. */
  private readonly unused: string[];
  /** The members that are being removed. They are never picked to be killed. */
  private leaving: readonly string[] = [];
  /** The member that is being restarted after a kill. It is never picked for removal. */
  private killed: string | undefined;

  constructor(private readonly cluster: LocalCluster) {
    const all = Array.from({ length: PLACES }, (_, index) => `c${String(index + 1)}`);
    this.present = all.slice(0, FEW);
    this.unused = all.slice(FEW);
  }

  get size(): number {
    return this.present.length;
  }

  /**
   * Grows from three members to five, or shrinks from five to three. The removed members are random and may include the
   * leader.
   */
  async change(): Promise<void> {
    if (this.present.length === FEW) await this.grow();
    else await this.shrink();
    this.changes += 1;
  }

  async changeFor(minutes: number, withKills: boolean): Promise<void> {
    const endsAt = performance.now() + minutes * 60_000;
    await Promise.all([this.changeUntil(endsAt), withKills ? this.killUntil(endsAt) : undefined]);
    if (this.present.length === MANY) await this.change();
  }

  private async changeUntil(endsAt: number): Promise<void> {
    while (performance.now() < endsAt) {
      const nextAt = performance.now() + CHANGE_EVERY_MS;
      await this.change();
      const lateMs = performance.now() - nextAt;
      if (lateMs > 0)
        process.stderr.write(`churn: a change took ${String(Math.round(lateMs))} ms more than its time\n`);
      else await pause(-lateMs);
    }
  }

  /** Kills and restarts a random member. Resolves when all members are healthy again. */
  async killOne(): Promise<void> {
    const candidates = this.present.filter((id) => !this.leaving.includes(id));
    const id = anyOf(candidates);
    this.kills += 1;
    this.killed = id;
    await this.cluster.process(id).end('SIGKILL');
    await this.cluster.startMember(id);
    this.killed = undefined;
    await this.cluster.allHealthy();
  }

  private async killUntil(endsAt: number): Promise<void> {
    while (performance.now() + KILL_EVERY_MS < endsAt) {
      await pause(KILL_EVERY_MS * (0.5 + Math.random()));
      await this.killOne();
    }
  }

  private async grow(): Promise<void> {
    const coming = this.unused.splice(0, MANY - FEW);
    await Promise.all(coming.map((id) => this.cluster.joinCoordinator(id)));
    this.present.push(...coming);
    await this.cluster.voters(...this.present);
  }

  private async shrink(): Promise<void> {
    const alive = this.present.filter((id) => id !== this.killed);
    const leaving = [anyOf(alive)];
    leaving.push(anyOf(alive.filter((id) => !leaving.includes(id))));
    this.leaving = leaving;
    for (const id of leaving) {
      await this.cluster.client.removeMember(id, { deadlineMs: 60_000 });
      await this.cluster.process(id).exited;
      rmSync(this.cluster.dataOf(id), { recursive: true });
    }
    this.present = this.present.filter((id) => !leaving.includes(id));
    this.unused.push(...leaving);
    this.leaving = [];
  }
}

function anyOf(ids: readonly string[]): string {
  return ids[Math.floor(Math.random() * ids.length)] ?? '';
}
