import type { LocalCluster } from '@synod/e2e';
import type { WireStepInput } from '@synod/wire';
import { Api } from '../holds/api.js';
import { listOf } from '../holds/specs.js';
import { withResources } from '../peers/resources.js';
import { watchStep } from './stall-watch.js';
import type { Figure } from './stall-watch.js';
import { untilTrue } from './waiting.js';

const ITEMS = 10_000;
const COMMAND = { exec: { command: 'true' } };
const TIMED_OUT = { name: 'first', job: { wait: { timeoutMs: 1 } } };

/** No worker takes the inner steps, so the first items stay under way until the run is cancelled. */
export function measureWaitingItems(cluster: LocalCluster, count: number): Promise<Figure[]> {
  const steps = listOf(count, (index) => ({ name: `s${index}`, job: COMMAND }));
  return measureRun(cluster, steps, 'JOB_STATE_RUNNING');
}

/** No inner step gets a job, so only the budgets of log entries divide the work. */
export function measureSkippedItems(cluster: LocalCluster, count: number): Promise<Figure[]> {
  const steps = listOf(count, (index) => ({ name: `s${index}`, job: COMMAND, when: 'params.name == none' }));
  return measureRun(cluster, steps, 'JOB_STATE_SUCCEEDED');
}

/** The first step of every item is a wait that times out, and all other steps depend on it. */
export function measureFailedItems(cluster: LocalCluster, count: number): Promise<Figure[]> {
  const others = listOf(count - 1, (index) => ({ name: `s${index}`, job: COMMAND, needs: { first: 'succeeded' } }));
  return measureRun(cluster, [TIMED_OUT, ...others], 'JOB_STATE_FAILED');
}

/** In every item, a loop without items succeeds and a wait times out. The retry resumes each item after that loop. */
export function measureResumedItems(cluster: LocalCluster, items: number): Promise<Figure[]> {
  const done = { name: 'done', job: COMMAND, forEach: 'params.none' };
  return measureRun(cluster, [done, TIMED_OUT], 'JOB_STATE_FAILED', items);
}

/** Submits a workflow whose only step runs `steps` for each item, follows it to `lastState`, and retries it. */
function measureRun(
  cluster: LocalCluster,
  steps: WireStepInput[],
  lastState: string,
  items = ITEMS,
): Promise<Figure[]> {
  return withResources(async (keep) => {
    const api = keep(new Api(cluster.addressOf(await cluster.leader())));
    const job = {
      workflow: { steps, paramPaths: { name: 'item' } },
      params: [{ name: 'name' }, { name: 'none', default: '[]' }],
    };
    const each = { name: 'each', items: listOf(items, (index) => `item-${index}`), job };
    const figures: Figure[] = [];
    let jobId = '';
    const watch = async (step: string, state: string, request: () => Promise<unknown>) => {
      const ofStep = await watchStep(cluster, step, async () => {
        const startMs = performance.now();
        await request();
        figures.push({ metric: `${step}: until the answer`, value: (performance.now() - startMs) / 1_000, unit: 's' });
        await untilTrue(state, async () => (await api.call('GetJob', { jobId })).job?.state === state);
      });
      figures.push(...ofStep);
    };

    await watch('submit', lastState, async () => {
      ({ jobId } = await api.call('SubmitJob', { spec: { workflow: { steps: [each] } } }));
    });
    if (lastState === 'JOB_STATE_RUNNING')
      await watch('cancel', 'JOB_STATE_CANCELLED', () => api.call('CancelJob', { jobId }));
    await watch('retry', lastState, () => api.call('RetryJob', { jobId }));
    return figures;
  });
}
