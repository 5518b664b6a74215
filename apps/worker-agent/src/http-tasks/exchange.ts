import { lookup, type LookupAddress } from 'node:dns';
import { request as requestPlain, type ClientRequest, type IncomingMessage } from 'node:http';
import { request as requestSecure } from 'node:https';
import { isIP, type LookupFunction } from 'node:net';
import { isPrivateAddress } from './addresses.js';

export interface RequestOptions {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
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
  /** The address that answered. */
  readonly from: string;
}

/** The request's host is in a private network that the request may not reach. */
export class PrivateAddressError extends Error {
  constructor(host: string) {
    const options = '--http-private-redirects and --http-forbid-private';
    super(`${host} is in a private network, where this request may not go (see ${options} of the worker agent)`);
  }
}

/** Sends one request and reads the response. */
export function exchange(options: ExchangeOptions, signal: AbortSignal): Promise<Answer> {
  return sendRequest(options, signal, (response) => readAnswer(response, options.maxBodyBytes));
}

/** Sends one request, and resolves when the response's headers have arrived. The caller reads or destroys the body. */
export function openResponse(options: RequestOptions, signal: AbortSignal): Promise<IncomingMessage> {
  return sendRequest(options, signal, (response) => Promise.resolve(response));
}

/**
 * Sends one request on its own connection, and passes the response to `read`.
 *
 * It uses `node:http`, which can check the resolved address while connecting. The connection then goes to exactly the
 * address that was checked, which defeats DNS rebinding. `fetch` can't do that without another package, and it also
 * follows redirects and decompresses bodies by itself.
 */
function sendRequest<Result>(
  options: RequestOptions,
  signal: AbortSignal,
  read: (response: IncomingMessage) => Promise<Result>,
): Promise<Result> {
  const { method, url, body } = options;
  const mayReach = (address: string): boolean => !isPrivateAddress(address) || options.mayReachPrivate(address);
  // Set Content-Length explicitly. Node adds it only for POST, PUT and PATCH, so with other methods the server couldn't
  // tell where the body ends.
  const length = body.length === 0 ? {} : { 'content-length': String(body.length) };
  return new Promise((resolve, reject) => {
    const host = url.hostname.replace(/^\[|\]$/g, '');
    // Host names are checked against private addresses during their DNS lookup. A literal IP address has no lookup, so
    // check it here.
    if (isIP(host) !== 0 && !mayReach(host)) return reject(new PrivateAddressError(host));
    const send = url.protocol === 'https:' ? requestSecure : requestPlain;
    const call: ClientRequest = send(url, {
      method,
      headers: { ...options.headers, ...length },
      signal,
      agent: false,
      lookup: lookupWithin(mayReach),
      maxHeaderSize: 32 * 1024,
      // Accept responses from old servers that bend the protocol, such as by ending lines with LF. Lenient parsing
      // could confuse consecutive responses, but each connection here carries only one.
      insecureHTTPParser: true,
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
      read(response).then(resolve, reject);
    });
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

function readAnswer(response: IncomingMessage, maxBytes: number): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const pieces: Buffer[] = [];
    let size = 0;
    const { remoteAddress: from = '' } = response.socket;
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

function singleHeaders({ headers }: IncomingMessage): Record<string, string> {
  return Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [name, Array.isArray(value) ? value.join(', ') : (value ?? '')]),
  );
}
