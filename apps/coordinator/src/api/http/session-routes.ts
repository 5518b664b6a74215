import { tokenIn } from '@synod/rpc';
import { callerOf } from '../access/caller.js';
import { PUBLIC, READ } from '../access/permissions.js';
import type { Route, RouteAnswer, RouteInput } from './route.js';

export const SESSION_PERMISSIONS = { logIn: READ, logOut: PUBLIC };

const KEPT_FOR_SECONDS = 30 * 86_400;

/**
 * The session cookie's name includes the cluster id, because cookies ignore ports and two clusters may share a host.
 */
export function cookieName(clusterId: string): string {
  return `synod-${clusterId.replace(/[^\w-]/g, '')}`;
}

/** Routes that let a browser keep its token in an HttpOnly cookie, where scripts can't read it. */
export function sessionRoutes(clusterId: string, basePath: string): Route[] {
  const common = {
    path: '/v1/session',
    tag: 'access',
    responses: { 200: { description: 'Done.', content: { 'application/json': { type: 'object' } } } },
  };
  const keep = ({ isSecure }: RouteInput, token = ''): RouteAnswer => {
    const rules = `Path=${basePath}/v1; Max-Age=${token === '' ? 0 : KEPT_FOR_SECONDS}; HttpOnly; SameSite=Strict${isSecure ? '; Secure' : ''}`;
    return { status: 200, json: {}, headers: { 'set-cookie': `${cookieName(clusterId)}=${token}; ${rules}` } };
  };
  return [
    {
      ...common,
      method: 'POST',
      operationId: 'logIn',
      summary: 'Store the token of this request in a session cookie',
      description: 'For browsers: the cookie then takes the place of the Authorization header.',
      handle: (input) => keep(input, callerOf(input.call)?.token && tokenIn(input.call.metadata)),
    },
    {
      ...common,
      method: 'DELETE',
      operationId: 'logOut',
      summary: 'Remove the session cookie; the token stays valid',
      handle: (input) => keep(input),
    },
  ];
}
