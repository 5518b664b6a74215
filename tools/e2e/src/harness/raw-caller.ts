import { readFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { Client, credentials, Metadata } from '@grpc/grpc-js';
import type { ServiceDefinition } from '@grpc/grpc-js';
import { parseAddress, toRpcError } from '@synod/rpc';
import { services } from '@synod/wire';
import type { TlsFiles } from './authority.js';

/** Every gRPC method of a coordinator, keyed by its name, such as `getJob`. */
export const METHODS = new Map(
  Object.values(services).flatMap(({ service }) =>
    Object.values(service as ServiceDefinition).map((it) => [it.originalName ?? '', it] as const),
  ),
);

export interface RawAnswer {
  /** `OK`, a gRPC or HTTP error status, or `UNAVAILABLE` if the connection failed. */
  readonly status: string;
  readonly reason: string;
  /** The response body or error. For a stream, only its first chunk. */
  readonly text: string;
  readonly cookie?: string | undefined;
}

/** Calls one test coordinator over TLS, without the validation that `SynodClient` does. */
export class RawCaller {
  private readonly client: Client;
  private readonly agent: Agent;

  constructor(
    address: string,
    private readonly httpPort: number,
    files: Partial<TlsFiles>,
  ) {
    const readIfGiven = (file: string | undefined) => (file === undefined ? undefined : readFileSync(file));
    const ca = readIfGiven(files.tlsCaFile);
    const key = readIfGiven(files.tlsKeyFile);
    const cert = readIfGiven(files.tlsCertFile);
    const { host } = parseAddress(address);
    const verify = { checkServerIdentity: (_: string, peer: PeerCertificate) => checkServerIdentity(host, peer) };
    this.client = new Client(address, credentials.createSsl(ca, key, cert, verify), {
      // grpc-js would send an IP address as the TLS server name, which Node 26 refuses.
      'grpc.ssl_target_name_override': 'localhost',
      'grpc.default_authority': address,
      'grpc.enable_http_proxy': 0,
      'grpc.enable_retries': 0,
    });
    this.agent = new Agent({ ca, key, cert, keepAlive: true });
  }

  /** Calls any gRPC method as a bidirectional stream. Unary and streaming calls look the same on the wire. */
  grpc(
    path: string,
    message: Buffer,
    token: string,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<RawAnswer> {
    const metadata = Metadata.fromHttp2Headers({ ...headers, ...bearer(token) });
    const call = this.client.makeBidiStreamRequest(
      path,
      (it: Buffer) => it,
      (it) => it,
      metadata,
    );
    return new Promise((resolve) => {
      call.on('data', (data: Buffer) => {
        resolve({ status: 'OK', reason: '', text: data.toString('latin1') });
        if (/Watch|Logs|Backup/.test(path)) call.cancel();
      });
      call.on('error', (error) => {
        const { facts } = toRpcError(error);
        resolve({ status: facts.status, reason: facts.reason, text: JSON.stringify(facts) });
      });
      call.on('end', () => resolve({ status: 'OK', reason: '', text: '' }));
      call.end(message);
    });
  }

  http(method: string, path: string, token: string, body?: Buffer, more = {}): Promise<RawAnswer> {
    const headers = {
      ...more,
      ...bearer(token),
      ...(body ? { 'content-type': 'application/json', 'content-length': body.length } : {}),
    };
    return new Promise((resolve) => {
      const asking = request(
        { host: '127.0.0.1', port: this.httpPort, agent: this.agent, method, path, headers },
        (response) => {
          const { statusCode = 0 } = response;
          let text = '';
          response.on('data', (part) => {
            text += String(part);
            if (response.headers['content-type']?.includes('event-stream')) response.destroy();
          });
          response.on('close', () =>
            resolve({
              status: statusCode < 300 ? 'OK' : String(statusCode),
              reason: /"code":"([A-Z_]+)"/.exec(text)?.[1] ?? '',
              text,
              cookie: response.headers['set-cookie']?.[0],
            }),
          );
        },
      );
      asking.on('error', ({ message }) => resolve({ status: 'UNAVAILABLE', reason: '', text: message }));
      asking.end(body);
    });
  }

  close(): void {
    this.client.close();
    this.agent.destroy();
  }
}

function bearer(token: string): Record<string, string> {
  return token === '' ? {} : { authorization: `Bearer ${token}` };
}
