import { callUnary } from '@synod/rpc';
import { readNotification } from '@synod/wire';
import { rejectBadArguments, type MethodRules } from '../arguments/check-arguments.js';
import { NOTIFICATION_CALLS } from '../arguments/group-rules.js';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked } from '../convert/checks.js';
import type { Incident, NotificationChange, TestedReceiver, UnsentMessage } from '../generated/api-types.js';
import { wholeList } from '../connection/whole-list.js';

export type Trouble = 'failed' | 'late' | 'workerLost' | 'cluster' | 'signal' | 'allowedFailure';

/** Defines which alerts are sent, and to which receivers. */
export interface NotificationSpec {
  /**
   * From 1 to 16 receivers: `mailto:ops@example.org`, a webhook URL, or the URL of a chat's incoming webhook after
   * `slack:`, `teams:`, `discord:` or `mattermost:`.
   */
  readonly to: readonly string[];
  /**
   * The kinds of alert to send. The default is all kinds but `signal` and `allowedFailure`. If any of the filters
   * `queue`, `schedule` and `labels` is set, the default is only `failed` and `late`.
   */
  readonly on?: readonly Trouble[];
  /** `queue`, `schedule` and `labels` restrict the alerts to matching jobs and schedules. */
  readonly queue?: string;
  readonly schedule?: string;
  readonly labels?: Readonly<Record<string, string>>;
  /**
   * The key that signs webhook requests: `whsec_` followed by 24 to 64 bytes in base64. If omitted, the notification
   * keeps its current key. A notification that has no key yet gets a generated one.
   */
  readonly signingKey?: string;
}

export interface Notification {
  readonly name: string;
  /** The definition, without the signing key and URL paths, which are secret. */
  readonly spec: Required<Omit<NotificationSpec, 'signingKey'>>;
  /** The set that `synod apply` has put the notification in, if any. */
  readonly set?: string | undefined;
  readonly incidents: readonly Incident[];
  /** The oldest 100 unsent messages, including those that are no longer retried (dead letters). */
  readonly unsent: readonly UnsentMessage[];
  /** The number of messages that were dropped because the cluster's limit of 5,000 unsent messages was reached. */
  readonly dropped: number;
}

/** Manages notifications, which send alerts when something goes wrong. Available as `client.notifications`. */
export class Notifications {
  static {
    rejectBadArguments(this.prototype, NOTIFICATION_CALLS satisfies MethodRules<Notifications>);
  }

  /** @internal Use `client.notifications`. */
  constructor(private readonly calls: Calls) {}

  /** Creates or replaces a notification. Setting the same definition again changes nothing. */
  async set(name: string, spec: NotificationSpec, options: CallOptions = {}): Promise<NotificationChange> {
    const request = setNotificationRequest(name, spec);
    return this.calls.change(
      ({ notifications }, once) => callUnary(notifications, 'setNotification', request, once),
      options,
    );
  }

  /** Lists notifications, sorted by name. */
  async list(options: CallOptions = {}): Promise<readonly Notification[]> {
    const pages = await wholeList((page) =>
      this.calls.withFailover(
        ({ notifications }, once) => callUnary(notifications, 'listNotifications', page, once),
        options,
      ),
    );
    return pages
      .flatMap(({ notifications }) => notifications.map(readNotification))
      .map((notification) => {
        const { signingKey: _, ...spec } = notification.spec ?? {};
        return { ...notification, spec: spec as Notification['spec'] };
      });
  }

  /** Deletes a notification, together with its incidents and unsent messages. */
  async delete(name: string, options: CallOptions = {}): Promise<void> {
    await this.calls.change(
      ({ notifications }, once) => callUnary(notifications, 'deleteNotification', { name }, once),
      options,
    );
  }

  /** Sends a test message to each of the notification's receivers now, and returns the results. */
  async test(name: string, options: CallOptions = {}): Promise<readonly TestedReceiver[]> {
    const { receivers } = await this.calls.withoutRetry(
      ({ notifications }, once) => callUnary(notifications, 'testNotification', { name }, once),
      options,
    );
    return receivers;
  }

  /**
   * Sends the notification's undelivered messages again now, including those that the cluster had given up on. Resolves
   * with the number of messages.
   */
  async redrive(name: string, options: CallOptions = {}): Promise<number> {
    const { redriven } = await this.calls.change(
      ({ notifications }, once) => callUnary(notifications, 'redriveNotification', { name }, once),
      options,
    );
    return redriven;
  }
}

/**
 * Builds the request that sets a notification. @throws SynodClientError `invalidArgument`
 * @internal
 */
export function setNotificationRequest(name: string, spec: NotificationSpec) {
  return checked('SetNotificationRequest', { name, spec });
}
