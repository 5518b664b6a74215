import type { PeerStatus } from '@synod/consensus';
import type { ExposedMetrics } from '@synod/observability';
import type { LogStore } from '@synod/storage';
import type { OwnStatus } from './member-status.js';

// Metrics of the log, the disk and the other members. docs/reference/metrics.md says what to do about each.

export interface KernelMetricsModules {
  readonly metrics: ExposedMetrics;
  readonly log: Pick<LogStore, 'stats'>;
  readonly own: () => OwnStatus;
  /** Reports the commands that this coordinator has received from callers and that are not yet applied. */
  readonly gateway: () => { readonly pending: number; readonly unsent: number; readonly bytes: number };
}

/** Adds a gauge without labels, which is read on each scrape. */
export function addGauge(metrics: ExposedMetrics, name: string, help: string, read: () => number): void {
  metrics.observed(name, help, [], () => [{ value: read() }]);
}

export function addKernelMetrics(modules: KernelMetricsModules): void {
  const { metrics, own, gateway } = modules;
  addLogMetrics(modules);
  addPeerMetrics(modules);
  metrics.observed(
    'synod_store_problem',
    '1 while an external store is unreachable, full or behind',
    ['use', 'place'],
    () => own().stores.map(({ use, place, problem }) => ({ value: problem === '' ? 0 : 1, labels: { use, place } })),
  );
  metrics.observed(
    'synod_component_degraded_since_timestamp_seconds',
    'When a component of this coordinator began to fail; absent while it is healthy',
    ['component'],
    () => own().degraded.map(({ component, sinceMs }) => ({ value: sinceMs / 1_000, labels: { component } })),
  );
  addGauge(
    metrics,
    'synod_history_lost_jobs',
    'Finished jobs whose records this coordinator lacks for good',
    () => own().lostJobRecords,
  );
  addGauge(metrics, 'synod_gateway_pending_commands', 'Commands that are not settled', () => gateway().pending);
  addGauge(
    metrics,
    'synod_gateway_unsent_commands',
    'Pending commands that wait for a leader or for room in the send window',
    () => gateway().unsent,
  );
  addGauge(metrics, 'synod_gateway_pending_bytes', 'Size of the commands that are not settled', () => gateway().bytes);
}

/** Adds metrics about the other members, as this coordinator sees them, and about leadership changes. */
function addPeerMetrics({ metrics, own }: KernelMetricsModules): void {
  const addPeerGauge = (
    name: string,
    help: string,
    read: (peer: PeerStatus, status: OwnStatus) => number | undefined,
  ) => {
    metrics.observed(name, help, ['peer'], () => {
      const status = own();
      return (status.replica?.peers ?? []).flatMap((peer) => {
        const value = read(peer, status);
        return value === undefined ? [] : [{ value, labels: { peer: peer.nodeId } }];
      });
    });
  };
  addPeerGauge(
    'synod_peer_silent_seconds',
    'Time since the last message from a member; absent before the first',
    ({ heardAtMs }, { nowMs }) => (heardAtMs === undefined ? undefined : Math.max(0, nowMs - heardAtMs) / 1_000),
  );
  addPeerGauge('synod_peer_lag_slots', 'Chosen slots that a member has not learned yet', (peer, { replica }) =>
    replica === undefined ? undefined : Math.max(0, replica.highestKnownChosenSlot - peer.chosenThroughSlot),
  );
  addPeerGauge(
    'synod_peer_clock_offset_seconds',
    'Wall clock of a member minus that of this coordinator',
    ({ wallOffsetMs }) => (wallOffsetMs === undefined ? undefined : wallOffsetMs / 1_000),
  );
  metrics.observed(
    'synod_leadership_changes',
    'Leadership changes since this process started, by kind',
    ['what'],
    () => {
      const counters = own().replica?.counters;
      if (counters === undefined) return [];
      const { elections, leaderships, depositions } = counters;
      return Object.entries({ elections, leaderships, depositions }).map(([what, value]) => ({
        value,
        labels: { what },
      }));
    },
  );
}

const DISK_LEVELS = ['ok', 'low', 'full', 'slow'] as const;

function addLogMetrics({ metrics, own, log }: KernelMetricsModules): void {
  const single = (name: string, help: string, read: (status: OwnStatus) => number | undefined): void => {
    metrics.observed(name, help, [], () => {
      const value = read(own());
      return value === undefined ? [] : [{ value }];
    });
  };
  single(
    'synod_log_chosen_slot',
    'Slots through this one are chosen, as known here',
    ({ replica }) => replica?.chosenThroughSlot,
  );
  single('synod_log_applied_slot', 'Slots through this one are applied here', ({ appliedSlot }) => appliedSlot);
  single('synod_log_lag_slots', 'Chosen slots that this coordinator has not applied yet', ({ replica, appliedSlot }) =>
    replica === undefined ? undefined : Math.max(0, replica.highestKnownChosenSlot - appliedSlot),
  );
  single(
    'synod_log_trimmed_slot',
    'Slots through this one are no longer in the log',
    ({ replica }) => replica?.trimmedThroughSlot,
  );
  single(
    'synod_log_flush_wait_seconds',
    'Age of the oldest write that is not on the disk yet',
    () => log.stats().oldestOutstandingFlushMs / 1_000,
  );
  single('synod_log_flush_seconds', 'How long the last write took', () => log.stats().lastFlushDurationMs / 1_000);
  single('synod_log_flushes', 'Writes since the start of this process', () => log.stats().flushes);
  single('synod_log_size_bytes', 'Size of the log on disk', ({ logBytes }) => logBytes);
  single(
    'synod_log_queued_proposals',
    'Commands that wait for the next entry; on the leader',
    ({ replica }) => replica?.queuedProposals,
  );
  single(
    'synod_log_open_slots',
    'Slots that are proposed and not chosen; on the leader',
    ({ replica }) => replica?.openSlots,
  );
  single('synod_image_slot', 'Slot of the durable checkpoint of the state', ({ replica }) => replica?.imageSlot);
  single('synod_image_lag_slots', 'Applied slots that are not in the checkpoint yet', ({ replica, appliedSlot }) =>
    replica === undefined ? undefined : Math.max(0, appliedSlot - replica.imageSlot),
  );
  single('synod_leader', '1 where this coordinator leads', ({ role }) => (role === 'leader' ? 1 : 0));
  single('synod_leader_known', '1 where a leader is known', ({ leader }) => (leader === undefined ? 0 : 1));
  single('synod_feature_level', 'Feature level of the applied state', ({ featureLevel }) => featureLevel);
  single(
    'synod_certificate_expires_timestamp_seconds',
    'When the TLS certificate of this coordinator expires; absent without one',
    ({ certificate }) => certificate && certificate.expiresAtMs / 1_000,
  );
  single(
    'synod_disk_free_bytes',
    'Free space on the file system of the data directory',
    ({ diskFreeBytes }) => diskFreeBytes,
  );
  metrics.observed('synod_disk_state', '1 for the state that the disk is in', ['state'], () => {
    const { disk } = own();
    return DISK_LEVELS.map((state) => ({ value: state === disk ? 1 : 0, labels: { state } }));
  });
}
