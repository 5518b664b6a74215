import type { Clock, Logger, Timers } from '@synod/base';
import type { PeerStatus } from '@synod/consensus';
import { incidentDueMs, isRecovering } from '@synod/jobs';
import type { AppliedEntry, Command, IncidentRecord, JobsView, ReviewIncidents } from '@synod/jobs';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { isHeard } from '../../kernel/replica/fitness.js';
import { ScheduleTimes } from '../schedules/index.js';
import type { OwedSuccess } from '../schedules/index.js';

export interface AlertMonitorModules {
  readonly coordinatorId: string;
  readonly view: Pick<JobsView, 'notifications' | 'schedule' | 'scheduleIds' | 'timeMs'>;
  readonly peers: () => readonly PeerStatus[];
  /** Proposes in the present leadership only. */
  readonly propose: (command: Command) => Promise<unknown>;
  /** Its wall time is what entries are stamped with. */
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

const LOOK_EVERY_MS = 1_000;
/** A restart takes less. */
const AWAY_AFTER_MS = 10_000;
const SCHEDULES_AT_ONCE = 200;

/** On the leader: sees the troubles that no entry of the log brings about, late schedules and members that are away, and tells the log. */
export class AlertMonitor implements LeaderTask {
  readonly loops: readonly LeaderLoop[];
  private readonly times = new ScheduleTimes();
  /** Schedules of which it is to be found out when they are late; undefined: all. */
  private changed: Set<string> | undefined;
  /** Schedules that can be late, unless the log has been told that they are. */
  private readonly owing = new Map<string, OwedSuccess & { readonly revision: number }>();
  private readonly toldAway = new Set<string>();
  private leadsSinceMs = 0;

  constructor(private readonly modules: AlertMonitorModules) {
    this.loops = [new LeaderLoop(() => this.look(), modules)];
  }

  onLeadershipGained(): void {
    this.leadsSinceMs = this.modules.clock.monotonicMs();
    this.forget();
  }

  onLeadershipLost(): void {
    this.forget();
  }

  applied({ events, replies }: AppliedEntry): void {
    // A new notification wants to hear of what is wrong already.
    if (replies.some((reply) => reply.type === 'notificationChanged' && reply.change !== 'unchanged')) this.forget();
    if (this.changed === undefined) return;
    for (const event of events) {
      const counts = event.type === 'scheduleChanged' || (event.type === 'jobFinished' && event.state === 'succeeded');
      if (counts && event.scheduleId !== undefined) this.changed.add(event.scheduleId);
    }
  }

  private forget(): void {
    this.changed = undefined;
    this.owing.clear();
    this.toldAway.clear();
  }

  private look(): number | Promise<number> {
    const { view, clock } = this.modules;
    if (view.notifications.all().length === 0) return LOOK_EVERY_MS;
    if (!this.takeChanges()) return 0;
    const nowMs = Math.max(clock.wallMs(), view.timeMs);
    const incidents = view.notifications.incidents();
    const news = { late: this.takeLate(nowMs), ...this.newsOfMembers(incidents) };
    const hasNews = Object.values(news).some(({ length }) => length > 0);
    const isDue = incidents.some((incident) => incidentDueMs(incident) <= nowMs);
    return hasNews || isDue ? this.tell({ type: 'reviewIncidents', ...news }) : LOOK_EVERY_MS;
  }

  /** False while some are left. */
  private takeChanges(): boolean {
    const { view } = this.modules;
    this.changed ??= new Set(view.scheduleIds());
    let taken = 0;
    for (const scheduleId of this.changed) {
      if ((taken += 1) > SCHEDULES_AT_ONCE) return false;
      this.changed.delete(scheduleId);
      const record = view.schedule(scheduleId);
      const owed = record && this.times.owed(record);
      if (record && owed) this.owing.set(scheduleId, { ...owed, revision: record.revision });
      else this.owing.delete(scheduleId);
    }
    return true;
  }

  private takeLate(nowMs: number): ReviewIncidents['late'] {
    const late = [];
    for (const [scheduleId, { lateAtMs, nominalMs, revision }] of this.owing) {
      if (lateAtMs > nowMs) continue;
      this.owing.delete(scheduleId);
      if (late.push({ scheduleId, revision, nominalMs }) === SCHEDULES_AT_ONCE) break;
    }
    return late;
  }

  private newsOfMembers(incidents: readonly IncidentRecord[]): Omit<ReviewIncidents, 'type' | 'late'> {
    const { clock, coordinatorId } = this.modules;
    const nowMs = clock.monotonicMs();
    const peers = this.modules.peers();
    const idsOf = (wanted: (peer: PeerStatus) => boolean): string[] => peers.filter(wanted).map(({ nodeId }) => nodeId);
    const there = [coordinatorId, ...idsOf((peer) => isHeard(peer, nowMs) && peer.unfitReason !== 'diskFull')];
    const away = idsOf(
      ({ learner, heardAtMs = this.leadsSinceMs, unfitReason }) =>
        !learner && (unfitReason === 'diskFull' || nowMs - heardAtMs > AWAY_AFTER_MS),
    );
    const membersAway = away.filter((id) => !this.toldAway.has(id));
    this.toldAway.clear();
    for (const id of away) this.toldAway.add(id);
    const open = incidents.filter(
      (incident) => incident.subject.kind === 'member' && !incident.isOver && !isRecovering(incident),
    );
    const missed = [...new Set(open.map(({ subject }) => subject.id))];
    return {
      membersAway,
      membersBack: missed.filter((id) => there.includes(id)),
      membersRemoved: missed.filter((id) => id !== coordinatorId && !peers.some(({ nodeId }) => nodeId === id)),
    };
  }

  private async tell(review: ReviewIncidents): Promise<number> {
    try {
      await this.modules.propose(review);
    } catch (error) {
      this.modules.logger.info({ error }, 'troubles were not told to the log; it is tried again, by whoever leads');
      this.forget();
    }
    return LOOK_EVERY_MS;
  }
}
