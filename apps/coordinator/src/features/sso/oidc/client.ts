import * as openid from 'openid-client';
import type { SsoProvider } from '@synod/jobs';
import type { ProviderFetch } from './provider-fetch.js';
import { oauthErrorOf } from './refusals.js';

type SecretMethod = 'post' | 'basic';

/** The errors with which providers refuse a method of authentication. */
const METHOD_REFUSALS = new Set(['invalid_client', 'invalid_request', 'unauthorized_client']);

/**
 * Synod as a client of one provider. The discovery document lists the provider's methods of authentication, but not
 * the one that this client is registered with. So after `invalid_client` a request is sent once more, with the other.
 */
export class Client {
  private acceptedMethod: SecretMethod | undefined;

  constructor(
    private readonly settings: SsoProvider,
    readonly fetch: ProviderFetch,
  ) {}

  configuration(server: openid.ServerMetadata, method = this.firstMethod(server)): openid.Configuration {
    const configuration = new openid.Configuration(server, this.settings.audience, {}, this.authentication(method));
    configuration[openid.customFetch] = this.fetch;
    // `providerFetch` has the rule for plain HTTP.
    openid.allowInsecureRequests(configuration);
    return configuration;
  }

  /** Sends a request that needs the client's authentication. */
  async send<Result>(
    server: openid.ServerMetadata,
    request: (configuration: openid.Configuration) => Promise<Result>,
  ): Promise<Result> {
    const method = this.firstMethod(server);
    try {
      return await request(this.configuration(server, method));
    } catch (refusal) {
      if (this.settings.clientSecret === '' || oauthErrorOf(refusal) !== 'invalid_client') throw refusal;
      const other = method === 'post' ? 'basic' : 'post';
      try {
        const result = await request(this.configuration(server, other));
        this.acceptedMethod = other;
        return result;
      } catch (error) {
        const answer = oauthErrorOf(error);
        if (answer === undefined) throw error;
        if (METHOD_REFUSALS.has(answer)) throw refusal;
        this.acceptedMethod = other;
        // The refused request may have used up the code.
        throw answer === 'invalid_grant' ? refusal : error;
      }
    }
  }

  private firstMethod(server: openid.ServerMetadata): SecretMethod {
    const takesPost = server.token_endpoint_auth_methods_supported?.includes('client_secret_post');
    return this.acceptedMethod ?? (takesPost ? 'post' : 'basic');
  }

  private authentication(method: SecretMethod): openid.ClientAuth {
    const { clientSecret } = this.settings;
    if (clientSecret === '') return openid.None();
    return method === 'post' ? openid.ClientSecretPost(clientSecret) : openid.ClientSecretBasic(clientSecret);
  }
}
