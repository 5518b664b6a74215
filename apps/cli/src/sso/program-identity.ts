// The identity with which the command line signs in when no person runs it.
import { readIdentityToken, type Identity, type SsoClient } from '@synod/client';
import { localClusterAt } from '../connection/local-cluster.js';
import type { CliIo } from '../io/io.js';
import { claimsOf, sessionCache } from './session-cache.js';

const GITHUB_TIMEOUT_MS = 10_000;

export interface IdentitySettings {
  readonly address: readonly string[];
  readonly identityTokenFile: string | undefined;
  readonly identityAudience: string;
}

/** Returns undefined if there is neither a file with an identity token, nor a GitHub Actions job that may ask for one. */
export function programIdentity(env: CliIo['env'], settings: IdentitySettings): Identity | undefined {
  const { address, identityTokenFile: file, identityAudience } = settings;
  const { ACTIONS_ID_TOKEN_REQUEST_URL: url, ACTIONS_ID_TOKEN_REQUEST_TOKEN: secret } = env;
  if (file) return { read: () => readIdentityToken(file), ...sessionCache(env, address) };
  // A job on GitHub may test with a local cluster, which has a token of its own.
  if (!url || !secret || localClusterAt(address, env) !== undefined) return undefined;
  return { read: (sso) => gitHubToken(sso, url, secret, identityAudience), ...sessionCache(env, address) };
}

/** A job may have the permission `id-token` for another purpose. So a cluster that doesn't trust GitHub gets no token. */
async function gitHubToken(sso: SsoClient, url: string, secret: string, audience: string): Promise<string | undefined> {
  const providers = await sso.providers();
  if (providers.length === 0) return undefined;
  const request = new URL(url);
  request.searchParams.set('audience', audience);
  const headers = { authorization: `Bearer ${secret}` };
  const response = await fetch(request, { headers, signal: AbortSignal.timeout(GITHUB_TIMEOUT_MS) }).catch(
    ({ message }: Error) => {
      throw new Error(`GitHub Actions can't be asked for an identity token (${message}): try again`);
    },
  );
  if (!response.ok) throw new Error(`GitHub Actions has refused an identity token, with status ${response.status}`);
  const { value } = (await response.json()) as { readonly value: string };
  return providers.some(({ issuer }) => issuer === claimsOf(value).iss) ? value : undefined;
}
