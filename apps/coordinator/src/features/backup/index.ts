import { callOnOwnConnection, callUnary, messagesOf } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';
import { services } from '@synod/wire';
import { noteRequest } from '../../api/access/note-request.js';
import { READ_WAIT_MS } from '../../api/rpc-context.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel, KernelInternals } from '../../kernel/kernel.js';
import { GROUP_ID } from '../../kernel/storage/data-directory.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { Feature } from '../feature.js';
import type { Peers } from '../peers/index.js';
import type { Keyring } from '../secrets/index.js';
import { BackupCommand } from './backup-command.js';
import { BackupDirectory } from './backup-directory.js';
import { BackupManager } from './backup-manager.js';
import type { PeerBackups } from './backup-manager.js';
import { addBackupMetrics } from './backup-metrics.js';
import type { BackupPlan } from './backup-options.js';
import { backupRpcs } from './backup-rpcs.js';
import { backupFromWire, backupToWire } from './backup-status.js';
import type { BackupStore } from './backup-store.js';
import { makeBackup } from './make-backup.js';
import { readBack } from './verify/read-back.js';

export { mergeBackupStatuses } from './backup-status.js';
export { wireHold } from './release-cluster.js';

export interface BackupOptions {
  readonly propose: ProposeFor;
  /** The settings for scheduled backups, or undefined if this coordinator creates backups only on request. */
  readonly plan: BackupPlan | undefined;
  readonly peers: Peers;
  readonly keyring: Keyring;
  readonly transport: Pick<Transport, 'clusterClient'>;
  readonly security: RpcSecurity;
  readonly version: string;
}

/** How long another member may take to report on its backups. */
const STATUS_DEADLINE_MS = 1_000;

/**
 * Implements on-demand and scheduled backups, and `synod cluster release`, which lets a restored cluster start jobs.
 * Restore and recovery are not part of this feature, because they run before the coordinator starts.
 */
export function backupFeature(kernel: Kernel & KernelInternals, options: BackupOptions) {
  const { propose, plan, peers } = options;
  const { view, reads, clock } = kernel;
  const backup = backupSource(kernel, options);
  const { store, manager } = plan === undefined ? {} : scheduledBackups(kernel, options, plan, backup);
  return {
    rpcs: backupRpcs({
      view,
      reads,
      propose,
      // The release sets cluster time, which one member's wrong clock must not do.
      clock: { wallMs: () => clock.majorityMs() },
      backup,
      store,
      checkMember: peers.checkMember,
      note: (call, request, target) => noteRequest({ view, propose }, call, request, target),
    }),
    leaderTasks: manager === undefined ? [] : [manager],
    metrics: (registry) => addBackupMetrics(registry, () => manager?.status),
    status: () => ({ backup: manager === undefined ? null : backupToWire(manager.status) }),
    start: () => manager?.start(),
    drain: () => manager?.stop(),
  } satisfies Feature;
}

type BackupBytes = (passphrase: string) => AsyncIterable<Buffer>;

function backupSource(kernel: Kernel & KernelInternals, { version, keyring }: BackupOptions): BackupBytes {
  const { clusterId, formerClusterIds, groupId } = kernel.identity;
  const source = {
    clusterId,
    formerClusterIds,
    groupId,
    version,
    keyring,
    clock: kernel.clock,
    snapshots: kernel.snapshots,
    readPoint: async () => {
      await kernel.reads.pass(READ_WAIT_MS);
      await kernel.deletions.purged();
      return kernel.view.appliedSlot;
    },
    waitForCheckpoint: () => kernel.replication.checkpointWriter.flush(),
    history: kernel.catchUp.serveHistory,
    lostJobRecords: () => kernel.history.losses?.jobs,
  };
  return (passphrase) => makeBackup(source, passphrase);
}

function scheduledBackups(
  kernel: Kernel,
  { transport, security }: BackupOptions,
  { destination, times, timeoutMs, passphrase }: BackupPlan,
  backup: BackupBytes,
): { readonly store: BackupStore; readonly manager: BackupManager } {
  const { view, members, clock, timers, logger } = kernel;
  const { clusterId, nodeId, storageId } = kernel.identity;
  const store =
    destination.kind === 'command'
      ? new BackupCommand(destination.command, timers)
      : new BackupDirectory(
          { ...destination, clusterId, coordinatorId: nodeId },
          { clock, agingClock: clock.aging, logger },
        );
  const queryPeer = async (id: string): Promise<readonly PeerBackups[]> => {
    try {
      const status = await callUnary(
        transport.clusterClient(id),
        'getMemberStatus',
        {},
        { deadlineMs: STATUS_DEADLINE_MS },
      );
      return status.backup === null ? [] : [{ id, ...backupFromWire(status.backup) }];
    } catch {
      return [];
    }
  };
  async function* fetchBackup(from: string, name: string, signal: AbortSignal): AsyncGenerator<Buffer> {
    const request = { clusterId, groupId: GROUP_ID, nodeId, storageId, name };
    const address = members.get(from)?.address ?? '';
    const call = callOnOwnConnection(services.PaxosService, address, security, (client) => client.fetchBackup(request));
    signal.addEventListener('abort', () => call.cancel(), { once: true });
    for await (const { data } of messagesOf(call)) yield data;
  }
  const manager = new BackupManager({
    clusterId,
    store,
    times,
    timeoutMs,
    clock,
    timers,
    logger,
    create: () => backup(passphrase),
    queryPeers: async () => (await Promise.all(members.otherIds.map(queryPeer))).flat(),
    fetch: (from, name, signal) => readBack(fetchBackup(from, name, signal), passphrase),
    isHeld: () => view.hold !== undefined,
  });
  // This callback also runs on a follower. There, `onLeadershipLost` aborts any download of a backup that is in
  // progress.
  kernel.leadership.onChange(({ serving }) => {
    if (!serving) manager.onLeadershipLost();
  });
  return { store, manager };
}
