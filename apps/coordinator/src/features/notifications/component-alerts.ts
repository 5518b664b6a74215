import type { Clock, Logger, Timers } from '@synod/base';
import { isRecovering } from '@synod/jobs';
import type { Command, IncidentRecord, JobsView, NotificationRecord } from '@synod/jobs';
import type { Component, Degradation } from '../../kernel/components/component.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { componentId, splitComponentId } from './component-ids.js';
import type { Message } from './message.js';
import type { Send } from './send.js';

type Degraded = Pick<Degradation, 'component' | 'reason'>;

export interface ComponentAlertsModules {
  readonly clusterId: string;
  readonly coordinatorId: string;
  readonly view: Pick<JobsView, 'notifications'>;
  /** The ids of all members, including this one. */
  readonly memberIds: () => readonly string[];
  /** Asks a member for its degraded components. Rejects if the member doesn't answer. */
  readonly degradedAt: (memberId: string) => Promise<readonly Degraded[]>;
  /** Proposes a command only while this coordinator still leads. */
  readonly propose: (command: Command) => Promise<unknown>;
  readonly send: Send;
  /** The notifications feature's own component. */
  readonly component: Component;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

export const CHECK_INTERVAL_MS = 5_000;
/** How long the usual way of an alert gets, before the leader reports its failing notifications directly. */
export const DIRECT_AFTER_MS = 30_000;

/**
 * Raises an alert for each degraded component of any member, and clears it when the component has recovered. It runs on
 * the leader, in loops of its own, so that it keeps working when the other alerts fail.
 */
export class ComponentAlerts implements LeaderTask {
  readonly runsWhileHeld = true;
  readonly loops: readonly LeaderLoop[];
  /** The ids of the direct messages that have arrived, each with its receiver. */
  private readonly sentDirectly = new Set<string>();

  constructor(private readonly modules: ComponentAlertsModules) {
    this.loops = [
      new LeaderLoop(() => (this.subscribers().length === 0 ? CHECK_INTERVAL_MS : this.review()), modules),
      new LeaderLoop(() => this.reportOwnFailure(), modules),
    ];
  }

  private subscribers(): readonly NotificationRecord[] {
    return this.modules.view.notifications.all().filter(({ spec }) => spec.on.includes('cluster'));
  }

  private async review(): Promise<number> {
    const { view, memberIds, propose, logger } = this.modules;
    const { reasons, silent } = await this.askMembers(memberIds());
    const active = view.notifications.incidents().filter(isActiveComponentAlert);
    const subscribers = this.subscribers();
    const isRaised = (id: string): boolean =>
      subscribers.every(({ name }) =>
        active.some(({ notification, subject }) => notification === name && subject.id === id),
      );
    const degraded = [...reasons].filter(([id]) => !isRaised(id)).map(([id, reason]) => ({ id, reason }));
    // A member that doesn't answer may still be degraded, so its alerts stay.
    const recovered = [...new Set(active.map(({ subject }) => subject.id))].filter(
      (id) => !reasons.has(id) && !silent.has(splitComponentId(id).memberId),
    );
    if (degraded.length + recovered.length === 0) return CHECK_INTERVAL_MS;
    const nothingElse = { late: [], membersAway: [], membersBack: [], membersRemoved: [] };
    try {
      await propose({ type: 'reviewIncidents', ...nothingElse, components: { degraded, recovered } });
    } catch (error) {
      logger.info({ error }, 'alerts could not be recorded in the log; the leader will retry');
    }
    return CHECK_INTERVAL_MS;
  }

  /** Returns the reason of each degraded component by its id, and the members that didn't answer. */
  private async askMembers(memberIds: readonly string[]) {
    const reasons = new Map<string, string>();
    const silent = new Set<string>();
    const ask = async (memberId: string): Promise<void> => {
      try {
        for (const { component, reason } of await this.modules.degradedAt(memberId))
          reasons.set(componentId(memberId, component), reason);
      } catch {
        silent.add(memberId);
      }
    };
    await Promise.all(memberIds.map(ask));
    return { reasons, silent };
  }

  /**
   * If the notifications are the degraded component, the alert about them may be stuck in the outbox. It is then sent
   * from here, by a way that uses neither the log, nor the dispatcher, nor the code that composes messages.
   */
  private reportOwnFailure(): number | Promise<number> {
    const { component, clock } = this.modules;
    const { degradation } = component;
    if (degradation === undefined) this.sentDirectly.clear();
    if (degradation === undefined || clock.wallMs() - degradation.sinceMs < DIRECT_AFTER_MS) return CHECK_INTERVAL_MS;
    const deliveries = this.subscribers().flatMap((notification) =>
      notification.spec.to.map((to) => this.sendDirectly(notification, to, degradation)),
    );
    return Promise.all(deliveries).then(() => DIRECT_AFTER_MS);
  }

  private async sendDirectly({ name, spec }: NotificationRecord, to: string, degradation: Degradation): Promise<void> {
    const { clusterId, coordinatorId, send, clock } = this.modules;
    const { component, sinceMs, reason } = degradation;
    const id = `${clusterId}-d${sinceMs}-${name}`;
    if (this.sentDirectly.has(`${id} ${to}`) || this.hasArrived(name, to, componentId(coordinatorId, component)))
      return;
    const message: Message = {
      id,
      incidentKey: id,
      type: 'cluster',
      status: 'began',
      notification: name,
      title: `The component ${component} of the coordinator ${coordinatorId} is degraded`,
      details: [`Warning: ${reason}`, 'Other alerts may not arrive. Begin with: synod cluster status'],
      timeMs: clock.wallMs(),
      sinceMs,
      count: 1,
      memberId: coordinatorId,
    };
    const { error, isRefused } = await send(message, to, spec.signingKey);
    if (error === '' || isRefused) this.sentDirectly.add(`${id} ${to}`);
  }

  /** Whether the alert about the component was raised, and its message to this receiver has left the outbox. */
  private hasArrived(name: string, to: string, id: string): boolean {
    const { notifications } = this.modules.view;
    const incident = notifications
      .incidents()
      .find((it) => isActiveComponentAlert(it) && it.notification === name && it.subject.id === id);
    if (incident === undefined) return false;
    return !notifications.outbox().some((message) => message.incident.order === incident.order && message.to === to);
  }
}

function isActiveComponentAlert(incident: IncidentRecord): boolean {
  return incident.subject.kind === 'component' && !incident.isOver && !isRecovering(incident);
}
