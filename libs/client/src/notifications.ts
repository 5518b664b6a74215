import { callUnary } from '@synod/rpc';
import { readNotification } from '@synod/wire';
import type { CallOptions, Calls } from './calls.js';
import { checked } from './convert/checks.js';
import type { Incident, NotificationChange, TestedReceiver, UnsentMessage } from './generated/api-types.js';

export type Trouble = 'failed' | 'late' | 'workerLost' | 'cluster';

/** Who is told of what. */
export interface NotificationSpec {
  /** 1 to 16 receivers: `mailto:ops@example.org`, `slack:https://…`, or the URL of a webhook. */
  readonly to: readonly string[];
  /** Default: all; with a queue, a schedule or labels, `failed` and `late`. */
  readonly on?: readonly Trouble[];
  /** Only jobs and schedules of this queue, of this schedule, with these labels. */
  readonly queue?: string;
  readonly schedule?: string;
  readonly labels?: Readonly<Record<string, string>>;
  /** Signs webhooks: `whsec_` and 24 to 64 bytes in base64. Default: the one that it has, or a new one. */
  readonly signingKey?: string;
}

export interface Notification {
  readonly name: string;
  /** Without its key, and without the paths of URLs: they are secret. */
  readonly spec: Required<Omit<NotificationSpec, 'signingKey'>>;
  readonly incidents: readonly Incident[];
  /** The oldest 100. */
  readonly unsent: readonly UnsentMessage[];
  /** Messages that had to make room: the cluster keeps 5,000. */
  readonly dropped: number;
}

/** Word to people and programs when something is wrong. */
export class Notifications {
  /** @internal Made by the client: `client.notifications`. */
  constructor(private readonly calls: Calls) {}

  /** Makes a notification or replaces it; the same again changes nothing. */
  async set(name: string, spec: NotificationSpec, options: CallOptions = {}): Promise<NotificationChange> {
    const request = checked('SetNotificationRequest', { name, spec });
    return this.calls.patiently(
      ({ notifications }, once) => callUnary(notifications, 'setNotification', request, once),
      options,
    );
  }

  /** Sorted by name. */
  async list(options: CallOptions = {}): Promise<readonly Notification[]> {
    const answer = await this.calls.withFailover(
      ({ notifications }, once) => callUnary(notifications, 'listNotifications', {}, once),
      options,
    );
    return answer.notifications.map(readNotification).map((notification) => {
      const { signingKey: _, ...spec } = notification.spec ?? {};
      return { ...notification, spec: spec as Notification['spec'] };
    });
  }

  /** Its incidents, and its messages that are not sent yet, go with it. */
  async delete(name: string, options: CallOptions = {}): Promise<void> {
    await this.calls.change(
      ({ notifications }, once) => callUnary(notifications, 'deleteNotification', { name }, once),
      options,
    );
  }

  /** Sends a message to each of its receivers now. */
  async test(name: string, options: CallOptions = {}): Promise<readonly TestedReceiver[]> {
    const { receivers } = await this.calls.patiently(
      ({ notifications }, once) => callUnary(notifications, 'testNotification', { name }, once),
      options,
    );
    return receivers;
  }

  /** Sends its dead letters again, and the messages that wait for another try. Gives their number. */
  async redrive(name: string, options: CallOptions = {}): Promise<number> {
    const { redriven } = await this.calls.change(
      ({ notifications }, once) => callUnary(notifications, 'redriveNotification', { name }, once),
      options,
    );
    return redriven;
  }
}
