import {
  CommandRefusedError,
  notificationNameFromWire,
  notificationSpecFromWire,
  shownReceiver,
} from '@synod/contracts';
import type { Command, NotificationSpec } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireNotificationInput, WireSetNotificationResponseInput } from '@synod/wire';
import { OPERATE, READ } from '../../api/access/permissions.js';
import { optionalPage } from '../../api/optional-pages.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { noteGeneratedKey } from '../writes/index.js';
import { incidentKeyOf, messageOf, testMessage, titleOf } from './message.js';
import type { MessageSource } from './message.js';
import type { Send } from './send.js';
import {
  generatedSigningKey,
  notificationWarnings,
  offeredSigningKey,
  setNotificationCommand,
} from './set-notification.js';

export interface NotificationRpcModules extends Pick<RpcContext, 'view' | 'reads' | 'propose'>, MessageSource {
  readonly send: Send;
  readonly canMail: boolean;
  /** True if this coordinator creates scheduled backups without a passphrase. */
  readonly makesPlainBackups: boolean;
  readonly wallMs: () => number;
}

const MAX_SHOWN_MESSAGES = 100;

/** The RPCs of NotificationService. */
export function notificationRpcs(modules: NotificationRpcModules) {
  const { view, reads } = modules;
  return defineRpcs({
    setNotification: {
      permission: OPERATE,
      http: {
        method: 'PUT',
        path: '/v1/notifications/{name}',
        tag: 'notifications',
        summary: 'Create or replace a notification',
        inPath: ['name'],
        problems: [404, 409],
        bodyRequired: true,
        example: { spec: { to: ['mailto:ops@example.org'] } },
      },
      handler: unary((request, call) =>
        set(modules, notificationNameFromWire(request), notificationSpecFromWire(request), call),
      ),
    },

    deleteNotification: {
      permission: OPERATE,
      http: {
        method: 'DELETE',
        path: '/v1/notifications/{name}',
        tag: 'notifications',
        summary: 'Delete a notification',
        inPath: ['name'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        expectReply(
          await propose(modules, { type: 'deleteNotification', name: notificationNameFromWire(request) }, call),
          'notificationChanged',
        );
        return {};
      }),
    },

    redriveNotification: {
      permission: OPERATE,
      http: {
        method: 'POST',
        path: '/v1/notifications/{name}:redrive',
        tag: 'notifications',
        summary: 'Resend undelivered messages',
        inPath: ['name'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        const reply = await propose(
          modules,
          { type: 'redriveNotification', name: notificationNameFromWire(request) },
          call,
        );
        return { redriven: expectReply(reply, 'notificationRedriven').redriven };
      }),
    },

    listNotifications: {
      permission: { roles: READ.roles },
      http: {
        method: 'GET',
        path: '/v1/notifications',
        tag: 'notifications',
        summary: 'List notifications with their incidents',
        inQuery: ['pageSize', 'pageToken'],
      },
      handler: unary(async (request, call) => {
        await reads.pass(leaderWaitMs(call.remainingMs));
        const { items, nextPageToken } = optionalPage(list(modules), request, ({ name = '' }) => name);
        return { notifications: items, nextPageToken };
      }),
    },

    testNotification: {
      permission: { roles: OPERATE.roles },
      http: {
        method: 'POST',
        path: '/v1/notifications/{name}:test',
        tag: 'notifications',
        summary: 'Send a test message',
        inPath: ['name'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        const name = notificationNameFromWire(request);
        await reads.pass(leaderWaitMs(call.remainingMs));
        call.signal.throwIfAborted();
        const spec = view.notifications.get(name)?.spec;
        if (spec === undefined) throw new CommandRefusedError({ code: 'notificationUnknown', name });
        const message = testMessage(name, modules.wallMs(), modules);
        const tried = spec.to.map(async (to, index) => {
          const { error } = await modules.send({ ...message, id: `${message.id}-${index}` }, to, spec.signingKey);
          return { to: shownReceiver(to), error };
        });
        return { receivers: await Promise.all(tried) };
      }),
    },
  });
}

function propose(modules: NotificationRpcModules, command: Command, call: CallContext) {
  return modules.propose(command, { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) }, call);
}

async function set(
  modules: NotificationRpcModules,
  name: string,
  spec: NotificationSpec,
  call: CallContext,
): Promise<WireSetNotificationResponseInput> {
  const command = setNotificationCommand(name, spec);
  noteGeneratedKey(call, offeredSigningKey(command));
  const { change } = expectReply(await propose(modules, command, call), 'notificationChanged');
  return {
    change,
    warnings: notificationWarnings(modules, spec),
    signingKey: generatedSigningKey(modules.view, command, call),
  };
}

function list(modules: NotificationRpcModules): WireNotificationInput[] {
  const { notifications } = modules.view;
  const incidents = notifications.incidents();
  const outbox = notifications.outbox();
  const byName = [...notifications.all()].sort((left, right) => (left.name < right.name ? -1 : 1));
  return byName.map(({ name, spec, dropped }) => ({
    name,
    dropped,
    set: modules.view.definitions.setOf({ kind: 'notification', name }),
    spec: { ...spec, to: spec.to.map(shownReceiver), signingKey: '' },
    incidents: incidents
      .filter(({ notification, isOver }) => notification === name && !isOver)
      .map((incident) => ({
        incidentKey: incidentKeyOf(modules.clusterId, incident),
        trouble: incident.subject.trouble,
        subject: titleOf(incident, modules),
        sinceMs: incident.sinceMs,
        count: incident.count,
      })),
    unsent: outbox
      .filter(({ incident }) => incident.notification === name)
      .slice(0, MAX_SHOWN_MESSAGES)
      .map((message) => {
        const { id, title, timeMs } = messageOf(message, modules);
        const { to, failedTries, error, nextTryMs } = message;
        return { id, title, timeMs, to: shownReceiver(to), failedTries, error, nextTryMs };
      }),
  }));
}
