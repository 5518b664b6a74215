import type { Clock, Logger, Timers } from '@synod/base';
import { callOnOwnConnection, callUnary, messagesOf } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';
import type { LogStore } from '@synod/storage';
import { services } from '@synod/wire';
import { BackupCommand } from '../features/backup/backup-command.js';
import { BackupDirectory } from '../features/backup/backup-directory.js';
import { BackupManager } from '../features/backup/backup-manager.js';
import type { PeerBackups } from '../features/backup/backup-manager.js';
import type { BackupPlan } from '../features/backup/backup-options.js';
import { backupFromWire } from '../features/backup/backup-status.js';
import type { BackupStore } from '../features/backup/backup-store.js';
import { makeBackup } from '../features/backup/make-backup.js';
import type { Roster } from '../kernel/members/roster.js';
import type { SnapshotSource } from '../kernel/snapshots/snapshot-source.js';
import type { CatchUp } from '../kernel/snapshots/catch-up.js';
import { GROUP_ID } from '../kernel/storage/data-directory.js';
import type { Replication } from '../kernel/replica/replication.js';
import type { Transport } from '../kernel/transport/transport.js';

/** A backup waits so long for a leader. */
const READ_PATIENCE_MS = 10_000;
/** Another member may take so long to say what it knows of backups. */
const ASK_DEADLINE_MS = 1_000;

export interface BackupSourceModules {
  readonly log: LogStore;
  readonly replication: Replication;
  readonly catchUp: CatchUp;
  readonly snapshots: SnapshotSource;
  readonly version: string;
  readonly clock: Clock;
}

export interface BackupsModules extends BackupSourceModules {
  /** Undefined: this coordinator makes none by itself. */
  readonly backupPlan?: BackupPlan | undefined;
  readonly roster: Roster;
  readonly transport: Transport;
  readonly security: RpcSecurity;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** The backups that this coordinator has a part in. */
export interface Backups {
  readonly keeper: BackupManager;
  readonly store: BackupStore;
}

/** The bytes of a backup as of now, under a passphrase, or none. */
export function backupSource(modules: BackupSourceModules): (passphrase: string) => AsyncIterable<Buffer> {
  const { log, replication, catchUp, clock, version, snapshots } = modules;
  const { clusterId, formerClusterIds, groupId } = log.identity;
  const source = {
    clusterId,
    formerClusterIds,
    groupId,
    version,
    clock,
    snapshots,
    readPoint: async () => {
      await replication.reads.pass(READ_PATIENCE_MS);
      return replication.state.view.appliedSlot;
    },
    checkpointReaches: () => replication.checkpointWriter.flush(),
    history: catchUp.serveHistory,
  };
  return (passphrase) => makeBackup(source, passphrase);
}

export function buildBackups(modules: BackupsModules): Backups | undefined {
  const { backupPlan, log, replication, roster, transport, security, clock, timers, logger } = modules;
  if (backupPlan === undefined) return undefined;
  const { clusterId, nodeId, storageId } = log.identity;
  const { place, times, timeoutMs, passphrase } = backupPlan;
  const store =
    place.kind === 'command'
      ? new BackupCommand(place.command, timers)
      : new BackupDirectory({ ...place, clusterId, coordinatorId: nodeId }, { clock, logger });
  const make = backupSource(modules);
  const ask = async (id: string): Promise<readonly PeerBackups[]> => {
    try {
      const client = transport.clusterClient(id);
      const { backup } = await callUnary(client, 'getMemberStatus', {}, { deadlineMs: ASK_DEADLINE_MS });
      return backup === null ? [] : [{ id, ...backupFromWire(backup) }];
    } catch {
      return [];
    }
  };
  const keeper = new BackupManager({
    clusterId,
    store,
    times,
    timeoutMs,
    clock,
    timers,
    logger,
    make: () => make(passphrase),
    askOthers: async () => (await Promise.all(roster.others.map(({ id }) => ask(id)))).flat(),
    fetch: async function* (from, name, signal) {
      const request = { clusterId, groupId: GROUP_ID, nodeId, storageId, name };
      const address = roster.get(from)?.address ?? '';
      const call = callOnOwnConnection(services.PaxosService, address, security, (client) =>
        client.fetchBackup(request),
      );
      signal.addEventListener('abort', () => call.cancel(), { once: true });
      for await (const { data } of messagesOf(call)) yield data;
    },
    isHeld: () => replication.state.view.hold !== undefined,
  });
  replication.board.onChange(({ serving }) => {
    if (serving) keeper.lead();
    else keeper.yield();
  });
  return { keeper, store };
}
