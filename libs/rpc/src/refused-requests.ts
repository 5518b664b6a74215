import type { Readable } from 'node:stream';

// If a deserializer throws, grpc-js answers INTERNAL and hides the cause. So the deserializer returns a refusal in
// place of the request, and the call fails where the request would have reached its handler.

/** Checks a request before it is decoded. It refuses the request by throwing a status, which ends the call. */
export type RequestCheck = (bytes: Uint8Array) => void;

class RefusedRequest {
  constructor(readonly error: unknown) {}
}

type Deserialize = (bytes: Buffer) => unknown;

export function checkedDeserializer(deserialize: Deserialize, check: RequestCheck | undefined): Deserialize {
  if (check === undefined) return deserialize;
  return (bytes) => {
    try {
      check(bytes);
    } catch (error) {
      return new RefusedRequest(error);
    }
    return deserialize(bytes);
  };
}

/** Returns the only request of a call. Throws if that request was refused. */
export function requestOf({ request }: { readonly request: unknown }): unknown {
  if (request instanceof RefusedRequest) throw request.error;
  return request;
}

/** Calls `fail` for a refused request on a stream. The stream's reader never sees that request. */
export function failOnRefusedRequest(stream: Readable, fail: (error: unknown) => void): void {
  const push = stream.push.bind(stream);
  stream.push = (request: unknown) => {
    if (!(request instanceof RefusedRequest)) return push(request);
    fail(request.error);
    return false;
  };
}
