import { createHmac } from 'node:crypto';
import { parseReceiver } from '@synod/contracts';
import type { ChatKind } from '@synod/contracts';
import { ProxyError, routeNote } from '@synod/outbound';
import type { ChatService } from './chat/chat-service.js';
import { DISCORD } from './chat/discord.js';
import { MATTERMOST } from './chat/mattermost.js';
import { SLACK } from './chat/slack.js';
import { TEAMS } from './chat/teams.js';
import { sendMail } from './mail.js';
import type { Message } from './message.js';
import type { NotifySettings } from './notify-options.js';
import { TIMEOUT_MS } from './outcome.js';
import type { Outcome } from './outcome.js';
import { post } from './post.js';

/** Delivers a message to one receiver. Never rejects: failures are returned in the outcome. */
export type Send = (message: Message, to: string, signingKey: string | undefined) => Promise<Outcome>;

export const NO_MAIL_SERVER = 'no mail server is set: start every coordinator with --smtp smtp://HOST:PORT';
const MAX_ERROR_CHARACTERS = 300;

const CHAT_SERVICES: Readonly<Record<ChatKind, ChatService>> = {
  slack: SLACK,
  teams: TEAMS,
  discord: DISCORD,
  mattermost: MATTERMOST,
};

export function sender({ smtp, proxy }: Pick<NotifySettings, 'smtp' | 'proxy'>, wallMs: () => number): Send {
  return async (message, to, signingKey = '') => {
    const receiver = parseReceiver(to);
    try {
      if (receiver === undefined)
        return { error: 'this version does not support this kind of receiver', isRefused: true };
      if (receiver.kind === 'mail') {
        if (smtp === undefined) return { error: NO_MAIL_SERVER, isRefused: false };
        return await sendMail(smtp, receiver.address, message);
      }
      const { kind, url } = receiver;
      if (kind === 'webhook') {
        const body = JSON.stringify(message);
        return await post({ url, proxy, body, headers: signature(message.id, body, signingKey, wallMs()) }, wallMs);
      }
      const { format, query = {}, failureOf } = CHAT_SERVICES[kind];
      for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
      return await post({ url, proxy, body: JSON.stringify(format(message)), failureOf }, wallMs);
    } catch (error) {
      return failure(error as SendError, adviceFor(error as SendError, receiver, proxy));
    }
  };
}

interface SendError extends Error {
  readonly cause?: NodeJS.ErrnoException;
  /** The SMTP status code from the mail server. */
  readonly responseCode?: number;
  readonly code?: unknown;
}

/** Returns what to append to the reason of a failure: the route that the message took, or how to trust a certificate. */
function adviceFor(
  error: SendError,
  receiver: ReturnType<typeof parseReceiver>,
  proxy: NotifySettings['proxy'],
): string {
  if (receiver === undefined || error instanceof ProxyError) return '';
  if (receiver.kind === 'mail') {
    return proxy?.isEnabled === true && error.responseCode === undefined ? ' (mail does not use --outbound-proxy)' : '';
  }
  const isUntrusted = /SELF_SIGNED|UNABLE_TO/.test(String(error.cause?.code ?? error.code));
  if (isUntrusted) return ': to trust it, start every coordinator with NODE_EXTRA_CA_CERTS=FILE, its authority in PEM';
  return routeNote(receiver.url, proxy);
}

function reasonOf(error: SendError): string {
  const { name, message, cause } = error;
  if (error instanceof ProxyError) return message;
  if (name === 'TimeoutError') return `no answer within ${TIMEOUT_MS / 1_000} s`;
  if (error.code === 'ETIMEDOUT') return `no answer in time (${message})`;
  return cause?.message || cause?.code || message || name;
}

function failure(error: SendError, advice: string): Outcome {
  const { responseCode = 0, code } = error;
  // An SMTP code of 500 or more is a permanent failure, which is not retried. A failed login (`EAUTH`) is retried
  // anyway, because an operator can correct the password.
  return {
    error: (reasonOf(error) + advice).slice(0, MAX_ERROR_CHARACTERS),
    isRefused: responseCode >= 500 && code !== 'EAUTH',
  };
}

/**
 * Returns the HTTP headers that sign a webhook request. They follow the Standard Webhooks specification, so receivers
 * can verify the signature with an existing library.
 */
function signature(id: string, body: string, signingKey: string, nowMs: number): Record<string, string> {
  const timestamp = String(Math.floor(nowMs / 1_000));
  const key = Buffer.from(signingKey.slice('whsec_'.length), 'base64');
  const digest = createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64');
  return { 'webhook-id': id, 'webhook-timestamp': timestamp, 'webhook-signature': `v1,${digest}` };
}
