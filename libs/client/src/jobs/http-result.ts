/** The HTTP response that an `http` job received. An attempt's result holds at most 64 KiB of the response. */
export interface HttpResult {
  readonly status: number;
  /** The final URL, after redirects. */
  readonly url: string;
  /** A subset of the response headers. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  /** True when only the first part of the body was kept. */
  readonly truncated: boolean;
}

/** Decodes the `result` of an `http` job's attempt. Returns undefined if the attempt received no response. */
export function readHttpResult(result: Uint8Array): HttpResult | undefined {
  let read: unknown;
  try {
    read = JSON.parse(Buffer.from(result).toString('utf8'));
  } catch {
    return undefined;
  }
  if (typeof read !== 'object' || read === null) return undefined;
  const { status, url, headers, body, bodyBase64, truncated } = read as Readonly<Record<string, unknown>>;
  if (typeof status !== 'number') return undefined;
  const base64 = typeof bodyBase64 === 'string';
  return {
    status,
    url: typeof url === 'string' ? url : '',
    headers: typeof headers === 'object' && headers !== null ? (headers as HttpResult['headers']) : {},
    body: base64 ? Buffer.from(bodyBase64, 'base64') : Buffer.from(typeof body === 'string' ? body : ''),
    truncated: truncated === true,
  };
}
