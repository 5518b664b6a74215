import { HANG_LIMIT_MS, SseParser } from '@synod/testkit';
import type { ReceivedEvent } from '@synod/testkit';
import { until } from './until.js';

/** How a stream ended: `closed` after the awaited event, or `broken` if the reader has to reconnect. */
type Ended = 'closed' | 'broken';

/**
 * Reads server-sent events as a browser does. When a coordinator fails, it reconnects to the next one and sends the id
 * of the last event received.
 */
export class ResumingEvents {
  private readonly parser = new SseParser();
  private readonly abort = new AbortController();
  readonly received: ReceivedEvent[] = [];
  /** The base URL of each stream that was opened, in order. */
  readonly servers: string[] = [];

  constructor(
    /** The coordinators' URLs, as `http://host:port`. They are tried round-robin. */
    private readonly bases: readonly string[],
    private readonly path: string,
  ) {}

  /** Reads until `isOver` returns true for an event, then returns all events received. */
  async follow(isOver: (event: ReceivedEvent) => boolean): Promise<readonly ReceivedEvent[]> {
    const timer = setTimeout(() => {
      this.abort.abort();
    }, HANG_LIMIT_MS);
    try {
      for (let turn = 0; ; turn += 1) {
        const base = this.bases[turn % this.bases.length] ?? '';
        if ((await this.readFrom(base, isOver)) === 'closed') return this.received;
      }
    } finally {
      clearTimeout(timer);
      this.abort.abort();
    }
  }

  /** Waits until at least `count` events have arrived. */
  async atLeast(count: number): Promise<void> {
    await until(`${String(count)} events`, () => (this.received.length >= count ? true : undefined));
  }

  private async readFrom(base: string, isOver: (event: ReceivedEvent) => boolean): Promise<Ended> {
    const { lastId } = this.parser;
    const headers = { accept: 'text/event-stream', ...(lastId === '' ? {} : { 'last-event-id': lastId }) };
    try {
      const response = await fetch(`${base}${this.path}`, { headers, signal: this.abort.signal });
      if (response.status === 503) return 'broken';
      if (response.status !== 200)
        throw new RefusedError(`${base}${this.path}: ${String(response.status)} ${await response.text()}`);
      this.servers.push(base);
      for await (const bytes of response.body as unknown as AsyncIterable<Uint8Array>) {
        for (const event of this.parser.take(bytes)) {
          if (event.event === 'problem') return 'broken';
          this.received.push(event);
          if (isOver(event)) return 'closed';
        }
      }
    } catch (error) {
      if (error instanceof RefusedError || this.abort.signal.aborted) throw error;
    }
    return 'broken';
  }
}

class RefusedError extends Error {}
