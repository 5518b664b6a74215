import { lookup, type LookupAddress } from 'node:dns';
import { request as requestPlain, type ClientRequest, type IncomingMessage } from 'node:http';
import { request as requestSecure } from 'node:https';
import { isIP, type LookupFunction } from 'node:net';
import { isPrivateAddress } from './addresses.js';

export interface ExchangeOptions {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
  /** Whether it may go to this address, in a private network. */
  readonly mayReachPrivate: (address: string) => boolean;
  /** Of the answer's body; the rest is not read. */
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

/** The address that a name leads to is in a private network. */
export class PrivateAddressError extends Error {
  constructor(host: string) {
    const options = '--http-private-redirects and --http-forbid-private';
    super(`${host} is in a private network, where this request may not go (see ${options} of the worker agent)`);
  }
}

/**
 * One request and its answer, on a connection of its own. Node's own client, because it lets the addresses be chosen at the
 * moment of connecting: a name is looked up once, and the connection goes to an address that was looked at, so that a name
 * which is answered differently the next time (DNS rebinding) leads nowhere else. Its `fetch` can't be told so without another
 * package, follows redirects by itself, and unpacks what it gets.
 */
export function exchange(options: ExchangeOptions, signal: AbortSignal): Promise<Answer> {
  const { method, url, body } = options;
  const mayReach = (address: string): boolean => !isPrivateAddress(address) || options.mayReachPrivate(address);
  // Node says it for POST, PUT and PATCH only, and sends the body of others with nothing that tells where it ends.
  const length = body.length === 0 ? {} : { 'content-length': String(body.length) };
  return new Promise((resolve, reject) => {
    const host = url.hostname.replace(/^\[|\]$/g, '');
    // An address is not looked up.
    if (isIP(host) !== 0 && !mayReach(host)) return reject(new PrivateAddressError(host));
    const send = url.protocol === 'https:' ? requestSecure : requestPlain;
    const call: ClientRequest = send(url, {
      method,
      headers: { ...options.headers, ...length },
      signal,
      agent: false,
      lookup: lookupWithin(mayReach),
      maxHeaderSize: 32 * 1024,
      // Old servers end lines by LF alone, or send what is not quite HTTP. Since a connection has one answer, none is taken for another.
      insecureHTTPParser: true,
    });
    let answer: IncomingMessage | undefined;
    call.on('error', (error) => {
      // Some send more than they announced, such as a body after HEAD: the answer is whole all the same.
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
      readAnswer(response, options.maxBodyBytes).then(resolve, reject);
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
