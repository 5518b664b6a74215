import { unavailable } from '@synod/rpc';
import { relayedMetadata } from '../../api/relayed.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { untilAborted } from '../../kernel/transport/transport.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { Feature } from '../feature.js';
import type { Workers } from '../workers/index.js';
import type { ReadChildren } from '../workflows/index.js';
import { JobLogs } from './job-logs.js';
import type { LogArchive } from './log-archive.js';
import { LogCollector } from './log-collector.js';
import { logRpcs } from './log-rpcs.js';
import { LogTails } from './log-tails.js';

export interface LogsOptions {
  readonly findJob: FindJob;
  readonly readChildren: ReadChildren;
  readonly workers: Pick<Workers, 'sessions'>;
  readonly transport: Pick<Transport, 'jobLogs'>;
  /** The long-term store for job output, or undefined if none is configured. The logs feature closes it on shutdown. */
  readonly archive: LogArchive | undefined;
}

/** Carries the output of jobs from workers to readers, and keeps copies that outlive the workers. */
export function logsFeature(kernel: Kernel, { findJob, readChildren, workers, transport, archive }: LogsOptions) {
  const { view, reads, members, clock, timers, logger } = kernel;
  const tails = new LogTails(timers);
  const session = (workerId: string) => workers.sessions.session(workerId);
  const jobLogs = new JobLogs({
    coordinatorId: kernel.identity.nodeId,
    tails,
    archive,
    findJob,
    session,
    others: () => members.otherIds,
    coordinatorOf: (workerId) => view.worker(workerId)?.coordinatorId,
    relay: async function* (coordinatorId, tail, signal) {
      const request = {
        ...tail,
        stdoutPosition: String(tail.stdoutPosition),
        stderrPosition: String(tail.stderrPosition),
      };
      const call = transport.jobLogs(coordinatorId, request, relayedMetadata());
      if (call === undefined) throw unavailable('COORDINATOR_UNKNOWN', `coordinator ${coordinatorId} is not a member`);
      yield* untilAborted(call, signal);
    },
    jobChanged: (jobId, signal, orAfterMs) => kernel.jobChanges.next(jobId, signal, orAfterMs),
  });
  const collector =
    archive && new LogCollector({ archive, tails, session, timers, logger, component: kernel.component });
  if (collector !== undefined) kernel.onApplied((applied) => collector.applied(applied));
  return {
    rpcs: logRpcs({ jobLogs, tails, reads, findJob, readChildren, clock, timers }),
    start: () => archive?.start(kernel.component),
    drain: () => collector?.stop(),
    stop: () => archive?.stop(),
  } satisfies Feature;
}
