import { proxyFor, requestThrough } from '@synod/outbound';
import type { ProxySettings } from '@synod/outbound';
import { TIMEOUT_MS } from './outcome.js';

export interface PostResponse {
  readonly status: number;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: AsyncIterable<Uint8Array> | null;
  /** Closes the connection without reading the body. */
  discard(): Promise<unknown>;
}

/** Sends a POST request, directly or through a proxy, without following redirects. Rejects if there is no response. */
export async function sendPost(
  url: URL,
  headers: Readonly<Record<string, string>>,
  body: string,
  settings: ProxySettings | undefined,
): Promise<PostResponse> {
  const request = { method: 'POST', headers, signal: AbortSignal.timeout(TIMEOUT_MS) };
  const proxy = proxyFor(url, settings);
  if (proxy === undefined) {
    const response = await fetch(url, { ...request, body, redirect: 'manual' });
    return {
      status: response.status,
      headers: Object.fromEntries(response.headers),
      body: response.body as AsyncIterable<Uint8Array> | null,
      discard: async () => response.body?.cancel(),
    };
  }
  const response = await requestThrough(proxy, { ...request, url, body: Buffer.from(body) }).catch((error: unknown) => {
    request.signal.throwIfAborted();
    throw error;
  });
  return {
    status: response.statusCode ?? 0,
    headers: Object.fromEntries(Object.entries(response.headers).map(([name, value]) => [name, String(value)])),
    body: response,
    discard: async () => response.destroy(),
  };
}
