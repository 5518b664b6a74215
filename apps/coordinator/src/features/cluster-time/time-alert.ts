import type { Clock, Logger, Timers } from '@synod/base';
import { isRecovering } from '@synod/jobs';
import type { Command, JobsView } from '@synod/jobs';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { timeWarnings } from './time-warnings.js';

export interface TimeAlertModules {
  readonly view: Pick<JobsView, 'notifications'>;
  /** Resolves with the time that a majority of the hosts' clocks shows, or with undefined if no majority agrees. */
  readonly survey: () => Promise<number | undefined>;
  readonly clusterTimeMs: () => number;
  readonly propose: (command: Command) => Promise<unknown>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** This is longer than the leader takes to follow a small jump of all clocks, which therefore raises no alert. */
const CHECK_INTERVAL_MS = 3_000;

/** The leader task that raises an alert when two checks in a row find cluster time far from the members' clocks. */
export class TimeAlert implements LeaderTask {
  readonly runsWhileHeld = true;
  readonly loops: readonly LeaderLoop[];
  private wasFar = false;

  constructor(private readonly modules: TimeAlertModules) {
    this.loops = [new LeaderLoop(() => this.check(), modules)];
  }

  onLeadershipGained(): void {
    this.wasFar = false;
  }

  private async check(): Promise<number> {
    const { view, survey, clusterTimeMs } = this.modules;
    const subscribers = view.notifications.all().filter(({ spec }) => spec.on.includes('cluster'));
    if (subscribers.length === 0 && this.alerted().size === 0) return CHECK_INTERVAL_MS;
    const agreedMs = await survey();
    if (agreedMs === undefined) return CHECK_INTERVAL_MS;
    const warnings = timeWarnings(clusterTimeMs() - agreedMs);
    const isFar = warnings.length > 0;
    const alerted = this.alerted();
    const hasNews = isFar ? this.wasFar && subscribers.some(({ name }) => !alerted.has(name)) : alerted.size > 0;
    this.wasFar = isFar;
    if (hasNews) await this.propose(warnings);
    return CHECK_INTERVAL_MS;
  }

  /** Returns the names of the notifications that have an active alert about cluster time. */
  private alerted(): ReadonlySet<string> {
    const active = this.modules.view.notifications
      .incidents()
      .filter((incident) => incident.subject.kind === 'clock' && !incident.isOver && !isRecovering(incident));
    return new Set(active.map(({ notification }) => notification));
  }

  private async propose(warnings: readonly string[]): Promise<void> {
    const { propose, logger } = this.modules;
    try {
      await propose({
        type: 'reviewIncidents',
        late: [],
        membersAway: [],
        membersBack: [],
        membersRemoved: [],
        clock: { warnings },
      });
    } catch (error) {
      logger.info({ error }, 'the alert about cluster time could not be recorded in the log; the leader will retry');
    }
  }
}
