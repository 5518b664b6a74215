import { roughDecodedBytes } from '../large-messages/decoded-size.js';
import { decodingRoom } from '../large-messages/decoding-room.js';

/** A JSON body that has been received. It is parsed only when there is room for the result. */
export class UnparsedBody {
  constructor(
    readonly bytes: Uint8Array,
    readonly parse: () => unknown,
  ) {}
}

/** Calls `handle` with the parsed body of a request. The body keeps its room until `handle` has finished. */
export function withParsedBody<Result>(
  body: unknown,
  call: { readonly signal: AbortSignal },
  handle: (parsed: unknown) => Promise<Result>,
): Promise<Result> {
  if (!(body instanceof UnparsedBody)) return handle(body);
  return decodingRoom.run(roughDecodedBytes(body.bytes), call, () => handle(body.parse()));
}
