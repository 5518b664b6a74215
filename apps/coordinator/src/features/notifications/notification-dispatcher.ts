import type { Clock, Logger, Timers } from '@synod/base';
import { shownReceiver } from '@synod/contracts';
import type { Command, IncidentRecord, JobsView, OutboxMessage } from '@synod/jobs';
import type { Component } from '../../kernel/components/component.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { FailedChild } from './failed-child.js';
import { messageOf } from './message.js';
import type { Message, MessageSource } from './message.js';
import type { Outcome } from './outcome.js';
import type { Send } from './send.js';

export interface NotificationDispatcherModules extends MessageSource {
  readonly view: Pick<JobsView, 'notifications' | 'timeMs'>;
  readonly send: Send;
  /** Finds the child job that explains an incident about a workflow or an array. */
  readonly failedChild: (incident: IncidentRecord) => Promise<FailedChild | undefined>;
  readonly waitingItems: (incident: IncidentRecord) => Promise<readonly string[]>;
  /** Proposes a command to the current leader. It still works after this coordinator has lost leadership. */
  readonly propose: (command: Command) => Promise<unknown>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly component: Component;
}

/**
 * After a log entry is applied, the dispatcher waits this long before it looks for messages to send. One search then
 * covers many entries.
 */
const BATCH_DELAY_MS = 100;
const POLL_INTERVAL_MS = 1_000;
const MAX_IN_FLIGHT = 128;
/** The most concurrent deliveries to one receiver. The limit keeps a hanging receiver from blocking all others. */
const MAX_IN_FLIGHT_PER_RECEIVER = 4;

/**
 * Runs on the leader and delivers the queued notification messages. After sending a message, it records the outcome in
 * the replicated log. If the leader dies between the two steps, the next leader sends the message again with the same
 * id. The messages about one problem (an incident) reach each receiver in order.
 */
export class NotificationDispatcher implements LeaderTask {
  private readonly loop: LeaderLoop;
  readonly loops: readonly LeaderLoop[];
  /**
   * The deliveries in progress. Maps a message's sequence number (`order`) to the receiver that it is being sent to.
   */
  private readonly inFlight = new Map<number, string>();
  /**
   * The receivers that have answered a message with `Retry-After`, keyed by that message's sequence number. A rate
   * limit applies to the receiver, so its other messages wait too.
   */
  private readonly pauses = new Map<number, { readonly to: string; readonly untilMs: number }>();

  constructor(private readonly modules: NotificationDispatcherModules) {
    this.loop = new LeaderLoop(() => this.dispatch(), modules);
    this.loops = [this.loop];
  }

  /** Schedules a scan for queued notification messages to send. Called after each applied log entry. */
  wake(): void {
    this.loop.wake(BATCH_DELAY_MS);
  }

  private dispatch(): number {
    const nowMs = this.nowMs();
    const outbox = this.modules.view.notifications.outbox();
    this.endPauses(outbox, nowMs);
    const paused = new Set(Array.from(this.pauses.values(), ({ to }) => to));
    const busy = new Map<string, number>();
    for (const to of this.inFlight.values()) busy.set(to, (busy.get(to) ?? 0) + 1);
    const lanes = new Set<string>();
    for (const message of outbox) {
      const { order, to, incident, nextTryMs } = message;
      const lane = `${incident.order} ${to}`;
      if (nextTryMs === undefined || lanes.has(lane)) continue;
      lanes.add(lane);
      const toSame = busy.get(to) ?? 0;
      const hasRoom = this.inFlight.size < MAX_IN_FLIGHT && toSame < MAX_IN_FLIGHT_PER_RECEIVER;
      if (!hasRoom || nextTryMs > nowMs || paused.has(to) || this.inFlight.has(order)) continue;
      busy.set(to, toSame + 1);
      void this.deliver(message);
    }
    return lanes.size === 0 ? Infinity : POLL_INTERVAL_MS;
  }

  private nowMs(): number {
    return Math.max(this.modules.clock.wallMs(), this.modules.view.timeMs);
  }

  /** Ends each pause whose time is up, or whose message has been redriven or deleted. */
  private endPauses(outbox: readonly OutboxMessage[], nowMs: number): void {
    if (this.pauses.size === 0) return;
    const failed = new Set(outbox.filter(({ failedTries }) => failedTries > 0).map(({ order }) => order));
    for (const [order, { untilMs }] of this.pauses) {
      if (untilMs <= nowMs || !(failed.has(order) || this.inFlight.has(order))) this.pauses.delete(order);
    }
  }

  private async deliver(message: OutboxMessage): Promise<void> {
    const { propose, logger } = this.modules;
    const {
      order,
      to,
      incident: { notification },
    } = message;
    this.inFlight.set(order, to);
    try {
      const { retryAfterMs, ...outcome } = await this.send(message);
      if (outcome.error !== '')
        logger.warn({ notification, to: shownReceiver(to), why: outcome.error }, 'a notification did not arrive');
      if (retryAfterMs !== undefined) this.pauses.set(order, { to, untilMs: this.nowMs() + retryAfterMs });
      await propose({ type: 'reportMessage', order, ...outcome, ...(retryAfterMs !== undefined && { retryAfterMs }) });
    } catch (error) {
      logger.info({ error, notification }, 'the outcome of a notification was not recorded: it may be sent again');
    } finally {
      this.inFlight.delete(order);
    }
  }

  /** A message that can't be composed counts as a failed delivery, so that it is retried with a back-off. */
  private async send(message: OutboxMessage): Promise<Outcome> {
    const { view, send, component } = this.modules;
    const { notification } = message.incident;
    try {
      const composed = await this.compose(message);
      return await send(composed, message.to, view.notifications.get(notification)?.spec.signingKey);
    } catch (error) {
      component.fail(error, `could not compose a message of the notification ${notification}`);
      return { error: 'the coordinator could not compose the message: see synod cluster status', isRefused: false };
    }
  }

  /** Leaves out what can't be looked up, because a message without a child job's details is better than no message. */
  private async compose(message: OutboxMessage): Promise<Message> {
    const { modules } = this;
    const { phase, incident } = message;
    let child: FailedChild | undefined;
    let waitingItems: readonly string[] = [];
    try {
      if (phase !== 'over') child = await modules.failedChild(incident);
      waitingItems = await modules.waitingItems(incident);
    } catch (error) {
      const { notification } = incident;
      modules.logger.warn({ error, notification }, 'a notification is sent without the details of its child job');
    }
    return messageOf(message, modules, child, waitingItems);
  }
}
