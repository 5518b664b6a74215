// Signs a person in, with the browser on this host or with the device flow.
import { spawn } from 'node:child_process';
import { on, once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NewSession } from '@synod/client';
import { UsageError } from '@synod/config';
import { CliError, EXIT } from '../errors/failure.js';
import type { CliSession } from '../session/session.js';
import { pollForSession } from './device-polls.js';

/** Some providers return only to a port that was registered with them. */
const CALLBACK_PORT = 7480;
const CALLBACK_PATH = '/sign-in';
const SIGN_IN_TIMEOUT_MS = 15 * 60_000;

export interface SignInFlags {
  readonly provider?: string;
  readonly device?: boolean;
}

export async function signIn(session: CliSession, flags: SignInFlags): Promise<NewSession> {
  const provider = flags.provider ?? (await onlyProvider(session));
  const usesDevice = flags.device ?? Boolean(session.io.env['SSH_CONNECTION']);
  const signal = AbortSignal.timeout(SIGN_IN_TIMEOUT_MS);
  try {
    return await (usesDevice ? signInOnDevice : signInInBrowser)(session, provider, signal);
  } catch (error) {
    if (!signal.aborted) throw error;
    throw new CliError('waitedTooLong', 'nobody has signed in within 15 minutes: try again', EXIT.timedOut);
  }
}

async function onlyProvider({ client }: CliSession): Promise<string> {
  const names = (await client.sso.providers()).filter(({ forPeople }) => forPeople).map(({ name }) => name);
  if (names.length === 1) return names[0] as string;
  const message =
    names.length === 0
      ? 'this cluster has no provider for people: an admin adds one with synod sso set'
      : `choose with --provider among ${names.join(', ')}`;
  throw new UsageError({ code: 'missingValue', option: '--provider' }, message);
}

async function signInOnDevice(session: CliSession, provider: string, signal: AbortSignal): Promise<NewSession> {
  const { sso } = session.client;
  const { url, userCode, handle, pollIntervalMs } = await sso.beginSignIn(provider);
  session.note(`to sign in, open ${url} on any device, and confirm the code ${userCode}`);
  return pollForSession(pollIntervalMs, {
    poll: () => sso.finishSignIn(handle, { signal }),
    sleep: (delayMs) => sleep(delayMs, undefined, { signal }),
    note: (line) => session.note(line),
  });
}

async function signInInBrowser(session: CliSession, provider: string, signal: AbortSignal): Promise<NewSession> {
  const { sso } = session.client;
  const server = await listenOnLoopback();
  try {
    const { port } = server.address() as AddressInfo;
    const redirectUri = `http://127.0.0.1:${port}${CALLBACK_PATH}`;
    const { url, handle } = await sso.beginSignIn(provider, { redirectUri });
    const callback = awaitCallback(server, new URL(url).searchParams.get('state'), signal);
    if (session.io.env['SSH_CONNECTION'])
      session.note(`a browser on another host needs a forwarded port, as with ssh -L ${port}:127.0.0.1:${port}`);
    session.note(`to sign in, open ${url}`);
    openBrowser(session, url);
    const { callbackQuery, response } = await callback;
    const outcome = sso.finishSignIn(handle, { callbackQuery });
    const text = await outcome.then(
      () => 'You are signed in to Synod, and can close this tab.',
      (error: Error) => error.message,
    );
    response.writeHead(200, { 'content-type': 'text/plain; charset=utf-8', 'x-content-type-options': 'nosniff' });
    // The person may have closed the tab by now.
    await finished(response.end(text)).catch(() => undefined);
    return (await outcome).session as NewSession;
  } finally {
    server.close();
    server.closeAllConnections();
  }
}

async function listenOnLoopback(): Promise<Server> {
  const listen = async (port: number) => {
    const server = createServer().listen(port, '127.0.0.1');
    await once(server, 'listening');
    return server;
  };
  return listen(CALLBACK_PORT).catch(() => listen(0));
}

/** Waits for the browser. Other requests, as from an earlier sign-in's tab, don't end this sign-in. */
async function awaitCallback(server: Server, state: string | null, signal: AbortSignal) {
  const requests = on(server, 'request', { signal }) as AsyncIterable<[IncomingMessage, ServerResponse]>;
  for await (const [request, response] of requests) {
    const [path, callbackQuery = ''] = (request.url ?? '').split(/\?(.*)/s);
    if (path === CALLBACK_PATH && new URLSearchParams(callbackQuery).get('state') === state)
      return { callbackQuery, response };
    response.writeHead(404, { 'content-type': 'text/plain' }).end('This is not the sign-in that synod is waiting for.');
  }
  throw signal.reason;
}

/** If no browser opens, the user still has the printed address. */
function openBrowser({ io }: CliSession, url: string): void {
  const command = io.env['BROWSER'] || (process.platform === 'darwin' ? 'open' : 'xdg-open');
  spawn(command, [url], { stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref();
}
