import { LocalCluster } from '@synod/e2e';
import { measureEachBuild } from '../backlog/each-build.js';
import { withResources } from '../peers/resources.js';
import type { Row } from '../report.js';
import { measureBulkDeletion } from './bulk-deletion.js';
import { measureDueJobs } from './due-jobs.js';
import { measureLimitKeys } from './limit-keys.js';
import { measureListsAndCounts } from './lists-and-counts.js';
import { measureNamedLimit } from './named-limit.js';
import { measureFailedItems, measureResumedItems, measureSkippedItems, measureWaitingItems } from './nested-items.js';
import { measurePriorityChange } from './priority-change.js';
import type { Figure } from './stall-watch.js';
import { measureWorkerLoss } from './worker-loss.js';
import type { WorkerLoss } from './worker-loss.js';

export interface StallOptions {
  /** The only case to measure. */
  readonly case: StallCaseName | undefined;
  /** The only multiple of the cases' sizes to measure. */
  readonly scale: number | undefined;
  readonly coordinators: number | undefined;
  readonly beside: string | undefined;
}

interface StallCase {
  /** The size at scale 1. */
  readonly size: number;
  /** What the size counts. */
  readonly unit: string;
  readonly measure: (cluster: LocalCluster, size: number) => Promise<Figure[]>;
}

const SCALES = [1, 3];
const RUNS = 365;
const STEPS = 100;

const ATTEMPTS = { size: 10_000, unit: 'attempts' };
const JOURNALS = { size: 700, unit: 'full journals' };
const CALLERS = { size: 700, unit: 'callers of 1000 jobs' };
const INNER_STEPS = { size: STEPS, unit: 'steps in each of 10000 items' };
const BACKLOG = { size: 1_000_000, unit: 'waiting jobs' };

const CASES = {
  'delete-runs': {
    size: RUNS,
    unit: `runs of ${STEPS} steps`,
    measure: (cluster, runs) => measureBulkDeletion(cluster, runs, STEPS),
  },
  'delete-steps': {
    size: STEPS,
    unit: `steps in each of ${RUNS} runs`,
    measure: (cluster, steps) => measureBulkDeletion(cluster, RUNS, steps),
  },
  priority: { size: 200_000, unit: 'items', measure: measurePriorityChange },
  'lose-attempts': { ...ATTEMPTS, measure: workerLoss('plain', 'ready') },
  'fail-attempts': { ...ATTEMPTS, measure: workerLoss('plain', 'failed') },
  'restart-attempts': { ...ATTEMPTS, measure: workerLoss('plain', 'restarted') },
  'lose-journals': { ...JOURNALS, measure: workerLoss('steps', 'ready') },
  'fail-journals': { ...JOURNALS, measure: workerLoss('steps', 'failed') },
  'restart-journals': { ...JOURNALS, measure: workerLoss('steps', 'restarted') },
  'lose-callers': { ...CALLERS, measure: workerLoss('calls', 'ready') },
  'fail-callers': { ...CALLERS, measure: workerLoss('calls', 'failed') },
  'due-jobs': { size: 300_000, unit: 'jobs', measure: measureDueJobs },
  'lists-and-counts': { ...BACKLOG, measure: measureListsAndCounts },
  'one-key': { ...BACKLOG, measure: limitKeys(1, 2) },
  'wide-keys': { ...BACKLOG, measure: limitKeys(100, 10_000) },
  'many-keys': { ...BACKLOG, measure: limitKeys(100_000, 2) },
  'limit-one-key': { ...BACKLOG, measure: namedLimit(1, 0) },
  'limit-many-keys': { ...BACKLOG, measure: namedLimit(100_000, 2) },
  'nested-waiting': { ...INNER_STEPS, measure: measureWaitingItems },
  'nested-skipped': { ...INNER_STEPS, measure: measureSkippedItems },
  'nested-failed': { ...INNER_STEPS, measure: measureFailedItems },
  'nested-resumed': { size: 2_000, unit: 'items', measure: measureResumedItems },
} satisfies Record<string, StallCase>;

export type StallCaseName = keyof typeof CASES;
export const STALL_CASE_NAMES = Object.keys(CASES) as [StallCaseName, ...StallCaseName[]];

/** Measures how long large requests and events keep a coordinator from answering. Each gets a new cluster. */
export function measureStalls({ case: only, scale, coordinators = 1, beside }: StallOptions): Promise<Row[]> {
  return measureEachBuild(beside, async (apps) => {
    const rows: Row[] = [];
    for (const name of only === undefined ? STALL_CASE_NAMES : [only]) {
      const { size, unit, measure } = CASES[name];
      for (const times of scale === undefined ? SCALES : [scale]) {
        const figures = await withResources(async (keep) =>
          measure(keep(await LocalCluster.start({ coordinators, agents: 0, apps })), size * times),
        );
        rows.push(...figures.map((figure) => ({ ...figure, scenario: `${name}, ${size * times} ${unit}` })));
      }
    }
    return rows;
  });
}

function limitKeys(keys: number, maxRunningPerKey: number): StallCase['measure'] {
  return (cluster, jobs) => measureLimitKeys(cluster, { jobs, keys, maxRunningPerKey });
}

function namedLimit(keys: number, maxRunningPerKey: number): StallCase['measure'] {
  return (cluster, jobs) => measureNamedLimit(cluster, { jobs, keys, maxRunningPerKey });
}

function workerLoss(handler: WorkerLoss['handler'], outcome: WorkerLoss['outcome']): StallCase['measure'] {
  return (cluster, attempts) => measureWorkerLoss(cluster, { attempts, handler, outcome });
}
