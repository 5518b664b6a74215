import type { RpcSecurity } from '@synod/rpc';
import { READ_WAIT_MS } from '../../api/rpc-context.js';
import type { FeatureHooks } from '../../kernel/feature-hooks.js';
import { addGauge } from '../../kernel/kernel-metrics.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { Workers } from '../workers/index.js';
import { LogArchive } from './archive/log-archive.js';
import { LogExpiry } from './archive/log-expiry.js';
import type { ArchiveStores } from './archive/open-log-archive.js';
import { LogCollector } from './copying/log-collector.js';
import { LogReplicator } from './copying/log-replicator.js';
import { connectOtherArchives } from './copying/other-archives.js';
import type { LogTails } from './log-tails.js';

export interface ArchivingOptions {
  readonly findJob: FindJob;
  readonly workers: Pick<Workers, 'sessions'>;
  readonly security: RpcSecurity;
}

export interface Archiving {
  readonly archive: LogArchive;
  /** Aborts when this coordinator shuts down, or is removed from its group. */
  readonly stopped: AbortSignal;
  readonly hooks: FeatureHooks;
}

/** Creates the log archive, and the components that fill it from workers and other members, and that empty it. */
export function createArchiving(
  kernel: Kernel,
  stores: ArchiveStores,
  tails: LogTails,
  { findJob, workers: { sessions }, security }: ArchivingOptions,
): Archiving {
  const { view, history, reads, component, clock, timers, logger } = kernel;
  const services = { component, clock, timers, logger };
  const catchUp = (): Promise<boolean> =>
    reads.pass(READ_WAIT_MS).then(
      () => !kernel.hasHistoryGap(),
      () => false,
    );
  const archive = new LogArchive(stores, {
    findJob,
    isKept: (run) => view.keptRuns.includes(run),
    ...services,
    // A log that is dated by a clock which is far behind would be too old as soon as that clock is corrected.
    clock: { wallMs: () => clock.majorityMs() },
    agingClock: clock.aging,
  });
  const findOwnJob = (jobId: string) => view.job(jobId) ?? history.find(jobId);
  const expiry = new LogExpiry({ archive, view, findJob, findOwnJob, catchUp, ...services, clock: clock.aging });
  const collector = new LogCollector({ archive, tails, view, sessions: sessions.byWorker, ...services });
  const others = connectOtherArchives(kernel, security);
  const replicator = new LogReplicator({ archive, others, catchUp, ...services, clock: clock.aging });
  sessions.outputCopier = collector;
  kernel.onApplied((applied) => collector.applied(applied));
  kernel.onApplied(({ events, retired }) => {
    for (const event of events) {
      if (event.type !== 'jobChanged') continue;
      const job = view.job(event.jobId) ?? retired.findLast(({ jobId }) => jobId === event.jobId);
      if (job !== undefined) archive.removeCleared(job).catch(() => (expiry.mayHaveCleared = true));
    }
  });
  kernel.onReplaced(() => (expiry.mayHaveCleared = true));
  kernel.deletions.onPurge((jobIds) => archive.removeJobs(jobIds));

  const stopped = new AbortController();
  const stopCopying = (): void => {
    stopped.abort();
    expiry.stop();
    collector.stop();
    replicator.stop();
  };
  const hooks: FeatureHooks = {
    metrics: (registry) => {
      const gauge = (name: string, help: string, read: () => number): void =>
        addGauge(registry, `synod_log_archive_${name}`, help, read);
      gauge('size_bytes', 'Space that copies of job output take', () => archive.index.bytes);
      gauge('missing_logs', 'Copies that this member is fetching from the others', () => replicator.missingLogs);
      gauge('evicted_logs', 'Copies removed to make room since the start', () => archive.evictedLogs);
      gauge(
        'skipped_logs',
        'Output that could not be copied from its worker since the start',
        () => collector.missedLogs,
      );
    },
    status: () => ({ outputGap: replicator.isCatchingUp }),
    start: () => {
      archive.start();
      expiry.mayHaveCleared = true;
      expiry.start();
      collector.start();
      if (!archive.isShared) replicator.start();
    },
    removed: stopCopying,
    drain: stopCopying,
    stop: () => {
      stopCopying();
      others.close();
      return archive.stop();
    },
  };
  return { archive, stopped: stopped.signal, hooks };
}
