import { setImmediate } from 'node:timers/promises';
import type { ValueName } from '../values/value-streams.js';
import type { ValueCache } from './value-cache.js';
import { sinkInto, transferAborted, ValueTransferError } from './value-transfer.js';
import type { ValueSink } from './value-transfer.js';

/** Downloads a value in the name of one attempt, and checks its hash. */
type Download = (sink: ValueSink) => Promise<void>;

/** Lets the attempts of a worker share the values that any of them has downloaded, or is downloading. */
export class SharedDownloads {
  readonly #running = new Map<string, Promise<Uint8Array>>();

  constructor(private readonly cache: ValueCache) {}

  /** Writes a value to `sink`. A value for which the cache has no room is streamed, and takes no memory here. */
  async read(value: ValueName, sink: ValueSink, signal: AbortSignal, download: Download): Promise<void> {
    // A long replay from the cache must not hold up heartbeats and other attempts.
    await setImmediate();
    let bytes: Uint8Array | undefined;
    while (bytes === undefined) {
      if (signal.aborted) throw transferAborted();
      bytes = this.cache.get(value.sha256);
      if (bytes !== undefined) break;
      const running = this.#running.get(value.sha256);
      if (running === undefined && !this.cache.canLoad(value.sizeBytes)) return download(sink);
      bytes = await (running === undefined ? this.#start(value, download) : join(running, signal));
    }
    await sink.start();
    await sink.write(bytes);
  }

  #start({ sha256, sizeBytes }: ValueName, download: Download): Promise<Uint8Array> {
    const running = this.cache
      .load(sha256, sizeBytes, (bytes) => download(sinkInto(bytes)))
      .finally(() => this.#running.delete(sha256));
    this.#running.set(sha256, running);
    return running;
  }
}

/**
 * Waits for another attempt's download. Of its failures, only an outage applies to every attempt. After any other
 * failure, and when `signal` is aborted, this resolves with undefined.
 */
function join(running: Promise<Uint8Array>, signal: AbortSignal): Promise<Uint8Array | undefined> {
  return new Promise((resolve, reject) => {
    const leave = (): void => resolve(undefined);
    signal.addEventListener('abort', leave);
    void running
      .then(resolve, (error: unknown) => {
        if (error instanceof ValueTransferError && error.code === 'unavailable') reject(error);
        else leave();
      })
      .finally(() => signal.removeEventListener('abort', leave));
  });
}
