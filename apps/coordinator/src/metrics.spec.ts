import { createMetrics } from '@synod/observability';
import { VirtualClock } from '@synod/testkit';
import { timedProposals } from './api/command-metrics.js';
import type { LocalBackupStatus } from './features/backup/backup-manager.js';
import { addBackupMetrics } from './features/backup/backup-metrics.js';
import { addJobMetrics } from './features/jobs/job-metrics.js';
import { plannerMetrics } from './features/placement/placement-metrics.js';
import { addLimitMetrics } from './features/limits/limit-metrics.js';
import { addQueueMetrics } from './features/queues/queue-metrics.js';
import { addWorkerMetrics } from './features/workers/worker-metrics.js';
import { addKernelMetrics } from './kernel/kernel-metrics.js';
import type { OwnStatus } from './kernel/member-status.js';
import { aWorker, TestState } from './testing/basics.spec-support.js';

/** A coordinator's metrics over test state. `scrape` returns the value of each series. */
class Scraped {
  readonly state = new TestState();
  readonly clock = new VirtualClock();
  readonly metrics = createMetrics({ processMetrics: false });
  backups: LocalBackupStatus | undefined;
  own: Partial<OwnStatus> = {
    role: 'follower',
    leader: 'c2',
    disk: 'ok',
    appliedSlot: 3,
    stores: [],
    degraded: [],
    lostJobRecords: 0,
    nowMs: 10_000,
  };

  constructor() {
    const { metrics, clock } = this;
    const view = this.state.machine;
    addKernelMetrics({
      metrics,
      own: () => this.own as OwnStatus,
      log: { stats: () => ({ flushes: 4, lastFlushDurationMs: 2, oldestOutstandingFlushMs: 1_500 }) as never },
      gateway: () => ({ pending: 5, unsent: 3, bytes: 700 }),
    });
    addJobMetrics(metrics, view);
    addQueueMetrics(metrics, view, clock);
    addLimitMetrics(metrics, view);
    addWorkerMetrics(metrics, view, () => 2);
    addBackupMetrics(metrics, () => this.backups);
  }

  async scrape(): Promise<Record<string, number>> {
    const lines = (await this.metrics.exposition()).split('\n').filter((line) => line !== '' && !line.startsWith('#'));
    return Object.fromEntries(lines.map((line) => [line.replace(/ \S+$/, ''), Number(/\S+$/.exec(line)?.[0])]));
  }
}

describe('metrics of a coordinator', () => {
  let scraped: Scraped;
  beforeEach(() => {
    scraped = new Scraped();
  });

  it('each queue reports its depth, running jobs, limits, and what blocks its jobs', async () => {
    const { state } = scraped;
    state.apply({ type: 'setFeatureLevel', level: 3 } as never);
    state.apply({ type: 'openAgentSession', worker: aWorker('w1'), held: [] });
    const settings = { maxRunning: 2, maxRunningPerKey: 1, rate: { tokens: 5, perMs: 1_000, burst: 5 } };
    state.apply({
      type: 'setQueue',
      queue: 'mail',
      ifRevision: undefined,
      settings: { ...settings, lostAfterMs: 0 } as never,
    });
    const [first = ''] = state.submit(3, { queue: 'mail', limitKey: 'one' });
    state.assign(first, 'w1');
    state.submit(2, { queue: 'other' });
    state.apply({ type: 'pauseQueue', queue: 'other', paused: true, reason: '' });
    expect(await scraped.scrape()).toMatchObject({
      'synod_queue_jobs{queue="mail",state="ready"}': 2,
      'synod_queue_jobs{queue="mail",state="assigned"}': 1,
      'synod_queue_running_jobs{queue="mail"}': 1,
      'synod_queue_running_limit_jobs{queue="mail"}': 2,
      'synod_queue_key_limit_jobs{queue="mail"}': 1,
      'synod_queue_waiting_for_key_jobs{queue="mail"}': 2,
      'synod_queue_rate_tokens{queue="mail"}': 4,
      'synod_queue_startable_jobs{queue="mail"}': 0,
      'synod_queue_startable_jobs{queue="other"}': 0,
      'synod_queue_paused{queue="mail"}': 0,
      'synod_queue_paused{queue="other"}': 1,
      'synod_jobs{state="ready"}': 4,
      'synod_workers{state="online"}': 1,
      'synod_workers_closed{by="worker"}': 0,
      'synod_workers_closed{by="operator"}': 0,
    });
    expect(await scraped.scrape()).not.toHaveProperty(['synod_queue_running_limit_jobs{queue="other"}']);
  });

  it('a named limit reports its running jobs, and its queues count as paused while it is', async () => {
    const { state } = scraped;
    state.apply({ type: 'setFeatureLevel', level: 19 });
    state.apply({ type: 'openAgentSession', worker: aWorker('w1'), held: [] });
    const settings = { queues: ['mail', 'webhooks'], maxRunning: 5, maxRunningPerKey: 0 };
    state.apply({ type: 'setLimit', name: 'customer', settings });
    for (const jobId of state.submit(1, { queue: 'mail' })) state.assign(jobId, 'w1');
    state.apply({ type: 'pauseLimit', name: 'customer', paused: true, reason: '' });
    expect(await scraped.scrape()).toMatchObject({
      'synod_limit_running_jobs{limit="customer"}': 1,
      'synod_limit_running_limit_jobs{limit="customer"}': 5,
      'synod_limit_paused{limit="customer"}': 1,
      'synod_queue_paused{queue="webhooks"}': 1,
    });
  });

  it('the wait of a queue’s next job is counted from when the job could have run', async () => {
    const { state, clock } = scraped;
    const now = clock.wallMs();
    state.nowMs = now - 30_000;
    state.submit(1, { queue: 'old' });
    state.nowMs = now - 5_000;
    state.submit(1, { queue: 'new' });
    expect(await scraped.scrape()).toMatchObject({
      'synod_queue_head_wait_seconds{queue="old"}': 30,
      'synod_queue_head_wait_seconds{queue="new"}': 5,
    });
  });

  it('reports the lag of the state and of the checkpoint, and this member’s view of its peers', async () => {
    const peers = [
      { nodeId: 'c2', heardAtMs: 9_500, wallOffsetMs: -20, chosenThroughSlot: 90 },
      { nodeId: 'c3', heardAtMs: undefined, wallOffsetMs: undefined, chosenThroughSlot: 0 },
    ];
    const counters = { elections: 3, leaderships: 2, depositions: 1 };
    const replica = { highestKnownChosenSlot: 100, chosenThroughSlot: 99, imageSlot: 40, peers, counters };
    scraped.own = { ...scraped.own, appliedSlot: 95, replica: replica as never, disk: 'low' };
    const seen = await scraped.scrape();
    expect(seen).toMatchObject({
      synod_log_lag_slots: 5,
      synod_image_lag_slots: 55,
      synod_leader: 0,
      synod_leader_known: 1,
      synod_log_flush_wait_seconds: 1.5,
      synod_gateway_pending_commands: 5,
      synod_gateway_unsent_commands: 3,
      'synod_peer_silent_seconds{peer="c2"}': 0.5,
      'synod_peer_lag_slots{peer="c2"}': 10,
      'synod_peer_clock_offset_seconds{peer="c2"}': -0.02,
      'synod_leadership_changes{what="depositions"}': 1,
      'synod_disk_state{state="low"}': 1,
      'synod_disk_state{state="ok"}': 0,
    });
    expect(seen).not.toHaveProperty(['synod_peer_silent_seconds{peer="c3"}']);
  });

  it('a scrape before the replica has started succeeds, without replica metrics', async () => {
    const seen = await scraped.scrape();
    expect(seen).not.toHaveProperty('synod_log_lag_slots');
    expect(seen).toHaveProperty('synod_leader', 0);
  });

  it('proposals are timed by command, and counted when their outcome is unknown', async () => {
    const { metrics, clock } = scraped;
    const propose = timedProposals(
      ({ type }) => {
        clock.advance(20);
        return type === 'retryJob' ? Promise.reject(new Error('lost')) : Promise.resolve({ type: 'done' } as never);
      },
      metrics,
      clock,
    );
    await propose({ type: 'submitJobs' } as never, { sheddable: true });
    await expect(propose({ type: 'retryJob' } as never, {} as never)).rejects.toThrow('lost');
    plannerMetrics(metrics)(7, 2);
    expect(await scraped.scrape()).toMatchObject({
      'synod_command_applied_duration_seconds_bucket{le="0.025",command="submitJobs"}': 1,
      'synod_command_applied_duration_seconds_bucket{le="0.01",command="submitJobs"}': 0,
      'synod_command_failures_total{command="retryJob"}': 1,
      synod_planner_assignments_total: 7,
      synod_planner_pass_duration_seconds_count: 1,
    });
  });

  it('the coordinator that creates backups reports the last backup, and whether a later one failed', async () => {
    const backupMetrics = async () =>
      Object.fromEntries(Object.entries(await scraped.scrape()).filter(([name]) => name.startsWith('synod_backup')));
    expect(await backupMetrics()).toEqual({});
    const last = { name: 'b', madeAtMs: 1_800_000_000_000, sizeBytes: 700, durationMs: 1_500 };
    scraped.backups = { last, nextAtMs: undefined, problem: '' };
    const lastBackup = {
      synod_backup_last_success_timestamp_seconds: 1_800_000_000,
      synod_backup_last_duration_seconds: 1.5,
      synod_backup_last_size_bytes: 700,
    };
    expect(await backupMetrics()).toEqual({ ...lastBackup, synod_backup_failed: 0 });
    scraped.backups = { last, nextAtMs: undefined, problem: 'no room' };
    expect(await backupMetrics()).toEqual({ ...lastBackup, synod_backup_failed: 1 });
  });
});
