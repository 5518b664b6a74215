import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { InterceptingCall } from '@grpc/grpc-js';
import type { Interceptor, Metadata } from '@grpc/grpc-js';
import { RpcSetupError } from './rpc-error.js';

/** Sends this header with each call of a client. */
export function withHeader(name: string, value: string): Interceptor {
  return (options, nextCall) =>
    new InterceptingCall(nextCall(options), {
      start: (metadata, listener, next) => {
        metadata.set(name, value);
        next(metadata, listener);
      },
    });
}

/** Sends a bearer token with each call, trimming whitespace such as a file's final newline. Throws `tokenMalformed`. */
export function withToken(token: string): Interceptor {
  if (/^[!-~]+$/.test(token.trim())) return withHeader('authorization', `Bearer ${token.trim()}`);
  throw new RpcSetupError(
    { code: 'tokenMalformed' },
    'A token is one word that begins with synod_, and this has other characters: copy it again.',
  );
}

/** Returns the caller's bearer token, if it sent one. */
export function tokenIn(metadata: Metadata): string | undefined {
  const [header] = metadata.get('authorization');
  return typeof header === 'string' ? /^bearer +(.+)$/i.exec(header)?.[1] : undefined;
}

/**
 * Returns the path of a proof file. A caller proves that it can write to a coordinator's data directory by creating
 * this file there, and then sending the secret `proof` to the coordinator. The file name contains only a hash of the
 * secret, so listing the directory doesn't reveal the secret.
 */
export function bootstrapFile(directory: string, proof: string): string {
  return join(directory, `bootstrap-${createHash('sha256').update(proof).digest('hex')}`);
}
