import { readFile } from 'node:fs/promises';
import { unescape } from 'node:querystring';
import type { SendMailOptions } from 'nodemailer';
import { isLoopback } from '@synod/rpc';
import { ownHostName } from './host-name.js';
import type { Message } from './message.js';
import type { SmtpSettings } from './notify-options.js';
import { DELIVERED, TIMEOUT_MS } from './outcome.js';
import type { Outcome } from './outcome.js';

interface SmtpError {
  readonly code?: string;
  /** The status code of the server's reply. Absent if the connection failed. */
  readonly responseCode?: number;
}

/** Hands a message to the mail server. Rejects with nodemailer's error if the server doesn't take it. */
export async function sendMail(smtp: SmtpSettings, address: string, message: Message): Promise<Outcome> {
  const { createTransport } = await import('nodemailer');
  const server = serverOptions(new URL(smtp.url), smtp.hello ?? (await ownHostName()));
  const mail = mailOf(smtp.from, address, message);
  const send = (tlsOptions: object) => createTransport({ ...server, ...tlsOptions }).sendMail(mail);
  if (smtp.caFile !== undefined) {
    // The file is read for each mail, so that it can be replaced without a restart.
    await send({ requireTLS: true, tls: { ca: await readFile(smtp.caFile) } });
  } else if (isLoopback(server.host) && !server.secure) {
    await sendOnLoopback(send);
  } else {
    await send({ requireTLS: server.auth !== undefined });
  }
  return DELIVERED;
}

/**
 * Sends without TLS, and again with STARTTLS if the server refuses. Any refusal counts, because servers demand TLS in
 * different ways: with the code 530, with a rule of their own, or by offering no login and then refusing to relay. The
 * certificate isn't verified: it is usually self-signed, and the connection doesn't leave this host.
 */
async function sendOnLoopback(send: (tlsOptions: object) => Promise<unknown>): Promise<void> {
  try {
    await send({ ignoreTLS: true });
  } catch (refusal) {
    if ((refusal as SmtpError).responseCode === undefined) throw refusal;
    await send({ requireTLS: true, tls: { rejectUnauthorized: false } }).catch((error: unknown) => {
      const lacksStartTls = (error as SmtpError).code === 'ETLS';
      throw lacksStartTls ? refusal : error;
    });
  }
}

function serverOptions({ protocol, hostname, port, username, password }: URL, hello: string) {
  const secure = protocol === 'smtps:';
  return {
    host: hostname.replace(/^\[|\]$/g, ''),
    port: Number(port) || (secure ? 465 : 25),
    secure,
    name: hello,
    ...(username === '' ? {} : { auth: { user: unescape(username), pass: unescape(password) } }),
    dnsTimeout: TIMEOUT_MS,
    connectionTimeout: TIMEOUT_MS,
    greetingTimeout: TIMEOUT_MS,
    socketTimeout: 3 * TIMEOUT_MS,
  };
}

function mailOf(from: string, address: string, message: Message): SendMailOptions {
  const { id, incidentKey, title, details, job, link = '' } = message;
  const output = job?.lastLines.length ? ['Last lines:', ...job.lastLines.map((line) => `  ${line}`)] : [];
  return {
    from,
    to: { name: '', address: address.includes('@') ? address : `${address}@localhost` },
    subject: `[Synod] ${title}`,
    messageId: `<${id}@synod>`,
    references: `<${incidentKey}@synod>`,
    headers: { 'Auto-Submitted': 'auto-generated', 'X-Synod-Incident-Key': incidentKey },
    text: `${[title, details.join('\n'), output.join('\n'), link].filter((part) => part !== '').join('\n\n')}\n`,
  };
}
