// A person's sign-in, by the authorization code flow or the device flow. The caller keeps the state between the two
// steps, so any coordinator can finish what another has begun.
import * as openid from 'openid-client';
import { failedPrecondition } from '@synod/rpc';
import { lacksClaims, refused } from '../claims.js';
import type { Claims } from '../claims.js';
import type { Provider } from './provider.js';
import { signInRefusal } from './refusals.js';

const DEVICE_GRANT = 'urn:ietf:params:oauth:grant-type:device_code';
const DEFAULT_POLL_SECONDS = 5;

/** What the second step needs to know. Only the provider's checks of these values matter, so they need no signature. */
export interface SignInState {
  readonly provider: string;
  readonly codeVerifier: string;
  readonly redirectUri?: string;
  readonly state?: string;
  readonly nonce?: string;
  readonly deviceCode?: string;
}

export interface BegunSignIn {
  readonly url: string;
  readonly state: SignInState;
  readonly userCode?: string;
  readonly pollIntervalMs?: number;
}

/** The person's claims, or the provider's answer while it waits for the person to confirm a device. */
export type Progress = { readonly claims: Claims } | { readonly slowDown: boolean };

/** Without a `redirectUri`, this starts the device flow. */
export async function beginSignIn(provider: Provider, redirectUri: string): Promise<BegunSignIn> {
  const { name } = provider.settings;
  const configuration = await configurationForPeople(provider);
  const codeVerifier = openid.randomPKCECodeVerifier();
  const parameters = {
    scope: scopesOf(provider, configuration).join(' '),
    code_challenge: await openid.calculatePKCECodeChallenge(codeVerifier),
    code_challenge_method: 'S256',
  };
  if (redirectUri === '' && configuration.serverMetadata().device_authorization_endpoint === undefined) {
    throw failedPrecondition('NO_DEVICE_FLOW', `The provider ${name} has no device flow: sign in with a browser.`);
  }
  try {
    if (redirectUri === '') {
      const device = await openid.initiateDeviceAuthorization(configuration, parameters);
      return {
        url: device.verification_uri_complete ?? device.verification_uri,
        state: { provider: name, codeVerifier, deviceCode: device.device_code },
        userCode: device.user_code,
        pollIntervalMs: Math.ceil((device.interval ?? DEFAULT_POLL_SECONDS) * 1_000),
      };
    }
    const checks = { state: openid.randomState(), nonce: openid.randomNonce() };
    const url = openid.buildAuthorizationUrl(configuration, { ...parameters, ...checks, redirect_uri: redirectUri });
    return { url: url.href, state: { provider: name, codeVerifier, redirectUri, ...checks } };
  } catch (error) {
    throw signInRefusal(provider.settings, error);
  }
}

export async function finishSignIn(provider: Provider, state: SignInState, callbackQuery: string): Promise<Progress> {
  const configuration = await configurationForPeople(provider);
  try {
    const tokens = await redeem(configuration, state, callbackQuery);
    if (tokens.id_token === undefined) throw new Error('it has no ID token');
    const claims = await provider.verify(tokens.id_token);
    // Many providers keep their ID tokens small, and give groups and addresses only on request.
    if (!lacksClaims(provider.settings, claims) || !configuration.serverMetadata().userinfo_endpoint) return { claims };
    const userInfo = await openid.fetchUserInfo(configuration, tokens.access_token, String(claims['sub']));
    return { claims: withUserInfo(claims, userInfo) };
  } catch (error) {
    const answer = error instanceof openid.ResponseBodyError ? error.error : '';
    if (answer === 'authorization_pending' || answer === 'slow_down') return { slowDown: answer === 'slow_down' };
    throw signInRefusal(provider.settings, error);
  }
}

function redeem(configuration: openid.Configuration, signIn: SignInState, callbackQuery: string) {
  const { codeVerifier, deviceCode, redirectUri = '', state, nonce = '' } = signIn;
  if (deviceCode !== undefined) {
    return openid.genericGrantRequest(configuration, DEVICE_GRANT, {
      device_code: deviceCode,
      code_verifier: codeVerifier,
    });
  }
  const callback = Object.assign(new URL(redirectUri), { search: callbackQuery });
  if (callback.searchParams.get('state') !== state) {
    throw refused('STATE_MISMATCH', 'This answer belongs to another sign-in: sign in again.');
  }
  const checks = { pkceCodeVerifier: codeVerifier, expectedState: state, expectedNonce: nonce };
  return openid.authorizationCodeGrant(configuration, callback, checks);
}

/** The ID token's claims take precedence. An address counts as verified only if its own source says so. */
function withUserInfo(claims: Claims, userInfo: Claims): Claims {
  const isOneAddress = claims['email'] === userInfo['email'];
  const sources = [claims, userInfo].filter((source) => 'email' in source).slice(0, isOneAddress ? 2 : 1);
  const verified = sources.find((source) => 'email_verified' in source)?.['email_verified'];
  return { ...userInfo, ...claims, email_verified: verified };
}

async function configurationForPeople(provider: Provider): Promise<openid.Configuration> {
  if (await provider.isForPeople()) return provider.configuration();
  const message = `The provider ${provider.settings.name} only issues tokens to programs: choose another one.`;
  throw failedPrecondition('NOT_FOR_PEOPLE', message);
}

function scopesOf({ settings }: Provider, configuration: openid.Configuration): string[] {
  const hasGroups = configuration.serverMetadata().scopes_supported?.includes('groups');
  const scopes = settings.scopes.length > 0 ? settings.scopes : ['profile', 'email', ...(hasGroups ? ['groups'] : [])];
  return [...new Set(['openid', ...scopes])];
}
