import type { Clock, Logger, Timers } from '@synod/base';
import type { PeerStatus } from '@synod/consensus';
import { incidentDueMs, isRecovering } from '@synod/jobs';
import type {
  AppliedEntry,
  BacklogUsage,
  Command,
  IncidentRecord,
  JobsView,
  ReviewIncidents,
  ScheduleRecord,
} from '@synod/jobs';
import type { Component } from '../../kernel/components/component.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { isReachable } from '../../kernel/replica/fitness.js';
import { ScheduleTimes } from '../schedules/index.js';
import type { OwedSuccess } from '../schedules/index.js';
import { BacklogAlert } from './backlog-alert.js';

export interface AlertMonitorModules {
  readonly coordinatorId: string;
  readonly memoryBytes: number;
  readonly view: Pick<
    JobsView,
    'idempotencyKeys' | 'notifications' | 'schedule' | 'scheduleIds' | 'timeMs' | 'workdaySet'
  >;
  readonly backlog: () => BacklogUsage;
  readonly peers: () => readonly PeerStatus[];
  /** Proposes a command only while this coordinator still leads. The command is never forwarded to a new leader. */
  readonly propose: (command: Command) => Promise<unknown>;
  /** The wall clock. It must be the same clock that timestamps the log entries. */
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly component: Component;
}

const CHECK_INTERVAL_MS = 1_000;
/** How long a member must be silent before an alert is raised. A normal restart takes less time. */
const UNREACHABLE_AFTER_MS = 10_000;
const SCHEDULES_PER_PASS = 200;

/**
 * Raises the alerts that are caused by time passing rather than by a log entry: a schedule is late, or a member is
 * unavailable. It also watches the backlog. It runs on the leader, and proposes each alert as a command.
 */
export class AlertMonitor implements LeaderTask {
  readonly loops: readonly LeaderLoop[];
  private readonly times: ScheduleTimes;
  /**
   * The ids of the schedules that have changed, so that their deadlines for a "schedule is late" alert must be
   * recomputed. Undefined means all schedules.
   */
  private changed: Set<string> | undefined;
  /**
   * By schedule id, the deadline for the schedule's next successful run. An entry is removed once the schedule is
   * reported as late.
   */
  private readonly deadlines = new Map<string, OwedSuccess & { readonly revision: number }>();
  private readonly reportedUnavailable = new Set<string>();
  private readonly backlog: BacklogAlert;
  private leaderSinceMs = 0;

  constructor(private readonly modules: AlertMonitorModules) {
    this.times = new ScheduleTimes(modules.view);
    this.backlog = new BacklogAlert(
      { id: modules.coordinatorId, memoryBytes: modules.memoryBytes },
      modules.view.idempotencyKeys,
    );
    this.loops = [new LeaderLoop(() => this.check(), modules)];
  }

  onLeadershipGained(): void {
    this.leaderSinceMs = this.modules.clock.monotonicMs();
    this.reset();
  }

  onLeadershipLost(): void {
    this.reset();
  }

  applied({ events, replies }: AppliedEntry): void {
    // A notification rule was added or changed. Forget which alerts were already raised, so that ongoing problems are
    // reported to that rule too.
    if (replies.some((reply) => reply.type === 'notificationChanged' && reply.change !== 'unchanged')) this.reset();
    if (this.changed === undefined) return;
    for (const event of events) {
      const counts = event.type === 'scheduleChanged' || (event.type === 'jobFinished' && event.state === 'succeeded');
      if (counts && event.scheduleId !== undefined) this.changed.add(event.scheduleId);
    }
  }

  /** Forgets what was derived from earlier entries, and which alerts were already raised. */
  reset(): void {
    this.changed = undefined;
    this.deadlines.clear();
    this.backlog.reset();
    this.reportedUnavailable.clear();
  }

  private check(): number | Promise<number> {
    const { view, clock } = this.modules;
    if (view.notifications.all().length === 0) return CHECK_INTERVAL_MS;
    if (!this.updateDeadlines()) return 0;
    const nowMs = Math.max(clock.wallMs(), view.timeMs);
    const incidents = view.notifications.incidents();
    const changes = { late: this.takeLate(nowMs), ...this.memberChanges(incidents) };
    const backlog = this.backlog.review(this.modules.backlog(), incidents);
    if (backlog !== undefined) return this.proposeReview({ type: 'reviewIncidents', ...changes, backlog });
    const hasChanges = Object.values(changes).some(({ length }) => length > 0);
    const isDue = incidents.some((incident) => incidentDueMs(incident) <= nowMs);
    return hasChanges || isDue ? this.proposeReview({ type: 'reviewIncidents', ...changes }) : CHECK_INTERVAL_MS;
  }

  /** Recomputes the deadlines of a batch of changed schedules. Returns false if more remain. */
  private updateDeadlines(): boolean {
    const { view } = this.modules;
    this.changed ??= new Set(view.scheduleIds());
    let taken = 0;
    for (const scheduleId of this.changed) {
      if ((taken += 1) > SCHEDULES_PER_PASS) return false;
      this.changed.delete(scheduleId);
      const record = view.schedule(scheduleId);
      const owed = record && this.owed(record);
      if (record && owed) this.deadlines.set(scheduleId, { ...owed, revision: record.revision });
      else this.deadlines.delete(scheduleId);
    }
    return true;
  }

  /** A schedule whose deadline can't be computed has none, so that the other alerts are still raised. */
  private owed(record: ScheduleRecord): OwedSuccess | undefined {
    try {
      return this.times.owed(record);
    } catch (error) {
      this.modules.component.fail(error, `can't tell when the schedule ${record.scheduleId} is late`);
      return undefined;
    }
  }

  private takeLate(nowMs: number): ReviewIncidents['late'] {
    const late = [];
    for (const [scheduleId, { lateAtMs, nominalMs, revision }] of this.deadlines) {
      if (lateAtMs > nowMs) continue;
      this.deadlines.delete(scheduleId);
      if (late.push({ scheduleId, revision, nominalMs }) === SCHEDULES_PER_PASS) break;
    }
    return late;
  }

  private memberChanges(
    incidents: readonly IncidentRecord[],
  ): Pick<ReviewIncidents, 'membersAway' | 'membersBack' | 'membersRemoved'> {
    const { clock, coordinatorId } = this.modules;
    const nowMs = clock.monotonicMs();
    const peers = this.modules.peers();
    const idsOf = (wanted: (peer: PeerStatus) => boolean): string[] => peers.filter(wanted).map(({ nodeId }) => nodeId);
    const available = [coordinatorId, ...idsOf((peer) => isReachable(peer, nowMs) && peer.unfitReason !== 'diskFull')];
    const unavailable = idsOf(
      ({ learner, heardAtMs = this.leaderSinceMs, unfitReason }) =>
        !learner && (unfitReason === 'diskFull' || nowMs - heardAtMs > UNREACHABLE_AFTER_MS),
    );
    const membersAway = unavailable.filter((id) => !this.reportedUnavailable.has(id));
    this.reportedUnavailable.clear();
    for (const id of unavailable) this.reportedUnavailable.add(id);
    const open = incidents.filter(
      (incident) => incident.subject.kind === 'member' && !incident.isOver && !isRecovering(incident),
    );
    const alerted = [...new Set(open.map(({ subject }) => subject.id))];
    return {
      membersAway,
      membersBack: alerted.filter((id) => available.includes(id)),
      membersRemoved: alerted.filter((id) => id !== coordinatorId && !peers.some(({ nodeId }) => nodeId === id)),
    };
  }

  private async proposeReview(review: ReviewIncidents): Promise<number> {
    try {
      await this.modules.propose(review);
    } catch (error) {
      this.modules.logger.info({ error }, 'alerts could not be recorded in the log; the leader will retry');
      this.reset();
    }
    return CHECK_INTERVAL_MS;
  }
}
