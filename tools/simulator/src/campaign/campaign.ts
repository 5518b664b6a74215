import { Digest } from '../common/digest.js';
import { LatencyHistogram } from '../common/latency.js';
import type { Failure, RunReport, World } from '../common/world.js';
import type { Simulators } from './simulators.js';

/** The minimum coverage required of a batch of 1,000 or more simulation runs. A batch that falls short fails. */
export const ACCEPTANCE = {
  runs: 1_000,
  faultsOfEachKind: 100,
  eventsOfEachKind: 50,
  medianAcknowledged: 1_000,
  medianLeaderChanges: 3,
} as const;

/**
 * A batch of at least this many simulation runs fails unless every kind of fault and event occurred at least once. A
 * smaller batch is exempt, because it may miss a rare one by chance.
 */
export const RUNS_TO_REACH_ALL = 200;

export interface FailedRun {
  readonly seed: number;
  readonly failure: Failure;
}

export interface CampaignReport {
  readonly world: string;
  readonly seed: number;
  readonly runs: number;
  readonly failures: readonly FailedRun[];
  readonly simulatedMs: number;
  readonly leaderChanges: number;
  readonly acknowledged: number;
  readonly chosenSlots: number;
  readonly retries: number;
  readonly readsAnswered: number;
  readonly medianAcknowledgedPerRun: number;
  readonly medianLeaderChangesPerRun: number;
  readonly latencyMs: { readonly p50: number; readonly p99: number };
  readonly healedAfterMs: { readonly p50: number; readonly p99: number; readonly max: number };
  readonly runsBySize: Readonly<Record<string, number>>;
  readonly faults: Readonly<Record<string, number>>;
  readonly events: Readonly<Record<string, number>>;
  readonly mustReach: Readonly<Record<string, number>>;
  /**
   * The kinds of fault and event that this batch of runs exercised too rarely. Always empty for a batch of fewer than
   * `RUNS_TO_REACH_ALL` runs, which is too small to judge.
   */
  readonly shortfalls: readonly string[];
  /** The seeds that were simulated twice, to check that the simulation is deterministic. */
  readonly repeatedSeeds: readonly number[];
  readonly differingSeeds: readonly number[];
  /**
   * A hash of the results of all runs. The results are hashed in seed order, so the hash is the same however many runs
   * were executed in parallel.
   */
  readonly digest: string;
  readonly passed: boolean;
}

export interface CampaignOptions {
  readonly seed: number;
  readonly runs: number;
  /** How many seeds are run twice to check determinism. The command line always asks for at least 1. */
  readonly repeats: number;
  readonly stopAtFirstFailure: boolean;
  /**
   * If true (the default), the batch of runs fails when it misses the coverage targets in `ACCEPTANCE`. It is false
   * when command-line flags restrict what is simulated.
   */
  readonly mustReach?: boolean;
  /** Called when a run finishes. Runs can finish in any order. */
  readonly onRun?: (report: RunReport) => void;
}

/**
 * The fields that are kept from one simulation run's report. The rest is dropped, so that 10,000 runs fit in memory.
 */
interface RunSummary {
  readonly seed: number;
  readonly digest: string;
  readonly acknowledged: number;
  readonly leaderChanges: number;
  readonly healedAfterMs: number;
}

/** Runs seeds `seed` to `seed + runs - 1`, with `simulators.jobs` runs in parallel. */
export async function runCampaign(
  world: Pick<World, 'name' | 'faultKinds' | 'mustReach'>,
  options: CampaignOptions,
  simulators: Simulators,
): Promise<CampaignReport> {
  const totals = new Totals();
  await forEachSeed(options, simulators, (report) => totals.add(report));
  const kept = totals.runs();
  const every = Math.max(1, Math.ceil(kept.length / Math.max(1, options.repeats)));
  const repeated = kept.filter((_, index) => index % every === 0).slice(0, options.repeats);
  const again = await Promise.all(repeated.map(({ seed }) => simulators.simulate(seed)));
  const differing = repeated.filter(({ digest }, index) => again[index]?.digest !== digest);
  return totals.report(world, options, repeated, differing);
}

async function forEachSeed(
  { seed, runs, stopAtFirstFailure, onRun }: CampaignOptions,
  simulators: Simulators,
  add: (report: RunReport) => void,
): Promise<void> {
  let next = seed;
  let stopped = false;
  const work = async (): Promise<void> => {
    while (!stopped && next < seed + runs) {
      const current = next;
      next += 1;
      const report = await simulators.simulate(current);
      if (stopped) return;
      add(report);
      onRun?.(report);
      if (report.failure !== undefined && stopAtFirstFailure) stopped = true;
    }
  };
  await Promise.all(Array.from({ length: simulators.jobs }, work));
}

class Totals {
  private readonly kept: RunSummary[] = [];
  private readonly failures: FailedRun[] = [];
  private readonly latencies = new LatencyHistogram();
  private readonly faults = new Map<string, number>();
  private readonly events = new Map<string, number>();
  private readonly sizes = new Map<string, number>();
  private readonly sums = {
    simulatedMs: 0,
    acknowledged: 0,
    leaderChanges: 0,
    chosenSlots: 0,
    retries: 0,
    readsAnswered: 0,
  };

  add(report: RunReport): void {
    const { seed, digest, acknowledged, leaderChanges, healedAfterMs, failure } = report;
    this.kept.push({ seed, digest, acknowledged, leaderChanges, healedAfterMs });
    if (failure !== undefined) this.failures.push({ seed, failure });
    this.latencies.add(report.latencyHistogram);
    addAll(this.faults, report.faults);
    addAll(this.events, report.events);
    addAll(this.sizes, { [report.size]: 1 });
    for (const name of Object.keys(this.sums) as (keyof typeof this.sums)[]) this.sums[name] += report[name];
  }

  /** Returns the runs sorted by seed. */
  runs(): readonly RunSummary[] {
    return this.kept.sort((left, right) => left.seed - right.seed);
  }

  report(
    world: Pick<World, 'name' | 'faultKinds' | 'mustReach'>,
    { seed, mustReach = true }: CampaignOptions,
    repeated: readonly RunSummary[],
    differing: readonly RunSummary[],
  ): CampaignReport {
    const runs = this.runs();
    const { events, faults, sums } = this;
    const medianAcknowledgedPerRun = quantile(
      runs.map(({ acknowledged }) => acknowledged),
      0.5,
    );
    const medianLeaderChangesPerRun = quantile(
      runs.map(({ leaderChanges }) => leaderChanges),
      0.5,
    );
    const healed = runs.map(({ healedAfterMs }) => healedAfterMs);
    const shortfalls = mustReach
      ? shortfallsOf(world, runs.length, faults, events, medianAcknowledgedPerRun, medianLeaderChangesPerRun)
      : [];
    this.failures.sort((left, right) => left.seed - right.seed);
    return {
      world: world.name,
      seed,
      runs: runs.length,
      failures: this.failures,
      ...sums,
      medianAcknowledgedPerRun,
      medianLeaderChangesPerRun,
      latencyMs: { p50: this.latencies.quantileMs(0.5), p99: this.latencies.quantileMs(0.99) },
      healedAfterMs: { p50: quantile(healed, 0.5), p99: quantile(healed, 0.99), max: quantile(healed, 1) },
      runsBySize: sorted(this.sizes),
      faults: Object.fromEntries(world.faultKinds.map((kind) => [kind, faults.get(kind) ?? 0])),
      events: sorted(events),
      mustReach: Object.fromEntries(Object.keys(world.mustReach).map((name) => [name, events.get(name) ?? 0])),
      shortfalls,
      repeatedSeeds: repeated.map((run) => run.seed),
      differingSeeds: differing.map((run) => run.seed),
      digest: digestOf(runs),
      passed: this.failures.length === 0 && differing.length === 0 && shortfalls.length === 0,
    };
  }
}

function shortfallsOf(
  { faultKinds, mustReach }: Pick<World, 'faultKinds' | 'mustReach'>,
  runs: number,
  faults: ReadonlyMap<string, number>,
  events: ReadonlyMap<string, number>,
  medianAcknowledged: number,
  medianLeaderChanges: number,
): string[] {
  if (runs < RUNS_TO_REACH_ALL) return [];
  const enough = runs >= ACCEPTANCE.runs;
  const shortfalls: string[] = [];
  const demand = (name: string, count: number, least: number): void => {
    if (count < least) shortfalls.push(`${name}: ${count}, not ${least}`);
  };
  for (const kind of faultKinds) {
    demand(`fault ${kind}`, faults.get(kind) ?? 0, enough ? ACCEPTANCE.faultsOfEachKind : 1);
  }
  for (const name of Object.keys(mustReach)) {
    demand(`event ${name}`, events.get(name) ?? 0, enough ? ACCEPTANCE.eventsOfEachKind : 1);
  }
  demand('median of acknowledged commands', medianAcknowledged, ACCEPTANCE.medianAcknowledged);
  demand('median of leader changes', medianLeaderChanges, ACCEPTANCE.medianLeaderChanges);
  return shortfalls;
}

function digestOf(runs: readonly RunSummary[]): string {
  const digest = new Digest();
  for (const run of runs) digest.text(run.digest);
  return digest.value();
}

function addAll(totals: Map<string, number>, counts: Readonly<Record<string, number>>): void {
  for (const [name, count] of Object.entries(counts)) totals.set(name, (totals.get(name) ?? 0) + count);
}

function sorted(totals: ReadonlyMap<string, number>): Record<string, number> {
  return Object.fromEntries([...totals].sort(([left], [right]) => (left < right ? -1 : 1)));
}

/** Returns the quantile `share` (0 to 1) of the values, or 0 if there are no values. */
function quantile(values: readonly number[], share: number): number {
  const inOrder = [...values].sort((left, right) => left - right);
  return inOrder[Math.min(inOrder.length - 1, Math.max(0, Math.ceil(share * inOrder.length) - 1))] ?? 0;
}
