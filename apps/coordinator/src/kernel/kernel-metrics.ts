import type { Clock, MetricLabels } from '@synod/base';
import type { PeerStatus } from '@synod/consensus';
import type { JobState, JobsView, QueueRecord } from '@synod/jobs';
import type { ExposedMetrics, ObservedValue } from '@synod/observability';
import type { LogStore } from '@synod/storage';
import type { BackupKnowledge } from '../features/backup/backup-manager.js';
import type { Propose } from './commands/gateway-options.js';
import type { OwnStatus } from './member-status.js';
import { headWaitsMs } from '../features/stats/job-times.js';

// How a coordinator and its queues are. docs/operations.md says what to do about each.

export interface CoordinatorMetricsModules {
  readonly metrics: ExposedMetrics;
  readonly view: Pick<JobsView, 'queues' | 'counts' | 'workers' | 'readyClasses' | 'job'>;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly log: Pick<LogStore, 'stats'>;
  readonly own: () => OwnStatus;
  readonly agentSessions: () => number;
  readonly watches: () => number;
  /** Commands of this coordinator that are not settled. */
  readonly gateway: () => { readonly pending: number; readonly unsent: number; readonly bytes: number };
  readonly plannerPassesInFlight: () => number;
  /** Undefined when this coordinator has no part in them. */
  readonly backups: () => BackupKnowledge | undefined;
}

/** Seconds. */
const COMMAND_BUCKETS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];
const PASS_BUCKETS = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25];

/** Proposals whose time from the call to the answer, which follows apply here, is measured. */
export function timedProposals(propose: Propose, metrics: ExposedMetrics, clock: Pick<Clock, 'monotonicMs'>): Propose {
  const durations = metrics.histogram(
    'synod_command_applied_duration_seconds',
    'From the proposal of a command of a client to its being applied here',
    COMMAND_BUCKETS,
    ['command'],
  );
  const failures = metrics.counter(
    'synod_command_failures_total',
    'Commands of clients whose outcome was not learnt here',
    ['command'],
  );
  return async (command, options) => {
    const startedMs = clock.monotonicMs();
    const labels = { command: command.type };
    try {
      const reply = await propose(command, options);
      durations.observe((clock.monotonicMs() - startedMs) / 1_000, labels);
      return reply;
    } catch (error) {
      failures.add(1, labels);
      throw error;
    }
  };
}

/** For the planner loop: told of each pass. */
export function plannerMetrics(metrics: ExposedMetrics): (assignments: number, durationMs: number) => void {
  const passes = metrics.histogram(
    'synod_planner_pass_duration_seconds',
    'Time of one pass of the planner',
    PASS_BUCKETS,
  );
  const assignments = metrics.counter('synod_planner_assignments_total', 'Assignments that the planner proposed');
  return (made, durationMs) => {
    passes.observe(durationMs / 1_000);
    if (made > 0) assignments.add(made);
  };
}

/** Gauges that are read when they are asked for. */
export function addCoordinatorMetrics(modules: CoordinatorMetricsModules): void {
  addQueueMetrics(modules);
  addHeadMetric(modules);
  addLogMetrics(modules);
  addPeerMetrics(modules);
  addBackupMetrics(modules);
  const { metrics, view } = modules;
  metrics.observed(
    'synod_store_problem',
    '1 while a store outside the cluster is away, full or behind',
    ['use', 'place'],
    () =>
      modules
        .own()
        .stores.map(({ use, place, problem }) => ({ value: problem === '' ? 0 : 1, labels: { use, place } })),
  );
  const single = (name: string, help: string, read: () => number): void => {
    metrics.observed(name, help, [], () => [{ value: read() }]);
  };
  metrics.observed('synod_jobs', 'Jobs of the active state', ['state'], () =>
    (Object.entries(view.counts()) as [JobState, number][]).map(([state, value]) => ({ value, labels: { state } })),
  );
  metrics.observed('synod_workers', 'Workers by state', ['state'], () => {
    const counts = new Map<string, number>(['online', 'lost', 'left'].map((state) => [state, 0]));
    for (const { state } of view.workers()) counts.set(state, (counts.get(state) ?? 0) + 1);
    return [...counts].map(([state, value]) => ({ value, labels: { state } }));
  });
  metrics.observed('synod_workers_closed', 'Online workers that take no new work, by who said so', ['by'], () => {
    const closed = view.workers().filter(({ state, scheduling }) => state === 'online' && scheduling !== 'active');
    const byThemselves = closed.filter(({ closedByItself }) => closedByItself).length;
    return [
      { value: byThemselves, labels: { by: 'worker' } },
      { value: closed.length - byThemselves, labels: { by: 'operator' } },
    ];
  });
  single('synod_agent_sessions', 'Workers that are connected to this coordinator', modules.agentSessions);
  single('synod_event_watches', 'Watches of events that go on here', modules.watches);
  single('synod_gateway_pending_commands', 'Commands that are not settled', () => modules.gateway().pending);
  single(
    'synod_gateway_unsent_commands',
    'Of those, commands that wait for a leader or for room',
    () => modules.gateway().unsent,
  );
  single('synod_gateway_pending_bytes', 'Size of the commands that are not settled', () => modules.gateway().bytes);
  single(
    'synod_planner_passes_in_flight',
    'Passes whose assignments are not applied yet',
    modules.plannerPassesInFlight,
  );
}

function addQueueMetrics({ metrics, view }: CoordinatorMetricsModules): void {
  const ofQueues = (name: string, help: string, read: (queue: QueueRecord) => number | undefined): void => {
    metrics.observed(name, help, ['queue'], () => eachQueue(view.queues(), read));
  };
  metrics.observed('synod_queue_jobs', 'Jobs of the active state, by queue and state', ['queue', 'state'], () =>
    view
      .queues()
      .flatMap(({ queue, counts }) =>
        (Object.entries(counts) as [JobState, number][]).map(([state, value]) => ({ value, labels: { queue, state } })),
      ),
  );
  ofQueues('synod_queue_depth_jobs', 'Jobs that wait or are ready', ({ counts }) => counts.waiting + counts.ready);
  ofQueues(
    'synod_queue_running_jobs',
    'Jobs with an attempt under way',
    ({ counts }) => counts.assigned + counts.running,
  );
  ofQueues('synod_queue_running_limit_jobs', 'Attempts at the same time; absent without a limit', ({ settings }) =>
    settings.maxRunning === 0 ? undefined : settings.maxRunning,
  );
  ofQueues(
    'synod_queue_key_limit_jobs',
    'Attempts of one limit key at the same time; absent without a limit',
    ({ settings }) => (settings.maxRunningPerKey === 0 ? undefined : settings.maxRunningPerKey),
  );
  ofQueues(
    'synod_queue_waiting_for_key_jobs',
    'Ready, but held by the limit of their key',
    ({ waitingForKey }) => waitingForKey,
  );
  ofQueues('synod_queue_rate_tokens', 'Starts that the rate allows now; absent without a rate', ({ tokens }) => tokens);
  ofQueues(
    'synod_queue_dead_letter_jobs',
    'Failed or expired, and still to be redriven',
    ({ counts }) => counts.failed + counts.expired,
  );
  ofQueues('synod_queue_paused', '1 while nothing of it is assigned', ({ paused }) => (paused ? 1 : 0));
}

function* eachQueue(
  queues: readonly QueueRecord[],
  read: (queue: QueueRecord) => number | undefined,
): Generator<ObservedValue & { readonly labels: MetricLabels }> {
  for (const record of queues) {
    const value = read(record);
    if (value !== undefined) yield { value, labels: { queue: record.queue } };
  }
}

/** How long the job that is next waits: what says best whether there are too few workers. */
function addHeadMetric({ metrics, view, clock }: CoordinatorMetricsModules): void {
  metrics.observed(
    'synod_queue_head_wait_seconds',
    'How long the longest waiting of the next jobs could have run already: since its submission, its time or its last attempt',
    ['queue'],
    () =>
      [...headWaitsMs(view, clock.wallMs())].map(([queue, waitMs]) => ({ value: waitMs / 1_000, labels: { queue } })),
  );
}

/** How the other members look from here. */
function addPeerMetrics({ metrics, own }: CoordinatorMetricsModules): void {
  const ofPeers = (name: string, help: string, read: (peer: PeerStatus, status: OwnStatus) => number | undefined) => {
    metrics.observed(name, help, ['peer'], () => {
      const status = own();
      return (status.replica?.peers ?? []).flatMap((peer) => {
        const value = read(peer, status);
        return value === undefined ? [] : [{ value, labels: { peer: peer.nodeId } }];
      });
    });
  };
  ofPeers(
    'synod_peer_silent_seconds',
    'Since a member was heard last; absent before that',
    ({ heardAtMs }, { nowMs }) => (heardAtMs === undefined ? undefined : Math.max(0, nowMs - heardAtMs) / 1_000),
  );
  ofPeers(
    'synod_peer_lag_slots',
    'Chosen, as known here, and not known as chosen to that member',
    (peer, { replica }) =>
      replica === undefined ? undefined : Math.max(0, replica.highestKnownChosenSlot - peer.chosenThroughSlot),
  );
  ofPeers('synod_peer_clock_offset_seconds', "Its clock less this one's", ({ wallOffsetMs }) =>
    wallOffsetMs === undefined ? undefined : wallOffsetMs / 1_000,
  );
  metrics.observed('synod_leadership_changes', 'Since the start of this process, by what happened', ['what'], () => {
    const counters = own().replica?.counters;
    if (counters === undefined) return [];
    const { elections, leaderships, depositions } = counters;
    return Object.entries({ elections, leaderships, depositions }).map(([what, value]) => ({
      value,
      labels: { what },
    }));
  });
}

/** All members know of the same backup a moment after it was made. */
function addBackupMetrics({ metrics, backups }: CoordinatorMetricsModules): void {
  const single = (name: string, help: string, read: (known: BackupKnowledge) => number | undefined): void => {
    metrics.observed(name, help, [], () => {
      const known = backups();
      const value = known === undefined ? undefined : read(known);
      return value === undefined ? [] : [{ value }];
    });
  };
  single(
    'synod_backup_last_success_timestamp_seconds',
    'Unix time of the newest backup; absent before the first',
    ({ last }) => (last === undefined ? undefined : last.madeAtMs / 1_000),
  );
  single('synod_backup_last_duration_seconds', 'How long it took; absent after a restart', ({ last }) =>
    last === undefined || last.durationMs === 0 ? undefined : last.durationMs / 1_000,
  );
  single('synod_backup_last_size_bytes', 'Its size', ({ last }) => last?.sizeBytes);
  single(
    'synod_backup_failed',
    '1 while the last try of this coordinator has failed, or a backup is overdue',
    (known) => (known.problem === '' ? 0 : 1),
  );
}

const DISK_LEVELS = ['ok', 'low', 'full', 'slow'] as const;

function addLogMetrics({ metrics, own, log }: CoordinatorMetricsModules): void {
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
  single('synod_log_lag_slots', 'Chosen somewhere, and not applied here', ({ replica, appliedSlot }) =>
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
  single('synod_image_slot', 'Slot of the durable image of the state', ({ replica }) => replica?.imageSlot);
  single('synod_image_lag_slots', 'Applied, and not in the image', ({ replica, appliedSlot }) =>
    replica === undefined ? undefined : Math.max(0, appliedSlot - replica.imageSlot),
  );
  single('synod_leader', '1 where this coordinator leads', ({ role }) => (role === 'leader' ? 1 : 0));
  single('synod_leader_known', '1 where a leader is known', ({ leader }) => (leader === undefined ? 0 : 1));
  single('synod_feature_level', 'Feature level of the applied state', ({ featureLevel }) => featureLevel);
  single(
    'synod_certificate_expires_timestamp_seconds',
    'When the TLS certificate of this coordinator ends; absent without one',
    ({ certificate }) => certificate && certificate.expiresAtMs / 1_000,
  );
  single('synod_disk_free_bytes', 'Free space where the data lies', ({ diskFreeBytes }) => diskFreeBytes);
  metrics.observed('synod_disk_state', '1 for the state that the disk is in', ['state'], () => {
    const { disk } = own();
    return DISK_LEVELS.map((state) => ({ value: state === disk ? 1 : 0, labels: { state } }));
  });
}
