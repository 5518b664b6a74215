import { time, withTimes } from '../query-time.js';
import type { Route } from '../route.js';
import type { UnaryRoute, UnaryRoutes } from '../unary-route.js';

const OF_ACCESS = { tag: 'access', service: 'AccessService' } as const;

const ROUTES: readonly UnaryRoute[] = [
  { ...OF_ACCESS, method: 'GET', path: '/v1/me', rpc: 'getCaller', summary: 'Who calls, with role and queues' },
  { ...OF_ACCESS, method: 'GET', path: '/v1/tokens', rpc: 'listTokens', summary: 'Tokens, without their secrets' },
  {
    ...OF_ACCESS,
    method: 'POST',
    path: '/v1/tokens',
    rpc: 'createToken',
    bodyRequired: true,
    summary: 'Make a token',
    problems: [409],
    example: { role: 'submitter', name: 'deploy' },
  },
  {
    ...OF_ACCESS,
    method: 'DELETE',
    path: '/v1/tokens/{id}',
    rpc: 'revokeToken',
    inPath: ['id'],
    summary: 'Revoke a token',
    problems: [404, 409],
  },
  { ...OF_ACCESS, method: 'GET', path: '/v1/access', rpc: 'getAccessReport', summary: 'Who is or would be refused' },
  {
    ...OF_ACCESS,
    method: 'PUT',
    path: '/v1/access',
    rpc: 'setAccess',
    bodyRequired: true,
    summary: 'Whether tokens are needed',
    problems: [409],
    example: { access: 'open' },
  },
];

const AUDIT: UnaryRoute = {
  ...OF_ACCESS,
  method: 'GET',
  path: '/v1/audit',
  rpc: 'listAudit',
  summary: 'Who did what, newest first',
  inQuery: ['subject', 'target', 'principal', 'before', 'pageSize'],
};

export function accessRoutes(unary: UnaryRoutes): Route[] {
  return [
    ...ROUTES.map((spec) => unary.route(spec)),
    withTimes(unary.route(AUDIT), { since: time('Only what was done at this time or later') }),
  ];
}
