import * as jose from 'jose';
import * as openid from 'openid-client';
import type { Clock } from '@synod/base';
import type { SsoProvider } from '@synod/jobs';
import type { ProxySettings } from '@synod/outbound';
import type { Claims } from '../claims.js';
import { beginSignIn, finishSignIn } from './flows.js';
import type { BegunSignIn, Progress, SignInState } from './flows.js';
import { fetchClusterKeys, providerFetch, providerUnreachable } from './provider-fetch.js';
import type { ProviderFetch } from './provider-fetch.js';
import { innermostMessage, ownErrorIn, tokenRefusal } from './refusals.js';

export interface ProviderModules {
  readonly clock: Clock;
  readonly proxy: ProxySettings | undefined;
}

/** Symmetric algorithms are left out, because whoever can verify such a signature can also make one. */
const ALGORITHMS = [
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'EdDSA',
  'Ed25519',
];
const CLOCK_TOLERANCE_SECONDS = 30;
/** How long a discovery document and a provider's keys are used before they are fetched again. */
const CACHE_MS = 600_000;
/** How soon a token with an unknown key may cause another fetch of the keys. */
const KEYS_COOLDOWN_MS = 1_000;

/** One OpenID Connect provider. Every address that it calls comes from the settings or the discovery document. */
export class Provider {
  private readonly fetch: ProviderFetch;
  private discovered: { readonly configuration: Promise<openid.Configuration>; readonly atMs: number } | undefined;
  private keys: { readonly source: string; readonly find: jose.JWTVerifyGetKey } | undefined;

  constructor(
    readonly settings: SsoProvider,
    private readonly modules: ProviderModules,
  ) {
    this.fetch = providerFetch(settings, modules.proxy);
  }

  /** Returns the claims of a token that this provider has issued for Synod, and that is valid now. */
  async verify(token: string): Promise<Claims> {
    try {
      const { payload } = await jose.jwtVerify(token, (...given) => this.findKey(...given), {
        issuer: this.settings.issuer,
        audience: this.settings.audience,
        algorithms: ALGORITHMS,
        requiredClaims: ['exp', 'sub'],
        clockTolerance: CLOCK_TOLERANCE_SECONDS,
        currentDate: new Date(this.modules.clock.wallMs()),
      });
      return payload;
    } catch (error) {
      throw tokenRefusal(this.settings, error);
    }
  }

  /** Whether the provider has a page on which people sign in. */
  async isForPeople(): Promise<boolean> {
    const { jwks, jwksUri, inCluster } = this.settings;
    if (jwks || jwksUri || inCluster) return false;
    return (await this.configuration()).serverMetadata().token_endpoint !== undefined;
  }

  beginSignIn(redirectUri: string): Promise<BegunSignIn> {
    return beginSignIn(this, redirectUri);
  }

  finishSignIn(state: SignInState, callbackQuery: string): Promise<Progress> {
    return finishSignIn(this, state, callbackQuery);
  }

  configuration(): Promise<openid.Configuration> {
    const nowMs = this.modules.clock.monotonicMs();
    if (this.discovered === undefined || nowMs - this.discovered.atMs > CACHE_MS) {
      this.discovered = { configuration: this.discover(), atMs: nowMs };
      this.discovered.configuration.catch(() => (this.discovered = undefined));
    }
    return this.discovered.configuration;
  }

  private async discover(): Promise<openid.Configuration> {
    const { issuer, audience, clientSecret } = this.settings;
    // With the document's own URL, openid-client leaves the issuer to the exact comparison below.
    const url = new URL(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`);
    const authenticate: openid.ClientAuth = (server, ...given) =>
      authenticationFor(server, clientSecret)(server, ...given);
    // `providerFetch` has the rule for plain HTTP.
    const options = { [openid.customFetch]: this.fetch, execute: [openid.allowInsecureRequests] };
    const configuration = await openid.discovery(url, audience, {}, authenticate, options).catch((error: unknown) => {
      throw ownErrorIn(error) ?? providerUnreachable(this.settings, `${url.href}: ${innermostMessage(error)}`);
    });
    const stated = configuration.serverMetadata().issuer;
    if (stated === issuer) return configuration;
    throw providerUnreachable(this.settings, `it calls itself ${stated}, so give exactly that as its issuer`);
  }

  private async findKey(...given: Parameters<jose.JWTVerifyGetKey>) {
    const { jwks, jwksUri, inCluster, issuer } = this.settings;
    const source = jwks || jwksUri || (inCluster ? issuer : (await this.configuration()).serverMetadata().jwks_uri);
    if (source === undefined) throw providerUnreachable(this.settings, 'its discovery document has no jwks_uri');
    if (this.keys?.source !== source) this.keys = { source, find: this.keysAt(source) };
    return this.keys.find(...given);
  }

  private keysAt(source: string): jose.JWTVerifyGetKey {
    if (this.settings.jwks) return jose.createLocalJWKSet(JSON.parse(source) as jose.JSONWebKeySet);
    return jose.createRemoteJWKSet(new URL(source), {
      cacheMaxAge: CACHE_MS,
      cooldownDuration: KEYS_COOLDOWN_MS,
      [jose.customFetch]: this.settings.inCluster ? () => fetchClusterKeys(this.settings) : this.fetch,
    });
  }
}

function authenticationFor(server: openid.ServerMetadata, clientSecret: string): openid.ClientAuth {
  if (clientSecret === '') return openid.None();
  const takesPost = server.token_endpoint_auth_methods_supported?.includes('client_secret_post');
  return takesPost ? openid.ClientSecretPost(clientSecret) : openid.ClientSecretBasic(clientSecret);
}
