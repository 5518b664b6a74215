import type { Route } from '../route.js';
import type { UnaryRoute, UnaryRoutes } from '../unary-route.js';

const OF_ALL = { tag: 'notifications', service: 'NotificationService' } as const;
const OF_ONE = { ...OF_ALL, inPath: ['name'], problems: [404, 409] } as const;
const PATH = '/v1/notifications/{name}';

const ROUTES: readonly UnaryRoute[] = [
  {
    ...OF_ALL,
    method: 'GET',
    path: '/v1/notifications',
    rpc: 'listNotifications',
    summary: 'Notifications, with their incidents',
  },
  {
    ...OF_ONE,
    method: 'PUT',
    path: PATH,
    rpc: 'setNotification',
    bodyRequired: true,
    summary: 'Make a notification, or replace it',
    example: { spec: { to: ['mailto:ops@example.org'] } },
  },
  { ...OF_ONE, method: 'DELETE', path: PATH, rpc: 'deleteNotification', summary: 'Delete a notification' },
  { ...OF_ONE, method: 'POST', path: `${PATH}:test`, rpc: 'testNotification', summary: 'Send a test message' },
  {
    ...OF_ONE,
    method: 'POST',
    path: `${PATH}:redrive`,
    rpc: 'redriveNotification',
    summary: 'Send again what did not arrive',
  },
];

export function notificationRoutes(unary: UnaryRoutes): Route[] {
  return ROUTES.map((spec) => unary.route(spec));
}
