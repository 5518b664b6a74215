import { rmSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { LoadUnderTest, LocalCluster } from '@synod/e2e';
import { mostJobsPerS } from './most-jobs.js';
import { loadAt, waitsMs } from './open-load.js';
import { quantile } from './report.js';
import type { Row, Span } from './report.js';

export interface ChurnOptions {
  /** Of changing members; as long again with kills. */
  readonly minutes: number;
}

const FEW = 3;
const MANY = 5;
/** Places for members: two are always empty, and the next to join are those that have been away for longest. */
const PLACES = 7;
const CHANGE_EVERY_MS = 10_000;
const KILL_EVERY_MS = 15_000;
/** Kills without any change, for comparison: as many as of the leader and of others. */
const PLAIN_KILLS = 20;

/**
 * Three members become five, and five three, every 10 seconds, under half the load that five carry: what clients notice of it, with and without kills
 * at random; and what they notice of such kills alone.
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

/** Who is in the group, and who is told to come or go. */
class Members {
  changes = 0;
  kills = 0;
  private present: string[];
  /** Those that left first come first. */
  private readonly away: string[];
  /** Nobody is killed while its place is about to change hands. */
  private leaving: readonly string[] = [];
  /** Nor is one told to leave that is being started again. */
  private killed: string | undefined;

  constructor(private readonly cluster: LocalCluster) {
    const all = Array.from({ length: PLACES }, (_, index) => `c${String(index + 1)}`);
    this.present = all.slice(0, FEW);
    this.away = all.slice(FEW);
  }

  get size(): number {
    return this.present.length;
  }

  /** From three to five, or from five to three: any three, the leader among those that leave or not. */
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

  /** One of them dies and is started again; resolves when all are well. */
  async killOne(): Promise<void> {
    const candidates = this.present.filter((id) => !this.leaving.includes(id));
    const id = anyOf(candidates);
    this.kills += 1;
    this.killed = id;
    await this.cluster.process(id).end('SIGKILL');
    await this.cluster.startMember(id);
    this.killed = undefined;
    await this.cluster.allWell();
  }

  private async killUntil(endsAt: number): Promise<void> {
    while (performance.now() + KILL_EVERY_MS < endsAt) {
      await pause(KILL_EVERY_MS * (0.5 + Math.random()));
      await this.killOne();
    }
  }

  private async grow(): Promise<void> {
    const coming = this.away.splice(0, MANY - FEW);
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
    this.away.push(...leaving);
    this.leaving = [];
  }
}

function anyOf(ids: readonly string[]): string {
  return ids[Math.floor(Math.random() * ids.length)] ?? '';
}
