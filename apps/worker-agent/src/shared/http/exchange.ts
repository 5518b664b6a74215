import { lookup, type LookupAddress } from 'node:dns';
import { request as requestPlain, type ClientRequest, type IncomingMessage } from 'node:http';
import { request as requestSecure } from 'node:https';
import { isIP, type LookupFunction } from 'node:net';
import { hostOf, proxyFor, refuseUpgrade, requestThrough } from '@synod/outbound';
import type { HttpRules } from '../protocol/guard-protocol.js';
import { isPrivateAddress, PrivateAddressError } from './addresses.js';
import { BEHIND_PROXY, checkProxiedDestination } from './proxied-destination.js';

export interface RequestOptions {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
  readonly rules: HttpRules;
  /** Whether the request may connect to this private address. */
  readonly mayReachPrivate: (address: string) => boolean;
}

export interface ExchangeOptions extends RequestOptions {
  /** The most bytes of the response body to read. */
  readonly maxBodyBytes: number;
}

export interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
  readonly truncated: boolean;
  /** The address that answered, or {@link BEHIND_PROXY}. */
  readonly from: string;
}

export interface OpenResponse {
  readonly response: IncomingMessage;
  /** The address that answered, or {@link BEHIND_PROXY}. */
  readonly from: string;
}

type ReadResponse<Result> = (opened: OpenResponse) => Promise<Result>;

const PARSER_OPTIONS = {
  maxHeaderSize: 32 * 1024,
  // Accept responses from old servers that bend the protocol, such as by ending lines with LF. Lenient parsing could
  // confuse consecutive responses, but each connection here carries only one.
  insecureHTTPParser: true,
};

/** Sends one request and reads the response. */
export function exchange(options: ExchangeOptions, signal: AbortSignal): Promise<Answer> {
  return sendRequest(options, signal, (opened) => readAnswer(opened, options.maxBodyBytes));
}

/** Sends one request, and resolves when the response's headers have arrived. The caller reads or destroys the body. */
export function openResponse(options: RequestOptions, signal: AbortSignal): Promise<OpenResponse> {
  return sendRequest(options, signal, (opened) => Promise.resolve(opened));
}

/** Sends one request on its own connection, and passes the response to `read`. */
async function sendRequest<Result>(
  options: RequestOptions,
  signal: AbortSignal,
  read: ReadResponse<Result>,
): Promise<Result> {
  const { method, url, body, rules } = options;
  // Set Content-Length explicitly. Node adds it only for POST, PUT and PATCH, so with other methods the server couldn't
  // tell where the body ends.
  const headers = body.length === 0 ? options.headers : { ...options.headers, 'content-length': String(body.length) };
  const proxy = proxyFor(url, rules.proxy);
  if (proxy === undefined) return sendDirectly({ ...options, headers }, signal, read);
  const checked = await checkProxiedDestination(hostOf(url), options.mayReachPrivate, signal);
  // A fixed address defeats DNS rebinding, but many proxies accept only names. So only the strictest rule insists on it.
  const address = rules.forbidPrivate ? checked : undefined;
  const response = await requestThrough(proxy, { method, url, headers, body, signal, address, ...PARSER_OPTIONS });
  return read({ response, from: BEHIND_PROXY });
}

/**
 * Sends a request without a proxy.
 *
 * It uses `node:http`, which can check the resolved address while connecting. The connection then goes to exactly the
 * address that was checked, which defeats DNS rebinding. `fetch` can't do that without another package, and it also
 * follows redirects and decompresses bodies by itself.
 */
function sendDirectly<Result>(
  options: RequestOptions,
  signal: AbortSignal,
  read: ReadResponse<Result>,
): Promise<Result> {
  const { method, url, headers, body } = options;
  const mayReach = (address: string): boolean => !isPrivateAddress(address) || options.mayReachPrivate(address);
  return new Promise((resolve, reject) => {
    const host = hostOf(url);
    // Host names are checked against private addresses during their DNS lookup. A literal IP address has no lookup, so
    // check it here.
    if (isIP(host) !== 0 && !mayReach(host)) return reject(new PrivateAddressError(host));
    const send = url.protocol === 'https:' ? requestSecure : requestPlain;
    const call: ClientRequest = send(url, {
      method,
      headers,
      signal,
      agent: false,
      lookup: lookupWithin(mayReach),
      ...PARSER_OPTIONS,
    });
    let answer: IncomingMessage | undefined;
    call.on('error', (error) => {
      // Ignore an error that comes after the complete response. Some servers cause one by sending extra bytes, such as
      // a body in reply to HEAD.
      if (answer?.complete !== true) reject(error);
    });
    call.on('socket', (socket) =>
      socket.once('connect', () => {
        const { remoteAddress = '' } = socket;
        if (!mayReach(remoteAddress)) call.destroy(new PrivateAddressError(remoteAddress));
      }),
    );
    call.on('response', (response) => {
      answer = response;
      read({ response, from: response.socket.remoteAddress ?? '' }).then(resolve, reject);
    });
    refuseUpgrade(call, reject);
    call.end(body);
  });
}

function lookupWithin(mayReach: (address: string) => boolean): LookupFunction {
  return (hostname, options, callback) => {
    lookup(hostname, { ...options, all: true }, (error, found: LookupAddress[]) => {
      if (error !== null) return callback(error, []);
      const allowed = found.filter(({ address }) => mayReach(address));
      const [first] = allowed;
      if (first === undefined) return callback(new PrivateAddressError(hostname), []);
      if (options.all === true) callback(null, allowed);
      else callback(null, first.address, first.family);
    });
  };
}

function readAnswer({ response, from }: OpenResponse, maxBytes: number): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const pieces: Buffer[] = [];
    let size = 0;
    const finish = (truncated: boolean): void => {
      const body = Buffer.concat(pieces).subarray(0, maxBytes);
      resolve({ status: response.statusCode ?? 0, headers: singleHeaders(response), body, truncated, from });
    };
    response.on('data', (chunk: Buffer) => {
      pieces.push(chunk);
      size += chunk.length;
      if (size <= maxBytes) return;
      finish(true);
      response.destroy();
    });
    response.on('end', () => finish(false));
    response.on('error', reject);
  });
}

export function singleHeaders({ headers }: IncomingMessage): Record<string, string> {
  return Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [name, Array.isArray(value) ? value.join(', ') : (value ?? '')]),
  );
}
