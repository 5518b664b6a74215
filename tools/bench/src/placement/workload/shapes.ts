import { SeededRandom } from '@synod/testkit';

/** A worker of the simulated workload. */
export interface SimulatedWorker {
  readonly workerId: string;
  /** The number of concurrent attempts that the worker advertises to the scheduler. */
  readonly capacity: number;
  /** The number of attempts that can run at full speed. More attempts share the processors. */
  readonly processors: number;
  /**
   * The worker's speed as a fraction of full speed. A value below 1 simulates unrelated load on the host, which the
   * scheduler can't see.
   */
  readonly speed: number;
  readonly zone: string;
}

export interface SimulatedJob {
  readonly arrivesAtMs: number;
  /** The job's running time on an idle processor at full speed. */
  readonly lengthMs: number;
  readonly key: string;
}

export interface WorkloadOptions {
  readonly seed: number;
  readonly workers: number;
  /** The fraction of the workers' total processing power that the jobs need. */
  readonly utilisation: number;
  readonly durationMs: number;
  readonly keys: number;
  /**
   * How unevenly the jobs are spread over placement keys, as the exponent s of a Zipf distribution. The k-th most
   * popular key gets 1/k^s as many jobs as the most popular key.
   */
  readonly zipfExponent: number;
  /** The median running time of a job. Running times are log-normally distributed. */
  readonly medianLengthMs: number;
  /** The standard deviation of the logarithm of the running times. */
  readonly lengthSigma: number;
}

export const DEFAULT_WORKLOAD: WorkloadOptions = {
  seed: 1,
  workers: 50,
  utilisation: 0.8,
  durationMs: 60_000,
  keys: 2_000,
  zipfExponent: 0.9,
  medianLengthMs: 200,
  lengthSigma: 1,
};

/** How many attempts a simulated worker accepts per processor. The real worker agent has the same default. */
const CAPACITY_PER_PROCESSOR = 4;

/** Creates workers, of which one in five is twice as large and one in ten runs at half speed. */
export function simulatedWorkers(count: number): SimulatedWorker[] {
  return Array.from({ length: count }, (_, at) => {
    const processors = at % 5 === 0 ? 4 : 2;
    return {
      workerId: `w${String(at).padStart(4, '0')}`,
      processors,
      capacity: processors * CAPACITY_PER_PROCESSOR,
      speed: at % 10 === 7 ? 0.5 : 1,
      zone: `z${at % 3}`,
    };
  });
}

/**
 * Generates the jobs on which all placement policies are compared. Arrivals are a Poisson process, placement keys are
 * Zipf-distributed, and running times are log-normal.
 */
export function simulatedJobs(options: WorkloadOptions, workers: readonly SimulatedWorker[]): SimulatedJob[] {
  const random = new SeededRandom(options.seed);
  const totalSpeed = workers.reduce((sum, { processors, speed }) => sum + processors * speed, 0);
  const meanLengthMs = options.medianLengthMs * Math.exp(options.lengthSigma ** 2 / 2);
  const meanGapMs = meanLengthMs / (totalSpeed * options.utilisation);
  const drawKey = zipf(options.keys, options.zipfExponent, random);
  const jobs: SimulatedJob[] = [];
  for (let atMs = 0; ;) {
    atMs += -Math.log(1 - random.fraction()) * meanGapMs;
    if (atMs >= options.durationMs) return jobs;
    const lengthMs = options.medianLengthMs * Math.exp(options.lengthSigma * normal(random));
    jobs.push({ arrivesAtMs: atMs, lengthMs, key: `customer-${drawKey()}` });
  }
}

/** Returns a function that draws Zipf-distributed ranks, starting at 1, by inverting the cumulative distribution. */
function zipf(count: number, exponent: number, random: SeededRandom): () => number {
  const cumulated = new Float64Array(count);
  let sum = 0;
  for (let rank = 1; rank <= count; rank += 1) {
    sum += rank ** -exponent;
    cumulated[rank - 1] = sum;
  }
  return () => {
    const wanted = random.fraction() * sum;
    let low = 0;
    let high = count - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((cumulated[middle] as number) <= wanted) low = middle + 1;
      else high = middle;
    }
    return low + 1;
  };
}

/** Draws from the standard normal distribution with the Box-Muller transform. */
function normal(random: SeededRandom): number {
  return Math.sqrt(-2 * Math.log(1 - random.fraction())) * Math.cos(2 * Math.PI * random.fraction());
}
