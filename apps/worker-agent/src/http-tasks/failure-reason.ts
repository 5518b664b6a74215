import { messageOf } from '../platform/platform.js';

/** Describes a request error for users. If several addresses were tried, lists the error of each. */
export function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(messageOf).join('; ');
  const { code = '' } = error as NodeJS.ErrnoException;
  const message = messageOf(error);
  if (code === 'ECONNRESET') return 'the connection was closed before the answer was complete';
  if (/wrong version number/.test(message)) return 'the server does not speak https on this port';
  if (!/SELF_SIGNED|UNABLE_TO/.test(code)) return message;
  return `${message}: if it is to be trusted, start the worker agent with NODE_EXTRA_CA_CERTS=FILE, its authority in PEM`;
}
