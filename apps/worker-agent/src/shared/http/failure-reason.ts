import { proxyFor, ProxyError, routeNote } from '@synod/outbound';
import type { HttpRules } from '../protocol/guard-protocol.js';
import { errnoOf, messageOf } from '../platform/platform.js';

/** The errors that a firewall causes where requests must go through a proxy. */
const BLOCKED_ERRNOS = /^(ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|EHOSTUNREACH|EACCES)$/;

/** Whether a request failed because of this host's proxy, whatever the job had asked for. */
export function isProxyUnusable(error: unknown): error is ProxyError {
  return error instanceof ProxyError && error.code === 'proxyUnusable';
}

/** Describes the error of a request to `url`, and its route if that may be the cause. */
export function reasonWithRoute(error: unknown, url: URL, { proxy }: HttpRules): string {
  return reasonOf(error) + (BLOCKED_ERRNOS.test(errnoOf(error)) ? routeNote(url, proxy) : '');
}

/** Describes an unexpected status. It names the proxy, if there is one, because the status may be the proxy's own. */
export function statusText(status: number, url: URL, { proxy }: HttpRules): string {
  return `HTTP status ${status}${proxyFor(url, proxy) === undefined ? '' : routeNote(url, proxy)}`;
}

/** Describes a request error for users. If several addresses were tried, lists the error of each. */
function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(messageOf).join('; ');
  const { code = '' } = error as NodeJS.ErrnoException;
  const message = messageOf(error);
  if (code === 'ECONNRESET') return 'the connection was closed before the answer was complete';
  if (/wrong version number/.test(message)) return 'the server does not speak https on this port';
  if (!/SELF_SIGNED|UNABLE_TO/.test(code)) return message;
  return `${message}: if it is to be trusted, start the worker agent with NODE_EXTRA_CA_CERTS=FILE, its authority in PEM`;
}
