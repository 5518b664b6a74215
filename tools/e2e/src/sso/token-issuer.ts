import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import type { GenerateKeyPairResult, JWTHeaderParameters, JWTPayload } from 'jose';

export const AUDIENCE = 'synod';

interface SigningKey extends GenerateKeyPairResult {
  readonly kid: string;
}

/** Signs identity tokens for programs and publishes its key, as a Kubernetes cluster or GitHub Actions does. */
export class TokenIssuer {
  /** The paths of all requests that this issuer has received. */
  readonly requests: string[] = [];
  /** While this is true, every request gets the status 503. */
  isDown = false;
  /** If set, the issuer also has a device flow, in which a person with these claims has always just confirmed. */
  person: JWTPayload | undefined;
  private readonly server: Server = createServer((request, response) => {
    this.requests.push(request.url ?? '');
    void this.answer(new URL(request.url ?? '', this.url)).then((answer) => {
      response.writeHead(this.isDown ? 503 : 200, { 'content-type': 'application/json' }).end(JSON.stringify(answer));
    });
  });

  private constructor(private key: SigningKey) {}

  static async start(): Promise<TokenIssuer> {
    const issuer = new TokenIssuer(await newKey());
    await once(issuer.server.listen(0, '127.0.0.1'), 'listening');
    return issuer;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Returns a token that is valid for an hour, unless `claims` say otherwise. */
  sign(claims: JWTPayload, header: Partial<JWTHeaderParameters> = {}): Promise<string> {
    const exp = Math.floor(Date.now() / 1_000) + 3_600;
    return new SignJWT({ iss: this.url, aud: AUDIENCE, exp, jti: randomUUID(), ...claims })
      .setProtectedHeader({ alg: 'ES256', kid: this.key.kid, ...header })
      .sign(this.key.privateKey);
  }

  /** Replaces a file with a new token in one step, as the kubelet does. */
  async writeToken(file: string, claims: JWTPayload): Promise<string> {
    writeFileSync(`${file}.new`, `${await this.sign(claims)}\n`);
    renameSync(`${file}.new`, file);
    return file;
  }

  /** Signs with a new key from now on, and no longer publishes the old one. */
  async rotateKey(): Promise<void> {
    this.key = await newKey();
  }

  async publicKeys(): Promise<object> {
    return { keys: [{ ...(await exportJWK(this.key.publicKey)), kid: this.key.kid }] };
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await once(this.server.close(), 'close');
  }

  /** The path `/actions` answers as `ACTIONS_ID_TOKEN_REQUEST_URL` does, for the subject in its query. */
  private async answer({ pathname, searchParams }: URL): Promise<object> {
    if (pathname === '/keys') return this.publicKeys();
    if (pathname === '/device')
      return { device_code: 'd', user_code: 'u', verification_uri: this.url, expires_in: 600, interval: 0.1 };
    if (pathname === '/token')
      return { token_type: 'Bearer', access_token: 'a', id_token: await this.sign({ iat: 1, ...this.person }) };
    if (pathname !== '/actions') {
      const forPeople = { device_authorization_endpoint: `${this.url}/device`, token_endpoint: `${this.url}/token` };
      const algorithms = { id_token_signing_alg_values_supported: ['ES256'] };
      return { issuer: this.url, jwks_uri: `${this.url}/keys`, ...algorithms, ...(this.person && forPeople) };
    }
    return { value: await this.sign({ sub: searchParams.get('sub') ?? '', aud: searchParams.get('audience') ?? '' }) };
  }
}

async function newKey(): Promise<SigningKey> {
  return { ...(await generateKeyPair('ES256')), kid: randomUUID() };
}
