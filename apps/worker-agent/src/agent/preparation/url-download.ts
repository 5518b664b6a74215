import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { type Clock, type Logger, readRetryAfterMs, sleep, type Timers } from '@synod/base';
import type { RemoteFile } from '@synod/jobs';
import { ProxyError, routeNote } from '@synod/outbound';
import { whileRoomLasts } from '@synod/storage';
import { REDIRECTS_MAX } from '@synod/wire/limits';
import { isShortage } from '../../shared/platform/errors.js';
import type { HttpRules } from '../../shared/protocol/guard-protocol.js';
import { openResponse, singleHeaders } from '../../shared/http/exchange.js';
import { isProxyUnusable, reasonWithRoute, statusText } from '../../shared/http/failure-reason.js';
import { privateAccessAfter, redirectTarget } from '../../shared/http/redirects.js';
import { errnoOf } from '../../shared/platform/platform.js';
import type { Download } from './download-cache.js';
import { PreparationError } from './errors.js';

export interface UrlDownloadOptions {
  readonly rules: HttpRules;
  /** The size of the largest file that is downloaded. */
  readonly maxBytes: number;
}

export interface UrlDownloadModules {
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly timers: Timers;
  readonly log: Logger;
}

/** How long a server may send nothing. A download as a whole is limited only by the job's timeout. */
export const STALL_TIMEOUT_MS = 30_000;
/** The pauses before the second and the third try, after a failure that may pass. */
const RETRY_DELAYS_MS: readonly number[] = [1_000, 2_000];
/** The longest `Retry-After` that is waited for. The attempt takes up its share of the worker meanwhile. */
const MAX_RETRY_AFTER_MS = 300_000;

/** Without `Accept-Encoding`, a server may compress the file, which changes its hash. */
const HEADERS = { 'user-agent': 'synod', 'accept-encoding': 'identity' };

const TRANSIENT_STATUSES: ReadonlySet<number> = new Set([408, 429, 500, 502, 503, 504]);
const TRANSIENT_ERRNOS: ReadonlySet<string> = new Set(['ECONNRESET', 'ECONNREFUSED', 'ETIMEDOUT', 'EAI_AGAIN']);

/** A failure of the server or the network. */
class ServerError extends Error {
  constructor(
    message: string,
    readonly isTransient = false,
    /** How long the server wants no further request. */
    readonly retryAfterMs = 0,
  ) {
    super(message);
  }
}

/** Downloads one file of a job's `fetch`, under the agent's rules for `http` tasks. */
export class UrlDownload implements Download {
  /**
   * The name covers the URL, so that a job gets a cached file only if it knows where the file came from. It also
   * covers the rules, so that an agent with stricter rules doesn't serve what it downloaded before.
   */
  readonly name: string;

  constructor(
    readonly file: Pick<RemoteFile, 'url' | 'sha256'>,
    readonly options: UrlDownloadOptions,
    readonly modules: UrlDownloadModules,
  ) {
    const { forbidPrivate, privateRedirects } = options.rules;
    const identity = JSON.stringify([file.url, file.sha256, forbidPrivate, privateRedirects]);
    this.name = `fetch-${createHash('sha256').update(identity).digest('hex')}`;
  }

  /** Rejects with `fetchFailed` if the server or the job is at fault. Errors of the disk or of an unusable proxy are passed on. */
  async writeTo(path: string, signal: AbortSignal): Promise<void> {
    const { url, sha256 } = this.file;
    for (let tries = 0; ; tries += 1) {
      try {
        await this.#tryOnce(path, signal);
        this.modules.log.info({ url: withoutQuery(url), sha256 }, 'fetched a file');
        return;
      } catch (error) {
        if (!(error instanceof ServerError)) throw error;
        const delayMs = error.isTransient ? RETRY_DELAYS_MS[tries] : undefined;
        if (delayMs === undefined) {
          const message = `cannot fetch ${withoutQuery(url)}: ${error.message}`;
          throw new PreparationError({ code: 'fetchFailed', url }, message);
        }
        await sleep(this.modules.timers, Math.max(delayMs, error.retryAfterMs), signal);
        signal.throwIfAborted();
      }
    }
  }

  async #tryOnce(path: string, signal: AbortSignal): Promise<void> {
    const connection = new AbortController();
    try {
      await writeFile(path, whileRoomLasts(path, this.#content(connection, signal), 'working'), { mode: 0o600 });
    } finally {
      connection.abort();
    }
  }

  /** Yields the file's content, and throws at the end if its hash is wrong. */
  async *#content(connection: AbortController, signal: AbortSignal): AsyncGenerator<Buffer> {
    const { timers } = this.modules;
    const watchForStall = () => timers.after(STALL_TIMEOUT_MS, () => connection.abort());
    const hash = createHash('sha256');
    const { rules } = this.options;
    const url = new URL(this.file.url);
    let encoding = 'identity';
    let cancelWatch = watchForStall();
    try {
      const response = await this.#follow(AbortSignal.any([signal, connection.signal]));
      this.#checkSize(Number(response.headers['content-length'] ?? 0));
      encoding = response.headers['content-encoding'] ?? encoding;
      let bytes = 0;
      for await (const chunk of response as AsyncIterable<Buffer>) {
        cancelWatch();
        bytes += chunk.length;
        this.#checkSize(bytes);
        hash.update(chunk);
        yield chunk;
        cancelWatch = watchForStall();
      }
      // A response without a length ends normally when its connection is closed.
      connection.signal.throwIfAborted();
    } catch (error) {
      signal.throwIfAborted();
      if (connection.signal.aborted) {
        throw new ServerError(`the server sent nothing for ${STALL_TIMEOUT_MS} ms${routeNote(url, rules.proxy)}`, true);
      }
      throw asServerError(error, url, rules);
    } finally {
      cancelWatch();
    }
    const actual = hash.digest('hex');
    if (actual !== this.file.sha256) {
      const note =
        encoding === 'identity'
          ? ''
          : `; the server sent it with Content-Encoding ${encoding.slice(0, 50)}, which is not decoded`;
      throw new ServerError(`its content has the sha256 ${actual}, but the job expects ${this.file.sha256}${note}`);
    }
  }

  /** Follows redirects, and resolves with the response that carries the file. */
  async #follow(signal: AbortSignal): Promise<IncomingMessage> {
    const { rules } = this.options;
    const request = { method: 'GET', headers: HEADERS, body: Buffer.alloc(0), rules };
    let url = new URL(this.file.url);
    let mayReachPrivate = (_address: string): boolean => !rules.forbidPrivate;
    for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects += 1) {
      const { response, from } = await openResponse({ ...request, url, mayReachPrivate }, signal).catch(
        (error: unknown) => {
          throw asServerError(error, url, rules);
        },
      );
      const { statusCode: status = 0, headers } = response;
      if (status === 200) return response;
      response.destroy();
      const target = redirectTarget(status, headers.location, url);
      if (target === undefined) throw this.#statusError(response, url);
      mayReachPrivate = privateAccessAfter({ url, from, target }, rules);
      url = target;
    }
    throw new ServerError(`it was redirected more than ${REDIRECTS_MAX} times`);
  }

  #statusError(response: IncomingMessage, url: URL): ServerError {
    const { statusCode: status = 0 } = response;
    const message = statusText(status, url, this.options.rules);
    if (!TRANSIENT_STATUSES.has(status)) return new ServerError(message);
    const waitMs = readRetryAfterMs(singleHeaders(response), this.modules.clock.wallMs()) ?? 0;
    if (waitMs <= MAX_RETRY_AFTER_MS) return new ServerError(message, true, waitMs);
    const wait = `the server asks for a pause of ${Math.ceil(waitMs / 1_000)} s`;
    return new ServerError(`${message}; ${wait}, and an agent waits at most ${MAX_RETRY_AFTER_MS / 1_000} s`);
  }

  #checkSize(bytes: number): void {
    const { maxBytes } = this.options;
    if (bytes > maxBytes)
      throw new ServerError(`it is larger than the ${maxBytes} bytes of this agent's --fetch-bytes`);
  }
}

/** Attributes an error of a request to the server, unless this host lacks a descriptor, memory or a usable proxy. */
function asServerError(error: unknown, url: URL, rules: HttpRules): unknown {
  if (error instanceof ServerError || isShortage(error) || isProxyUnusable(error)) return error;
  return new ServerError(reasonWithRoute(error, url, rules), isTransient(error));
}

function isTransient(error: unknown): boolean {
  if (error instanceof ProxyError && error.facts.code === 'proxyRefused')
    return TRANSIENT_STATUSES.has(error.facts.status);
  return TRANSIENT_ERRNOS.has(errnoOf(error));
}

/** Shortens a URL for messages and logs. Its query may be a signature that gives access to the file. */
function withoutQuery(url: string): string {
  const { origin, pathname } = new URL(url);
  return (origin + pathname).slice(0, 500);
}
