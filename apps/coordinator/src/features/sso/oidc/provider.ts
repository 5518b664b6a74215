import * as jose from 'jose';
import * as openid from 'openid-client';
import type { Clock, Timers } from '@synod/base';
import type { SsoProvider } from '@synod/jobs';
import type { ProxySettings } from '@synod/outbound';
import type { Claims } from '../claims.js';
import { Client } from './client.js';
import { beginSignIn, finishSignIn } from './flows.js';
import type { BegunSignIn, Progress, SignInState } from './flows.js';
import { fetchClusterKeys, providerFetch, ProviderUnreachable } from './provider-fetch.js';
import type { ProviderFetch } from './provider-fetch.js';
import { innermostMessage, ownErrorIn, tokenRefusal } from './refusals.js';
import { verifyToken } from './signatures.js';
import type { KeySet } from './signatures.js';

export interface ProviderModules {
  readonly clock: Clock;
  readonly timers: Timers;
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
/** How long anybody waits to learn whether a provider serves people. It is less than a client's first try. */
const FIRST_DISCOVERY_WAIT_MS = 750;

/** One OpenID Connect provider. Every address that it calls comes from the settings or the discovery document. */
export class Provider {
  readonly client: Client;
  private readonly fetch: ProviderFetch;
  private discovered: { readonly server: Promise<openid.ServerMetadata>; readonly atMs: number } | undefined;
  /** What the last discovery document that could be read has said. */
  private hasTokenEndpoint: boolean | undefined;
  private firstDiscovery: Promise<unknown> | undefined;
  private keys: { readonly source: string; readonly set: KeySet } | undefined;

  constructor(
    readonly settings: SsoProvider,
    private readonly modules: ProviderModules,
  ) {
    this.fetch = providerFetch(settings, modules.proxy);
    this.client = new Client(settings, this.fetch);
  }

  /** Returns the claims of a token that this provider has issued for Synod, and that is valid now. */
  async verify(token: string): Promise<Claims> {
    try {
      return await verifyToken(token, await this.keySet(), {
        issuer: this.settings.issuer,
        audience: this.settings.audience,
        algorithms: ALGORITHMS,
        requiredClaims: ['exp', 'sub'],
        clockTolerance: CLOCK_TOLERANCE_SECONDS,
        currentDate: new Date(this.modules.clock.wallMs()),
      });
    } catch (error) {
      throw tokenRefusal(this.settings, error);
    }
  }

  /**
   * Whether the provider has a page on which people sign in, as far as is known. Callers of other providers ask too, so
   * only the first discovery is awaited, and only briefly. A provider that has never answered counts as having a page,
   * so that whoever tries it learns the cause.
   */
  async mayHaveSignInPage(): Promise<boolean> {
    const discovery = this.metadata().catch(() => undefined);
    this.firstDiscovery ??= new Promise<void>((resolve) => {
      const cancelTimer = this.modules.timers.after(FIRST_DISCOVERY_WAIT_MS, resolve);
      void discovery.then(cancelTimer).then(resolve);
    });
    await this.firstDiscovery;
    return this.hasTokenEndpoint ?? true;
  }

  beginSignIn(redirectUri: string): Promise<BegunSignIn> {
    return beginSignIn(this, redirectUri);
  }

  finishSignIn(state: SignInState, callbackQuery: string): Promise<Progress> {
    return finishSignIn(this, state, callbackQuery);
  }

  /** Returns the provider's discovery document. */
  metadata(): Promise<openid.ServerMetadata> {
    const nowMs = this.modules.clock.monotonicMs();
    if (this.discovered === undefined || nowMs - this.discovered.atMs > CACHE_MS) {
      this.discovered = { server: this.discover(), atMs: nowMs };
      this.discovered.server.catch(() => (this.discovered = undefined));
    }
    return this.discovered.server;
  }

  private async discover(): Promise<openid.ServerMetadata> {
    const { issuer, audience } = this.settings;
    // With the document's own URL, openid-client leaves the issuer to the exact comparison below.
    const url = new URL(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`);
    // `providerFetch` has the rule for plain HTTP.
    const options = { [openid.customFetch]: this.fetch, execute: [openid.allowInsecureRequests] };
    const configuration = await openid.discovery(url, audience, {}, undefined, options).catch((error: unknown) => {
      throw ownErrorIn(error) ?? new ProviderUnreachable(this.settings, `${url.href}: ${innermostMessage(error)}`);
    });
    const server = configuration.serverMetadata();
    if (server.issuer !== issuer) {
      throw new ProviderUnreachable(
        this.settings,
        `it calls itself ${server.issuer}, so give exactly that as its issuer`,
      );
    }
    this.hasTokenEndpoint = server.token_endpoint !== undefined;
    return server;
  }

  private async keySet(): Promise<KeySet> {
    const { jwks, jwksUri, inCluster, issuer } = this.settings;
    const source = jwks || jwksUri || (inCluster ? issuer : (await this.metadata()).jwks_uri);
    if (source === undefined) throw new ProviderUnreachable(this.settings, 'its discovery document has no jwks_uri');
    if (this.keys?.source !== source) this.keys = { source, set: this.keysAt(source) };
    return this.keys.set;
  }

  private keysAt(source: string): KeySet {
    if (this.settings.jwks) return jose.createLocalJWKSet(JSON.parse(source) as jose.JSONWebKeySet);
    return jose.createRemoteJWKSet(new URL(source), {
      cacheMaxAge: CACHE_MS,
      cooldownDuration: KEYS_COOLDOWN_MS,
      [jose.customFetch]: this.settings.inCluster ? () => fetchClusterKeys(this.settings) : this.fetch,
    });
  }
}
