import { S3Client } from '@aws-sdk/client-s3';
import { buildQueryString, HttpResponse } from '@smithy/core/protocols';
import { NodeHttpHandler } from '@smithy/node-http-handler';
import { proxyFor, requestThrough } from '@synod/outbound';
import type { ProxySettings } from '@synod/outbound';

/** The region to use if none is configured. Most other S3 servers expect it, and AWS redirects to the right one. */
const DEFAULT_REGION = 'us-east-1';
/** More than the transfers that a coordinator allows, so that slow downloads never hold up other requests. */
const MAX_SOCKETS = 512;

/** Creates a client that takes its endpoint, region and credentials from the standard AWS variables and files. */
export async function createS3Client(proxy: ProxySettings | undefined): Promise<S3Client> {
  // The library would warn on Node 20 that its later versions need a newer Node. Users can't choose that version.
  process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';
  const { config: configured } = new S3Client({});
  let region: Promise<string> | undefined;
  return new S3Client({
    region: () => (region ??= configured.region().catch(() => DEFAULT_REGION)),
    followRegionRedirects: true,
    // Other servers than AWS rarely have a host name for each bucket.
    forcePathStyle: (await configured.serviceConfiguredEndpoint?.()) !== undefined,
    // Not all servers know the newer checksums. A request's signature covers its body, and readers check the hash.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    expectContinueHeader: false,
    requestHandler: new ProxyAwareHandler(proxy),
  });
}

/** Sends a request through the outbound proxy if that applies to its host, and otherwise directly. */
class ProxyAwareHandler extends NodeHttpHandler {
  constructor(private readonly proxy: ProxySettings | undefined) {
    super({ httpAgent: { maxSockets: MAX_SOCKETS }, httpsAgent: { maxSockets: MAX_SOCKETS } });
  }

  override async handle(...[request, options]: Parameters<NodeHttpHandler['handle']>) {
    const { method, protocol, hostname, port, path, query = {} } = request;
    const url = new URL(`${protocol}//${hostname}${port === undefined ? '' : `:${port}`}${path}`);
    url.search = buildQueryString(query);
    const proxy = proxyFor(url, this.proxy);
    if (proxy === undefined) return super.handle(request, options);
    const body = (request.body ?? '') as Buffer | string;
    const response = await requestThrough(proxy, {
      method,
      url,
      headers: Object.fromEntries(Object.entries(request.headers).map(([name, value]) => [name.toLowerCase(), value])),
      body: Buffer.isBuffer(body) ? body : Buffer.from(body),
      signal: (options?.abortSignal as AbortSignal | undefined) ?? new AbortController().signal,
    });
    const headers = Object.fromEntries(Object.entries(response.headers).map(([name, value]) => [name, String(value)]));
    return { response: new HttpResponse({ statusCode: response.statusCode ?? 0, headers, body: response }) };
  }
}
