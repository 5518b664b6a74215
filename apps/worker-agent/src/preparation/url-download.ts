import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import type { Logger, Timers } from '@synod/base';
import type { RemoteFile } from '@synod/jobs';
import { REDIRECTS_MAX } from '@synod/wire/limits';
import { isShortage } from '../guard/errors.js';
import type { HttpRules } from '../guard/guard-protocol.js';
import { openResponse } from '../http-tasks/exchange.js';
import { reasonOf } from '../http-tasks/failure-reason.js';
import { privateAccessAfter, redirectTarget } from '../http-tasks/redirects.js';
import { errnoOf } from '../platform/platform.js';
import type { Download } from './download-cache.js';
import { PreparationError } from './errors.js';

export interface UrlDownloadOptions {
  readonly rules: HttpRules;
  /** The size of the largest file that is downloaded. */
  readonly maxBytes: number;
}

/** How long a server may send nothing. A download as a whole is limited only by the job's timeout. */
export const STALL_TIMEOUT_MS = 30_000;
/** The pauses before the second and the third try, after a failure that may pass. */
const RETRY_DELAYS_MS: readonly number[] = [1_000, 2_000];

const TRANSIENT_STATUSES: ReadonlySet<number> = new Set([408, 429, 500, 502, 503, 504]);
const TRANSIENT_ERRNOS: ReadonlySet<string> = new Set(['ECONNRESET', 'ECONNREFUSED', 'ETIMEDOUT', 'EAI_AGAIN']);

/** A failure of the server or the network. */
class ServerError extends Error {
  constructor(
    message: string,
    readonly isTransient = false,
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
    readonly modules: { readonly timers: Timers; readonly log: Logger },
  ) {
    const { forbidPrivate, privateRedirects } = options.rules;
    const identity = JSON.stringify([file.url, file.sha256, forbidPrivate, privateRedirects]);
    this.name = `fetch-${createHash('sha256').update(identity).digest('hex')}`;
  }

  /** Rejects with `fetchFailed` if the server or the job is at fault. Errors of the disk are passed on. */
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
        await pause(delayMs, this.modules.timers, signal);
      }
    }
  }

  async #tryOnce(path: string, signal: AbortSignal): Promise<void> {
    const connection = new AbortController();
    try {
      await writeFile(path, this.#content(connection, signal), { mode: 0o600 });
    } finally {
      connection.abort();
    }
  }

  /** Yields the file's content, and throws at the end if its hash is wrong. */
  async *#content(connection: AbortController, signal: AbortSignal): AsyncGenerator<Buffer> {
    const { timers } = this.modules;
    const watchForStall = () => timers.after(STALL_TIMEOUT_MS, () => connection.abort());
    const hash = createHash('sha256');
    let cancelWatch = watchForStall();
    try {
      const response = await this.#follow(AbortSignal.any([signal, connection.signal]));
      this.#checkSize(Number(response.headers['content-length'] ?? 0));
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
      if (connection.signal.aborted) throw new ServerError(`the server sent nothing for ${STALL_TIMEOUT_MS} ms`, true);
      throw asServerError(error);
    } finally {
      cancelWatch();
    }
    const actual = hash.digest('hex');
    if (actual !== this.file.sha256) {
      throw new ServerError(`its content has the sha256 ${actual}, but the job expects ${this.file.sha256}`);
    }
  }

  /** Follows redirects, and resolves with the response that carries the file. */
  async #follow(signal: AbortSignal): Promise<IncomingMessage> {
    const { rules } = this.options;
    const request = { method: 'GET', headers: { 'user-agent': 'synod' }, body: Buffer.alloc(0) };
    let url = new URL(this.file.url);
    let mayReachPrivate = (_address: string): boolean => !rules.forbidPrivate;
    for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects += 1) {
      const response = await openResponse({ ...request, url, mayReachPrivate }, signal);
      const { statusCode: status = 0, headers, socket } = response;
      if (status === 200) return response;
      const from = socket.remoteAddress ?? '';
      response.destroy();
      const target = redirectTarget(status, headers.location, url);
      if (target === undefined) throw new ServerError(`HTTP status ${status}`, TRANSIENT_STATUSES.has(status));
      mayReachPrivate = privateAccessAfter({ url, from, target }, rules);
      url = target;
    }
    throw new ServerError(`it was redirected more than ${REDIRECTS_MAX} times`);
  }

  #checkSize(bytes: number): void {
    const { maxBytes } = this.options;
    if (bytes > maxBytes)
      throw new ServerError(`it is larger than the ${maxBytes} bytes of this agent's --fetch-bytes`);
  }
}

/** Attributes an error of a request to the server, unless this host had no descriptor or memory for the request. */
function asServerError(error: unknown): unknown {
  if (error instanceof ServerError || isShortage(error)) return error;
  return new ServerError(reasonOf(error), TRANSIENT_ERRNOS.has(errnoOf(error)));
}

/** Shortens a URL for messages and logs. Its query may be a signature that gives access to the file. */
function withoutQuery(url: string): string {
  const { origin, pathname } = new URL(url);
  return (origin + pathname).slice(0, 500);
}

/** Resolves after the delay, or rejects when the signal aborts. */
function pause(delayMs: number, timers: Timers, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  return new Promise((resolve, reject) => {
    const onAbort = () => {
      cancel();
      reject(signal.reason as Error);
    };
    const cancel = timers.after(delayMs, () => {
      signal.removeEventListener('abort', onAbort);
      resolve();
    });
    signal.addEventListener('abort', onAbort, { once: true });
  });
}
