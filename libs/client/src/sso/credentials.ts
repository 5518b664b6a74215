import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { usesTls, type RpcSecurity } from '@synod/rpc';
import { checkSecurityOptions } from '../arguments/client-rules.js';
import { Calls, type UnavailableNotice } from '../connection/calls.js';
import { Channels, type ClientSecurity } from '../connection/channels.js';
import { clientError } from '../errors.js';
import { systemTime } from '../system-time.js';
import { IdentitySession, type Identity } from './identity-session.js';
import { SsoClient } from './sso-client.js';

export interface CredentialOptions {
  readonly security?: ClientSecurity | undefined;
  readonly token?: string | undefined;
  readonly identityTokenFile?: string | undefined;
}

/** How a client or worker proves who it is. */
export interface Credentials {
  readonly security: RpcSecurity;
  /** Stops renewing the session, if there is one. */
  readonly release: () => void;
}

/** How long one sign-in may take. It is short, so that a call that waits for it learns why it has failed. */
const SIGN_IN_DEADLINE_MS = 9_000;

/** This message leaves the name out, because that may be the token itself. */
const NAME_TOO_LONG = 'the name of the identity token file is too long: give the path of a file, not the token';

/** All clients and workers of a process share one session for each cluster and file. */
const sharedSessions = new Map<string, IdentitySession>();

/**
 * An option takes precedence over a variable, and among those of one kind, a token takes precedence over a file. Only a
 * program without any credentials uses the token of a local cluster.
 */
export function credentialsOf(addresses: readonly string[], options: CredentialOptions, own?: Identity): Credentials {
  const given = checkSecurityOptions(options.security ?? {}) as ClientSecurity;
  const security = { insecure: false, ...given };
  const { SYNOD_TOKEN, SYNOD_IDENTITY_TOKEN_FILE } = process.env;
  const isGiven = options.token !== undefined || options.identityTokenFile !== undefined;
  const token = isGiven ? options.token : SYNOD_TOKEN || undefined;
  const file = isGiven ? options.identityTokenFile : SYNOD_IDENTITY_TOKEN_FILE;
  if (token || (!own && !file)) {
    const usesLocalToken = token === undefined && !security.clusterKeyFile && !usesTls(security);
    return { security: { ...security, token, usesLocalToken }, release: () => undefined };
  }
  const session = own ? sessionOf(addresses, security, own) : sharedSession(addresses, security, resolve(file ?? ''));
  return { security: { ...security, tokenSource: session }, release: session.hold() };
}

function sharedSession(addresses: readonly string[], security: RpcSecurity, file: string): IdentitySession {
  const key = JSON.stringify([addresses.toSorted(), security, file]);
  const session = sharedSessions.get(key) ?? sessionOf(addresses, security, { read: () => readIdentityToken(file) });
  sharedSessions.set(key, session);
  return session;
}

function sessionOf(addresses: readonly string[], security: RpcSecurity, identity: Identity): IdentitySession {
  const settings = {
    deadlineMs: SIGN_IN_DEADLINE_MS,
    connectDeadlineMs: SIGN_IN_DEADLINE_MS,
    onUnavailable: ({ said }: UnavailableNotice) => {
      if (said !== '') session.problem = said;
    },
  };
  const session = new IdentitySession(identity, async (token, action) => {
    const channels = new Channels(addresses, { ...security, token });
    try {
      return await action(new SsoClient(new Calls(channels, settings, systemTime)));
    } finally {
      channels.close();
    }
  });
  return session;
}

/** The file is read for each renewal, because Kubernetes replaces it long before its token expires. */
export async function readIdentityToken(file: string): Promise<string> {
  const text = await readFile(file, 'utf8').catch(({ code }: NodeJS.ErrnoException) => {
    if (code === 'ENAMETOOLONG') throw clientError('unauthenticated', NAME_TOO_LONG);
    throw clientError('unauthenticated', `the identity token file ${file} can't be read (${code}): check its path`);
  });
  if (text.trim() === '') throw clientError('unauthenticated', `the identity token file ${file} is empty`);
  return text.trim();
}
