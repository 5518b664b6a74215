import type { Client, ServiceError } from '@grpc/grpc-js';
import type { RpcError } from './rpc-error.js';
import { toRpcError } from './status-details.js';
import { strictPathOf } from './strict-calls.js';

/** The sending side of a stream whose requests the caller encodes itself. */
export interface EncodedStream {
  write(request: Buffer): void;
  end(): void;
  cancel(): void;
}

export interface EncodedStreamListener<Response> {
  /** Called when the server has admitted the stream, and has called `acceptStream`. */
  readonly onAccepted: () => void;
  readonly onResponse: (response: Response) => void;
  /** Called once when the stream is over, with the error if the stream failed. */
  readonly onClose: (error: RpcError | undefined) => void;
}

/**
 * Calls a bidirectional method on its strict path (ADR 0025), with requests that are already encoded. The stream has no
 * deadline.
 */
export function openStrictStream<Response>(
  client: Client,
  method: { readonly path: string; readonly responseDeserialize: (bytes: Buffer) => Response },
  { onAccepted, onResponse, onClose }: EncodedStreamListener<Response>,
): EncodedStream {
  const path = strictPathOf(method.path);
  const stream = client.makeBidiStreamRequest(path, (request: Buffer) => request, method.responseDeserialize);
  let isClosed = false;
  const close = (error: RpcError | undefined): void => {
    if (isClosed) return;
    isClosed = true;
    onClose(error);
  };
  stream.on('metadata', onAccepted);
  stream.on('data', onResponse);
  stream.on('error', (error: ServiceError) => close(toRpcError(error)));
  stream.on('end', () => close(undefined));
  return stream;
}
