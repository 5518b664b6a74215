import type { Calls, OnceOptions, TryOptions } from '../connection/calls.js';
import type { Coordinator } from '../connection/channels.js';
import { requestBytes } from '../connection/request-bytes.js';

/**
 * Writes a submission or a message with a call of its own, which waits for its turn if the request is large. `submit`
 * must send the request that it is given.
 * @throws SynodClientError
 */
export function submitInTurn<Request extends { readonly idempotencyKey: string }, Answer>(
  calls: Calls,
  request: Request,
  options: TryOptions,
  submit: (coordinator: Coordinator, once: OnceOptions, request: Request) => Promise<Answer>,
): Promise<Answer> {
  // The request shares buffers and objects with the caller, which may change them before the request is sent.
  const copy = copyOf(request);
  return calls.large.inTurn(requestBytes(copy), options, (tryOptions) =>
    calls.write((coordinator, once) => submit(coordinator, once, copy), tryOptions, copy.idempotencyKey),
  );
}

function copyOf<Request extends object>(request: Request): Request {
  const copy = { ...request };
  // This runs for every job, so it is one loop without further calls. The list grows by the nested objects.
  const objects = [copy as Record<string, unknown>];
  for (const object of objects) {
    for (const key in object) {
      const value = object[key];
      if (typeof value !== 'object' || value === null) continue;
      if (ArrayBuffer.isView(value)) {
        object[key] = Buffer.from(value as Uint8Array);
        continue;
      }
      object[key] = Array.isArray(value) ? [...(value as unknown[])] : { ...value };
      objects.push(object[key] as Record<string, unknown>);
    }
  }
  return copy;
}
