import { setMaxListeners } from 'node:events';
import { shownView } from '@synod/jobs';
import { errorDescriber } from '../../api/describe-refusal.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { History } from '../../kernel/history/history.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { Feature } from '../feature.js';
import type { Workers } from '../workers/index.js';
import { addJobMetrics } from './job-metrics.js';
import { jobRpcs } from './job-rpcs.js';
import type { JobRpcModules } from './job-rpcs.js';
import { reportingLosses } from './lost-records.js';
import { Submissions } from './submissions.js';
import { TimeAdvancer } from './time-advancer.js';

export { listedJobCounts } from './job-counts.js';

export interface JobsOptions {
  readonly propose: ProposeFor;
  readonly findJob: FindJob;
  /** Lists finished jobs, including those that are kept only in the external database (the task store). */
  readonly finishedJobs: Pick<History, 'list' | 'horizon' | 'timeSlices'>;
  readonly listStored?: JobRpcModules['listStored'];
  readonly storeValue?: JobRpcModules['storeValue'];
  readonly workers: Pick<Workers, 'livenessReader'>;
  readonly transport: Pick<Transport, 'jobClient'>;
  /**
   * Called when one submission on a stream of submissions is refused. The stream stays open after a refusal, so the
   * gRPC server's own reporting of failed calls doesn't see it.
   */
  readonly failed: JobRpcModules['failed'];
  readonly leaderHints?: JobRpcModules['leaderHints'];
}

/**
 * Creates the feature that submits, reads, cancels and retries jobs. On the leader, the feature also advances the state
 * machine's time, so that delayed jobs and retries become due.
 */
export function jobsFeature(
  kernel: Kernel,
  { propose, findJob, finishedJobs, listStored, storeValue, workers, transport, failed, leaderHints }: JobsOptions,
) {
  const { view, reads, jobChanges, pacing, memoryCheck, workingMemory, clock, timers, logger } = kernel;
  const timeAdvancer = new TimeAdvancer({
    view,
    workingMemory,
    clock: kernel.stampClock,
    timers,
    logger,
    propose: kernel.proposeAsLeader,
  });
  kernel.onApplied(() => timeAdvancer.wake());
  const draining = new AbortController();
  // Every open stream of submissions listens to this signal.
  setMaxListeners(0, draining.signal);
  return {
    rpcs: jobRpcs({
      view: shownView(view),
      reads,
      propose,
      findJob: reportingLosses(findJob, kernel.history),
      jobChanges,
      pacing,
      memoryCheck,
      workingMemory,
      failed,
      leaderHints,
      draining: draining.signal,
      describe: errorDescriber(kernel),
      history: finishedJobs,
      listStored,
      storeValue,
      ownHistory: kernel.history,
      wallMs: () => clock.wallMs(),
      stampClock: kernel.stampClock,
      clock,
      timers,
      submissions: new Submissions({ view, propose, memoryCheck, jobChanges, clock, timers, pacing }),
      livenessReader: workers.livenessReader,
      relayedElsewhere: () => (kernel.hasHistoryGap() ? otherJobClients(kernel, transport) : undefined),
    }),
    leaderTasks: [timeAdvancer],
    metrics: (registry) => addJobMetrics(registry, shownView(view)),
    drain: () => draining.abort(),
  } satisfies Feature;
}

/**
 * Returns JobService clients for the other coordinators, with the leader first. They are used to forward requests for
 * job lists while this coordinator's own history of finished jobs is incomplete.
 */
function otherJobClients({ members, leadership }: Kernel, transport: JobsOptions['transport']) {
  const { leader } = leadership;
  const { otherIds } = members;
  const inOrder = [...otherIds.filter((id) => id === leader), ...otherIds.filter((id) => id !== leader)];
  return inOrder.map((id) => transport.jobClient(id)).filter((client) => client !== undefined);
}
