import type { Row } from '../report.js';
import { comparePackages, OWN_RING } from './compare-packages.js';
import type { PackageFigures } from './compare-packages.js';
import { writeDocuments } from './documents.js';
import { measureRing } from './measure-ring.js';
import type { RingFigures } from './measure-ring.js';
import { measurePolicies } from './workload/measure-policies.js';
import type { PolicyFigures } from './workload/measure-policies.js';

const SIZES = [10, 100, 1_000, 10_000];

export interface PlacementBenchOptions {
  readonly rounds: number;
  /**
   * The directory of the documentation page on job placement. The benchmark rewrites that page's tables and plots. If
   * undefined, nothing is written.
   */
  readonly docs: string | undefined;
}

/**
 * Measures the ring of libs/hashing at several sizes and against similar npm packages, and the planner's policies on a
 * simulated workload. It needs no cluster. Sets the exit status to 1 if the ring misses a performance target.
 */
export function measurePlacement({ rounds, docs }: PlacementBenchOptions): Row[] {
  const packages = comparePackages(rounds);
  const rings = SIZES.map((workers) => measureRing(workers, rounds));
  const policies = measurePolicies();
  if (docs !== undefined) writeDocuments(docs, { packages, rings, policies });
  for (const broken of brokenPromises(packages, rings)) {
    process.stderr.write(`placement: ${broken}\n`);
    process.exitCode = 1;
  }
  return [...packages.flatMap(packageRows), ...rings.flatMap(ringRows), ...policies.flatMap(policyRows)];
}

const MIN_LOOKUPS_PER_SECOND = 2e6;
const MAX_UPDATE_MS = 1;
/**
 * The performance target: a lookup in Synod's hash ring must be this many times faster than in other libraries. The
 * target applies only to short keys, such as ids. With long keys, every library spends most of its time reading the
 * key.
 */
const MIN_TIMES_FASTER = 5;

function brokenPromises(packages: readonly PackageFigures[], rings: readonly RingFigures[]): string[] {
  const ring = rings.find(({ workers }) => workers === 1_000);
  const broken: string[] = [];
  if (ring === undefined) return ['the ring was not measured at 1,000 workers'];
  if (ring.lookupsPerSecond < MIN_LOOKUPS_PER_SECOND) {
    broken.push(`the ring of 1,000 workers looks up ${Math.round(ring.lookupsPerSecond)}/s, less than 2 million`);
  }
  for (const [what, tookMs] of [['adding', ring.addMs] as const, ['removing', ring.removeMs] as const]) {
    if (tookMs > MAX_UPDATE_MS) broken.push(`${what} a worker takes ${tookMs.toFixed(2)} ms, more than 1 ms`);
  }
  for (const { name, keys, ringIsFasterBy } of packages) {
    if (name === OWN_RING || keys !== 'ids' || ringIsFasterBy >= MIN_TIMES_FASTER) continue;
    broken.push(`the ring is ${ringIsFasterBy.toFixed(1)} times as fast as ${name} with ids as keys, not 5 times`);
  }
  return broken;
}

function packageRows({ name, keys, lookupsPerSecond, ringIsFasterBy }: PackageFigures): Row[] {
  const scenario = `placement, 1000 workers, ${keys}`;
  return [
    { scenario, metric: `${name}: lookups`, value: lookupsPerSecond, unit: '1/s' },
    { scenario, metric: `${name}: ring is faster by`, value: ringIsFasterBy, unit: 'times' },
  ];
}

type Metric = readonly [metric: string, value: number, unit: string];

function rowsOf(scenario: string, metrics: readonly Metric[]): Row[] {
  return metrics.map(([metric, value, unit]) => ({ scenario, metric, value, unit }));
}

function ringRows(figures: RingFigures): Row[] {
  return rowsOf(`placement, ring, ${figures.workers} workers`, [
    ['lookups', figures.lookupsPerSecond, '1/s'],
    ['build', figures.buildMs, 'ms'],
    ['add a worker', figures.addMs, 'ms'],
    ['remove a worker', figures.removeMs, 'ms'],
    ['memory', figures.memoryBytes, 'bytes'],
    ['deviation of shares', figures.deviation, 'of mean'],
    ['largest share', figures.worst, 'of mean'],
  ]);
}

function policyRows(figures: PolicyFigures): Row[] {
  return rowsOf(`placement, workload, ${figures.policy}`, [
    ['jobs', figures.jobs, 'jobs'],
    ['lost time p50', figures.lostP50Ms, 'ms'],
    ['lost time p99', figures.lostP99Ms, 'ms'],
    ['lost time mean', figures.lostMeanMs, 'ms'],
    ['utilisation mean', figures.meanUtilisation, 'of processors'],
    ['utilisation of the busiest worker', figures.worstUtilisation, 'of processors'],
    ['deviation of utilisation', figures.deviation, 'of mean'],
    ['jobs that find their key warm', figures.warm, 'of jobs'],
    ['workers never used', figures.unused, 'workers'],
  ]);
}
