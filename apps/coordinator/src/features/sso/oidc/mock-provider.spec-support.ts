import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import type { GenerateKeyPairResult, JWTPayload } from 'jose';

type Endpoint = 'openid-configuration' | 'keys' | 'device' | 'token' | 'userinfo';

/** A status with a JSON body or an HTML page, a broken connection, or silence. */
export type Answer = readonly [status: number, body?: object] | 'reset' | 'hang';

/** An OpenID Connect provider on loopback whose answers a test can replace. Its keys and tokens have no key id. */
export class MockProvider {
  /** The next answers of each endpoint. After them, it answers as usual. */
  readonly answers: Partial<Record<Endpoint, Answer[]>> = {};
  /** How the client has authenticated in each request to the token endpoint. */
  readonly tokenRequests: string[] = [];
  /** If set, the token endpoint refuses every other method. */
  clientMethod: 'basic' | 'post' | 'none' | undefined;
  nonce: string | undefined;
  private readonly server = createServer((request, response) => void this.serve(request, response));

  /** The first of `keys` signs the ID tokens. */
  private constructor(public keys: GenerateKeyPairResult[]) {}

  static async start(): Promise<MockProvider> {
    const provider = new MockProvider([await generateKeyPair('ES256')]);
    await once(provider.server.listen(0, '127.0.0.1'), 'listening');
    return provider;
  }

  get issuer(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  sign(claims: JWTPayload = {}, key = this.keys[0] as GenerateKeyPairResult): Promise<string> {
    const nowSeconds = Math.floor(Date.now() / 1_000);
    return new SignJWT({
      iss: this.issuer,
      aud: 'synod',
      sub: 'u1',
      iat: nowSeconds,
      exp: nowSeconds + 3_600,
      ...claims,
    })
      .setProtectedHeader({ alg: 'ES256' })
      .sign(key.privateKey);
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await once(this.server.close(), 'close');
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const endpoint = request.url?.split('/').pop() as Endpoint;
    const form = new URLSearchParams(await text(request));
    const bodyMethod = form.has('client_secret') ? 'post' : 'none';
    const method = request.headers.authorization ? 'basic' : bodyMethod;
    if (endpoint === 'token') this.tokenRequests.push(method);
    const isRefused = endpoint === 'token' && method !== (this.clientMethod ?? method);
    const answer: Answer = isRefused
      ? [401, { error: 'invalid_client' }]
      : (this.answers[endpoint]?.shift() ?? [200, await this.usualBody(endpoint)]);
    if (answer === 'hang') return;
    if (answer === 'reset') return void response.destroy();
    const [status, body] = answer;
    response.writeHead(status, { 'content-type': body ? 'application/json' : 'text/html' });
    response.end(body ? JSON.stringify(body) : '<h1>No</h1>');
  }

  private async usualBody(endpoint: Endpoint): Promise<object> {
    const { issuer, nonce } = this;
    switch (endpoint) {
      case 'keys':
        return { keys: await Promise.all(this.keys.map(({ publicKey }) => exportJWK(publicKey))) };
      case 'device':
        return { device_code: 'd', user_code: 'u', verification_uri: issuer, expires_in: 600 };
      case 'token':
        return { token_type: 'Bearer', access_token: 'a', id_token: await this.sign({ nonce }) };
      case 'userinfo':
        return { sub: 'u1', groups: ['data'] };
      case 'openid-configuration':
        return {
          issuer,
          jwks_uri: `${issuer}/keys`,
          authorization_endpoint: `${issuer}/authorize`,
          device_authorization_endpoint: `${issuer}/device`,
          token_endpoint: `${issuer}/token`,
          userinfo_endpoint: `${issuer}/userinfo`,
          scopes_supported: ['openid', 'profile', 'email', 'groups'],
          id_token_signing_alg_values_supported: ['ES256'],
          token_endpoint_auth_methods_supported: ['client_secret_basic', 'client_secret_post'],
        };
    }
  }
}
