import { createHmac } from 'node:crypto';
import { unescape } from 'node:querystring';
import { VERSION } from '@synod/base';
import { parseReceiver } from '@synod/contracts';
import { isLoopback } from '@synod/rpc';
import type { Message } from './message.js';
import type { NotifySettings } from './notify-options.js';

export interface Outcome {
  /** Why delivery failed, or empty if it succeeded. Never includes the secret part of a URL. */
  readonly error: string;
  /** True if the failure is permanent, so that a retry would not help. */
  readonly isRefused: boolean;
}

/** Delivers a message to one receiver. Never rejects: failures are returned in the outcome. */
export type Send = (message: Message, to: string, signingKey: string | undefined) => Promise<Outcome>;

export const NO_MAIL_SERVER = 'no mail server is set: start every coordinator with --smtp smtp://HOST:PORT';
const TIMEOUT_MS = 10_000;
const DELIVERED: Outcome = { error: '', isRefused: false };
/**
 * The HTTP statuses that mean a webhook delivery has failed for good and is not retried. 401, 403 and 404 are left out
 * on purpose: a proxy may return them temporarily while the service behind it is being redeployed.
 */
const PERMANENT_FAILURE_STATUSES: ReadonlySet<number> = new Set([400, 405, 410, 413, 415, 422]);
const MAX_ERROR_CHARACTERS = 300;
/** The most characters of text in one block of a Slack message. It leaves a margin below Slack's limit of 3,000. */
const MAX_SLACK_CHARACTERS = 2_900;

export function sender(smtp: NotifySettings['smtp'], wallMs: () => number): Send {
  return async (message, to, signingKey = '') => {
    const receiver = parseReceiver(to);
    try {
      if (receiver === undefined)
        return { error: 'this version does not support this kind of receiver', isRefused: true };
      if (receiver.kind === 'mail') return await mail(smtp, receiver.address, message);
      if (receiver.kind === 'slack') return await post(receiver.url, JSON.stringify(forSlack(message)), {});
      const body = JSON.stringify(message);
      return await post(receiver.url, body, signature(message.id, body, signingKey, wallMs()));
    } catch (error) {
      return failure(error as SendError);
    }
  };
}

interface SendError extends Error {
  readonly cause?: NodeJS.ErrnoException;
  /** The SMTP status code from the mail server. */
  readonly responseCode?: number;
  readonly code?: unknown;
}

function failure({ name, message, cause, responseCode = 0, code }: SendError): Outcome {
  const reason =
    name === 'TimeoutError' ? `no answer within ${TIMEOUT_MS / 1_000} s` : cause?.message || cause?.code || message;
  // An SMTP code of 500 or more is a permanent failure, which is not retried. A failed login (`EAUTH`) is retried
  // anyway, because an operator can correct the password.
  return { error: (reason || name).slice(0, MAX_ERROR_CHARACTERS), isRefused: responseCode >= 500 && code !== 'EAUTH' };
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

/**
 * Posts to a webhook. It never reads the response body or follows redirects. Otherwise a user could point a webhook at
 * an internal service, and use the coordinator to read data from that service.
 */
async function post(url: URL, body: string, headers: Record<string, string>): Promise<Outcome> {
  const login = Buffer.from(unescape(`${url.username}:${url.password}`)).toString('base64');
  const response = await fetch(`${url.origin}${url.pathname}${url.search}`, {
    method: 'POST',
    body,
    redirect: 'manual',
    signal: AbortSignal.timeout(TIMEOUT_MS),
    headers: {
      'content-type': 'application/json',
      'user-agent': `synod/${VERSION}`,
      ...headers,
      ...(url.username === '' && url.password === '' ? {} : { authorization: `Basic ${login}` }),
    },
  });
  await response.body?.cancel();
  const { ok, status } = response;
  if (ok) return DELIVERED;
  const hint = status < 400 ? ', and redirects are not followed: give the final URL' : '';
  return { error: `it answered with status ${status}${hint}`, isRefused: PERMANENT_FAILURE_STATUSES.has(status) };
}

/**
 * Formats a message for Slack. User-supplied text is escaped or sent as plain text, so it can't add mentions or links.
 */
function forSlack({ title, details, job, link, incidentKey, id }: Message): object {
  const escaped = (text: string): string =>
    text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  const plain = (text: string) => ({
    type: 'plain_text',
    text: escaped(text).slice(-MAX_SLACK_CHARACTERS),
    emoji: false,
  });
  const output = job?.lastLines.join('\n') ?? '';
  const heading = link === undefined ? escaped(title) : `<${link}|${escaped(title)}>`;
  return {
    text: escaped(title),
    blocks: [
      { type: 'section', text: { type: 'mrkdwn', text: `*${heading}*`, verbatim: true } },
      { type: 'section', text: plain(details.join('\n')) },
      ...(output === ''
        ? []
        : [
            {
              type: 'rich_text',
              elements: [{ type: 'rich_text_preformatted', elements: [{ type: 'text', text: output }] }],
            },
          ]),
      { type: 'context', elements: [plain(`incident ${incidentKey}, message ${id}`)] },
    ],
  };
}

async function mail(smtp: NotifySettings['smtp'], address: string, message: Message): Promise<Outcome> {
  if (smtp === undefined) return { error: NO_MAIL_SERVER, isRefused: false };
  const { createTransport } = await import('nodemailer');
  const { protocol, hostname, port, username, password } = new URL(smtp.url);
  const host = hostname.replace(/^\[|\]$/g, '');
  const secure = protocol === 'smtps:';
  const auth = username === '' ? undefined : { user: unescape(username), pass: unescape(password) };
  const transport = createTransport({
    host,
    secure,
    port: Number(port) || (secure ? 465 : 25),
    ...(auth && { auth }),
    // Use no TLS with a mail server on this host, because its certificate is usually self-signed. With a mail server on
    // another host, require TLS if a password will be sent.
    ...(isLoopback(host) ? { ignoreTLS: true } : { requireTLS: auth !== undefined }),
    dnsTimeout: TIMEOUT_MS,
    connectionTimeout: TIMEOUT_MS,
    greetingTimeout: TIMEOUT_MS,
    socketTimeout: 3 * TIMEOUT_MS,
  });
  const { id, incidentKey, title, details, job, link = '' } = message;
  const output = job?.lastLines.length ? ['Last lines:', ...job.lastLines.map((line) => `  ${line}`)] : [];
  await transport.sendMail({
    from: smtp.from,
    to: { name: '', address: address.includes('@') ? address : `${address}@localhost` },
    subject: `[Synod] ${title}`,
    messageId: `<${id}@synod>`,
    references: `<${incidentKey}@synod>`,
    headers: { 'Auto-Submitted': 'auto-generated', 'X-Synod-Incident-Key': incidentKey },
    text: `${[title, details.join('\n'), output.join('\n'), link].filter((part) => part !== '').join('\n\n')}\n`,
  });
  return DELIVERED;
}
