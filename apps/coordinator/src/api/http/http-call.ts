import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { Metadata } from '@grpc/grpc-js';
import type { FastifyRequest } from 'fastify';
import type { Identity } from '@synod/base';
import { KNOWN_FIELDS_HEADER, peerIdentity } from '@synod/rpc';
import { WRITE_HEADERS } from '@synod/wire';
import { fieldsKnownTo } from './known-fields.js';

/**
 * How long a request may wait for a leader by default. Handlers give up slightly earlier, to have time to report why.
 */
export const DEFAULT_TIMEOUT_MS = 30_000;

/**
 * Returns the request's timeout in milliseconds, from the header `Prefer: wait=SECONDS` (RFC 7240). The result is at
 * least 1 s and at most `DEFAULT_TIMEOUT_MS`.
 */
export function timeoutMsOf(prefer: string | string[] | undefined): number {
  const [, seconds] = /(?:^|[,;\s])wait\s*=\s*"?(\d{1,9})"?(?:$|[,;\s])/i.exec(String(prefer ?? '')) ?? [];
  if (seconds === undefined) return DEFAULT_TIMEOUT_MS;
  return Math.min(DEFAULT_TIMEOUT_MS, Math.max(1, Number(seconds)) * 1_000);
}

/**
 * Presents an HTTP request like a gRPC call, so that authorization and the RPC handlers treat both alike. As with gRPC,
 * the event `cancelled` marks the end of the request, whether or not it was answered.
 */
export class HttpCall extends EventEmitter {
  cancelled = false;
  readonly metadata = new Metadata();
  readonly identity: Identity | undefined;
  private readonly socket: Socket;
  private readonly deadlineMs: number;

  constructor({ headers, socket }: FastifyRequest, cookieName: string) {
    super();
    this.socket = socket;
    this.identity = peerIdentity(socket, socket as Partial<TLSSocket>);
    this.deadlineMs = Date.now() + timeoutMsOf(headers['prefer']);
    this.metadata.set(KNOWN_FIELDS_HEADER, fieldsKnownTo(headers['user-agent']));
    const authorization = authorizationOf(headers, cookieName);
    if (authorization) this.metadata.set('authorization', asMetadata(authorization));
    for (const name of WRITE_HEADERS) {
      const value = headers[name];
      if (value !== undefined) this.metadata.set(name, asMetadata(String(value)));
    }
  }

  getPeer(): string {
    return `${this.socket.remoteAddress ?? ''}:${this.socket.remotePort ?? 0}`;
  }

  getDeadline(): number {
    return this.deadlineMs;
  }

  /** Marks the request as ended. Safe to call twice. */
  end(): void {
    if (this.cancelled) return;
    this.cancelled = true;
    this.emit('cancelled');
  }
}

/** Replaces the characters that HTTP allows but gRPC metadata doesn't. No valid token or write id contains them. */
function asMetadata(value: string): string {
  return value.replace(/[^ -~]/g, '?');
}

/**
 * Finds the caller's token. A proxy with Basic authentication occupies the `Authorization` header, so the token may
 * also be in `Synod-Token` or in the session cookie.
 */
function authorizationOf(headers: FastifyRequest['headers'], cookieName: string): string | undefined {
  const { authorization = '', 'synod-token': token, cookie } = headers;
  if (token) return `Bearer ${String(token)}`;
  return /^bearer /i.test(authorization) ? authorization : (bearerIn(cookie, cookieName) ?? authorization);
}

function bearerIn(cookies: string | undefined, name: string): string | undefined {
  const cookie = cookies?.split(/;\s*/).find((it) => it.startsWith(`${name}=`));
  return cookie && `Bearer ${cookie.slice(name.length + 1)}`;
}
