import type { Clock, Logger, Timers } from '@synod/base';
import type { NodeId } from '@synod/consensus';
import { decodeStateRecord } from '@synod/contracts';
import { beginJobsRestore } from '@synod/jobs';
import type { JobId, JobRecord, JobsOptions, JobsStateMachine } from '@synod/jobs';
import type { CheckpointRecord, CheckpointState } from '@synod/storage';
import type { WireFetchHistoryResponseInput } from '@synod/wire';
import { mayHoldDeletedJobs } from '../deletions/missed-deletions.js';
import { SnapshotFetcher } from './snapshot-fetcher.js';
import { SnapshotServer } from './snapshot-server.js';
import type { DeathCause } from '../replica/replica-host.js';
import type { SnapshotInbox, SnapshotSource } from './snapshot-source.js';
import { inFragments, withWholeBlocks } from '../history/history-fragments.js';
import { findOwnJob } from '../history/find-own-job.js';
import { HistoryGap } from '../history/history-gap.js';
import { serveHistory } from '../history/history-server.js';
import type { HistoryQuery } from '../history/history-server.js';
import { restoreState } from '../state/restore-state.js';
import type { RestoreModules } from '../state/restore-state.js';
import { GROUP_ID } from '../storage/data-directory.js';
import type { Durable } from '../storage/data-directory.js';
import type { Replication } from '../replica/replication.js';
import type { Transport } from '../transport/transport.js';

export interface CatchUpModules {
  readonly durable: Pick<Durable, 'log' | 'checkpoint' | 'history' | 'roster'> & {
    readonly snapshots: SnapshotSource & SnapshotInbox;
  };
  readonly replication: Pick<Replication, 'host' | 'state' | 'checkpointWriter'>;
  readonly transport: Pick<Transport, 'fetchSnapshot' | 'fetchHistory'>;
  readonly featureLevel: number;
  readonly stateLimits?: Partial<JobsOptions> | undefined;
  readonly diskHasRoom: () => boolean;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly die: (reason: string, cause: DeathCause) => void;
}

/**
 * The components that bring a lagging member up to date, with a snapshot of the state and the finished jobs that it
 * missed.
 */
export interface CatchUp {
  readonly server: SnapshotServer;
  readonly fetcher: SnapshotFetcher;
  readonly gap: HistoryGap;
  /** Finds a job in memory or in the local history of finished jobs. If that history is incomplete, also asks peers. */
  readonly findJob: (jobId: JobId) => Promise<JobRecord | undefined>;
  /** Streams this coordinator's records of finished jobs to another coordinator that is missing some of them. */
  readonly serveHistory: (request: HistoryQuery) => AsyncIterable<WireFetchHistoryResponseInput>;
}

/** The dependencies for restoring a state from a checkpoint or a snapshot. */
export function restoreModules(clock: Clock, featureLevel: number, limits?: Partial<JobsOptions>): RestoreModules {
  return {
    clock,
    begin: (slot) => beginJobsRestore({ ...limits, groupId: GROUP_ID, maxFeatureLevel: featureLevel }, slot),
    decode: decodeStateRecord,
  };
}

export function buildCatchUp(modules: CatchUpModules): CatchUp {
  const { durable, replication, clock, timers, logger, die } = modules;
  const { host } = replication;
  const { log, roster, history } = durable;
  const { nodeId, clusterId, storageId } = log.identity;
  const asker = { clusterId, groupId: GROUP_ID, nodeId, storageId };
  const restoring = restoreModules(clock, modules.featureLevel, modules.stateLimits);
  const server = new SnapshotServer({
    source: freshSnapshots(modules),
    status: () => host.status(),
    clock,
    timers,
    logger,
  });
  const gap = new HistoryGap({
    history,
    timers,
    logger,
    knowsMembers: () => host.status() !== undefined,
    peerIds: () => roster.others.map(({ id }) => id),
    fetch: (peer, query) =>
      withWholeBlocks(modules.transport.fetchHistory(peer, { ...asker, ...query, acceptsFragments: true })),
  });
  const fetcher = new SnapshotFetcher({
    timers,
    logger,
    clusterId,
    groupId: GROUP_ID,
    inbox: durable.snapshots,
    hasRoom: modules.diskHasRoom,
    fetch: (peer, { aboveSlot, resumeSnapshotId, fromChunk }, signal) => {
      const request = { ...asker, aboveSlot: String(aboveSlot), resumeSnapshotId, fromChunk, acceptsFragments: true };
      return modules.transport.fetchSnapshot(peer, request, signal);
    },
    restore: (of, records) => restoreState(of, records, restoring),
    install: (machine, checkpoint, records, from) => install(modules, gap, { machine, checkpoint, records, from }),
    received: (slot) => {
      host.snapshotReceived(slot);
    },
    failed: (peer) => {
      host.snapshotFailed(peer);
    },
    installed: (slot) => {
      host.snapshotInstalled(slot, replication.state.view.members);
    },
    installFailed: (error) => {
      logger.error(
        { error },
        'a snapshot could not be installed: this coordinator stops, and fetches another when started',
      );
      die('a snapshot could not be installed', 'persistFailed');
    },
  });
  const { view } = replication.state;
  const appliedSlot = () => view.appliedSlot;
  const findElsewhere = async (jobId: JobId) => {
    // The member that answers may not have applied a deletion yet.
    const job = await gap.find(jobId);
    return job === undefined || history.isDeleted(job) ? undefined : job;
  };
  return {
    server,
    fetcher,
    gap,
    findJob: async (jobId) => (await findOwnJob(view, history, jobId)) ?? findElsewhere(jobId),
    serveHistory: (request) => {
      const responses = serveHistory({ history, appliedSlot, timers }, request);
      return request.acceptsFragments ? inFragments(responses) : responses;
    },
  };
}

/**
 * Returns a snapshot source that first writes a fresh checkpoint and then serves it. The existing checkpoint may be
 * seconds old. A member that received it would still have to fetch and apply all the log entries written since.
 */
function freshSnapshots({ durable: { snapshots }, replication }: CatchUpModules): SnapshotSource {
  return {
    latest: async (wanted) => {
      await replication.checkpointWriter.flush();
      return snapshots.latest(wanted);
    },
    forgetOutgoing: (snapshotId) => snapshots.forgetOutgoing(snapshotId),
  };
}

interface Installation {
  readonly machine: JobsStateMachine;
  readonly checkpoint: CheckpointState;
  readonly records: () => AsyncIterable<readonly CheckpointRecord[]>;
  readonly from: NodeId;
}

/**
 * Installs a snapshot from another coordinator, replacing both the checkpoint on disk and the state in memory. During
 * the installation, reads are answered from the old state, and no log entry is applied.
 */
async function install(modules: CatchUpModules, gap: HistoryGap, given: Installation): Promise<void> {
  const { state, checkpointWriter } = modules.replication;
  const { checkpoint } = modules.durable;
  await checkpointWriter.pause();
  if (mayHoldDeletedJobs(modules.durable.log.identity, state.view, given.machine))
    await gap.openFromStart(given.checkpoint.slot, given.from);
  else await gap.open(given.checkpoint.slot, given.from);
  await checkpoint.replace(given.checkpoint, given.records());
  state.replace(given.machine);
  checkpointWriter.resume();
  gap.startFilling();
}
