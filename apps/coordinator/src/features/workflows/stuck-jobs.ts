import { setImmediate as nextTurn } from 'node:timers/promises';
import { estimateShownJob, jobToWire, PAGE_MAX_BYTES, summaryOf } from '@synod/contracts';
import type { JobRecord, JobSpec, JobsView } from '@synod/jobs';
import { explainJob } from '@synod/scheduling';
import type { PendingReason } from '@synod/scheduling';
import type { WireListStuckJobsResponseInput, WireStuckJobInput } from '@synod/wire';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { EXPLAINED_AT_ONCE } from './pending-reasons.js';

const MAX_EXAMINED = 500;
const MAX_LISTED = 20;
/** How long a child job may wait for capacity before its idle parent counts as stuck. */
export const MAX_CAPACITY_WAIT_MS = 5 * 60_000;

type Codes = ReadonlySet<PendingReason['code']>;
/** The obstacles that stay until somebody acts. */
const LASTING: Codes = new Set([
  'noWorkers',
  'workersUnfit',
  'workersClosed',
  'clusterFull',
  'valueStoreUnavailable',
  'scheduleRunStalled',
]);
/** A pause stays until somebody acts, unless it is timed. */
const PAUSES: Codes = new Set(['queuePaused', 'limitPaused']);
/** The waits that the job's own definition asks for. */
const INTENDED: Codes = new Set([
  'delay',
  'backOff',
  'snooze',
  'sleep',
  'signal',
  'message',
  'stepBackOff',
  'scheduleRun',
]);

interface Modules {
  readonly view: JobsView;
  /** Must also resolve the names of child jobs. */
  readonly findJob: FindJob;
  /** Adds to a whole record what the reply shows beside it. */
  readonly annotate?: (job: JobRecord) => JobRecord;
}

/** Lists the running workflows and arrays that have no child job on a worker, and don't wait on purpose. */
export async function listStuckJobs(
  modules: Modules,
  isVisible: (spec: JobSpec) => boolean,
  nowMs: number,
): Promise<WireListStuckJobsResponseInput> {
  const jobIds = modules.view.runningParentIds(MAX_EXAMINED + 1);
  const jobs: WireStuckJobInput[] = [];
  let bytes = 0;
  for (const [position, jobId] of jobIds.slice(0, MAX_EXAMINED).entries()) {
    if (position % EXPLAINED_AT_ONCE === 0) await nextTurn();
    const job = modules.view.job(jobId);
    // A step with items is reported through its workflow.
    if (job === undefined || job.part !== undefined || !isVisible(job.spec)) continue;
    const obstacle = await obstacleOf(modules, jobId, nowMs);
    if (obstacle === undefined) continue;
    const summary = summaryOf(modules.annotate?.(job) ?? job);
    bytes += estimateShownJob(summary);
    if (jobs.length === MAX_LISTED || (jobs.length > 0 && bytes > PAGE_MAX_BYTES)) return { jobs, incomplete: true };
    jobs.push({ job: jobToWire(summary), reason: obstacle.message, childJob: obstacle.childJob });
  }
  return { jobs, incomplete: jobIds.length > MAX_EXAMINED };
}

async function obstacleOf(
  { view, findJob }: Modules,
  jobId: string,
  nowMs: number,
): Promise<PendingReason | undefined> {
  const explanation = explainJob(view, jobId, undefined, nowMs);
  if (explanation?.stalledBy === undefined) return undefined;
  const { hindrances } = explanation;
  const notDue = new Set(hindrances.filter(({ code }) => INTENDED.has(code)).map(({ childJob }) => childJob));
  // Waiting for a call is not an obstacle. The pending reasons of the called jobs follow it in the list.
  const obstacles = hindrances.filter(({ code, childJob }) => code !== 'call' && !notDue.has(childJob));
  const lasting = obstacles.find(({ code, untilMs }) => (PAUSES.has(code) ? untilMs === undefined : LASTING.has(code)));
  if (lasting !== undefined) return lasting;

  const obstacle = obstacles.find(({ code }) => code !== 'ahead') ?? obstacles[0];
  // A rate limit names the time of the next start, so the parent is slow but not stuck.
  if (obstacle?.childJob === undefined || obstacle.untilMs !== undefined) return undefined;
  const child = await findJob(obstacle.childJob);
  if (child === undefined) return undefined;
  const waitsSinceMs = Math.max(child.submittedAtMs, child.attempts.at(-1)?.finishedAtMs ?? 0);
  return nowMs - waitsSinceMs >= MAX_CAPACITY_WAIT_MS ? obstacle : undefined;
}
