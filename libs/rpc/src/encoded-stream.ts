import type { Client, ServiceError } from '@grpc/grpc-js';
import { deadlineAfter, failureOf } from './client.js';
import type { RpcError } from './rpc-error.js';

/** The sending side of a stream whose requests the caller encodes itself. */
export interface EncodedStream {
  write(request: Buffer): void;
  end(): void;
}

export interface EncodedStreamOptions<Response> {
  /** The timeout of the whole stream in milliseconds, which is also sent to the server. */
  readonly deadlineMs: number;
  readonly onResponse: (response: Response) => void;
  /** Called once when the stream is over, with the error if the stream failed. */
  readonly onClose: (error: RpcError | undefined) => void;
}

/** Calls a bidirectional method with requests that are already encoded. */
export function openEncodedStream<Response>(
  client: Client,
  method: { readonly path: string; readonly responseDeserialize: (bytes: Buffer) => Response },
  { deadlineMs, onResponse, onClose }: EncodedStreamOptions<Response>,
): EncodedStream {
  const stream = client.makeBidiStreamRequest(method.path, (request: Buffer) => request, method.responseDeserialize, {
    deadline: deadlineAfter(deadlineMs),
  });
  let isClosed = false;
  const close = (error: RpcError | undefined): void => {
    if (isClosed) return;
    isClosed = true;
    onClose(error);
  };
  stream.on('data', onResponse);
  stream.on('error', (error: ServiceError) => close(failureOf(client, error, deadlineMs)));
  stream.on('end', () => close(undefined));
  return stream;
}
