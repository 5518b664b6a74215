import { comparedRows, takeTurns } from '../comparison.js';
import type { Figures } from '../comparison.js';
import { withResources } from '../peers/resources.js';
import { treeCpuSeconds, untilQuiet } from '../process-costs.js';
import type { Row } from '../report.js';
import { startContenders } from './contenders.js';
import type { Contender } from './contenders.js';

export interface PythonOptions {
  readonly rounds: number;
  /** The number of jobs that a turn submits in batches. Default: 2,000. */
  readonly jobs: number | undefined;
  readonly processes: number;
  readonly beside: string | undefined;
}

type Workload = 'batches' | 'plain';

const SCENARIO = 'python';
const WORKLOADS: readonly Workload[] = ['batches', 'plain'];
/** Plain submissions are slower, so a turn makes only this share of `jobs`. */
const PLAIN_SHARE = 0.25;
const WARM_UP_MS = 5_000;
const WARM_UP_JOBS = 50;

/** Compares Synod's Python library with Celery and RQ, on jobs whose handler does nothing. */
export function measurePython({ rounds, jobs = 2_000, processes, beside }: PythonOptions): Promise<Row[]> {
  return withResources(async (keep) => {
    const contenders = await startContenders(processes, beside, keep);
    for (const contender of contenders) await warmUp(contender);
    const results = await takeTurns(SCENARIO, contenders, rounds, async (contender) => ({
      ...(await measure(contender, 'batches', jobs)),
      ...(await measure(contender, 'plain', Math.ceil(jobs * PLAIN_SHARE))),
    }));
    return WORKLOADS.flatMap((workload) => [
      ...comparedRows(SCENARIO, `${workload}, rate`, 'jobs/s', results),
      ...comparedRows(SCENARIO, `${workload}, CPU`, 'ms/job', results),
    ]);
  });
}

async function warmUp(contender: Contender): Promise<void> {
  // The first job waits for the processes to start, which doesn't count as warming up.
  await runJobs(contender, 'plain', 1);
  const endMs = performance.now() + WARM_UP_MS;
  while (performance.now() < endMs) {
    for (const workload of WORKLOADS) await runJobs(contender, workload, WARM_UP_JOBS);
  }
}

async function measure(contender: Contender, workload: Workload, jobs: number): Promise<Figures> {
  const { producer, workers, serverPid } = contender;
  const usedSeconds = (): number => treeCpuSeconds([serverPid, producer.pid, ...workers.map(({ pid }) => pid)]);
  const usedBefore = usedSeconds();
  const seconds = await runJobs(contender, workload, jobs);
  await untilQuiet(usedSeconds);
  return {
    [`${workload}, rate`]: jobs / seconds,
    [`${workload}, CPU`]: (1_000 * (usedSeconds() - usedBefore)) / jobs,
  };
}

/** Returns the seconds from the first submission to the last job's end. Rejects if one of the processes exits. */
async function runJobs({ producer, workers }: Contender, workload: Workload, jobs: number): Promise<number> {
  return Number(await Promise.race([producer.ask(`${workload} ${jobs}`), ...workers.map(({ failure }) => failure)]));
}
