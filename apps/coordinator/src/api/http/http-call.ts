import type { TLSSocket } from 'node:tls';
import { Metadata } from '@grpc/grpc-js';
import type { FastifyRequest } from 'fastify';
import { CallContext, peerIdentity } from '@synod/rpc';

/** How long a request may wait for a leader, unless it says otherwise; the services leave themselves a little to say why. */
export const DEFAULT_PATIENCE_MS = 30_000;

/** What a client would wait, by `Prefer: wait=SECONDS` (RFC 7240), in milliseconds: 1 s to the default. */
export function patienceOf(prefer: string | string[] | undefined): number {
  const [, seconds] = /(?:^|[,;\s])wait\s*=\s*"?(\d{1,9})"?(?:$|[,;\s])/i.exec([prefer ?? ''].flat().join()) ?? [];
  if (seconds === undefined) return DEFAULT_PATIENCE_MS;
  return Math.min(DEFAULT_PATIENCE_MS, Math.max(1, Number(seconds)) * 1_000);
}

/** A request over HTTP as the gate and the services see a call. They don't learn which door it came through. `gone` aborts when it is over. */
export function httpCall(
  { headers, socket }: FastifyRequest,
  cookieName: string,
  gone: AbortSignal,
  fail: (error: unknown) => void,
): CallContext {
  const deadline = new Date(Date.now() + patienceOf(headers['prefer']));
  const metadata = new Metadata();
  const authorization = headers.authorization || bearerIn(headers.cookie, cookieName);
  // HTTP allows more characters than gRPC does; no token has them.
  if (authorization) metadata.set('authorization', authorization.replace(/[^ -~]/g, '?'));
  return new CallContext(
    {
      get cancelled() {
        return gone.aborted;
      },
      metadata,
      identity: peerIdentity(socket, socket as Partial<TLSSocket>),
      getPeer: () => `${socket.remoteAddress ?? ''}:${socket.remotePort ?? 0}`,
      getDeadline: () => deadline,
      once: (_event, listener) => {
        gone.addEventListener('abort', listener, { once: true });
      },
    },
    fail,
  );
}

function bearerIn(cookies: string | undefined, name: string): string | undefined {
  const cookie = cookies?.split(/;\s*/).find((it) => it.startsWith(`${name}=`));
  return cookie && `Bearer ${cookie.slice(name.length + 1)}`;
}
