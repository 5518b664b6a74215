import { HANG_LIMIT_MS, SseParser } from '@synod/testkit';
import type { ReceivedEvent } from '@synod/testkit';
import { until } from './until.js';

/** How one stream ended: by its server, or by a broken connection. */
type Ended = 'closed' | 'broken';

/**
 * Server-sent events as a browser follows them: when its coordinator is lost, it comes back at the next one, with the id of the last event
 * that it got.
 */
export class ResumingEvents {
  private readonly parser = new SseParser();
  private readonly abort = new AbortController();
  readonly received: ReceivedEvent[] = [];
  /** Streams that were opened, and where. */
  readonly servers: string[] = [];

  constructor(
    /** As `http://host:port`; asked in this order, again and again. */
    private readonly bases: readonly string[],
    private readonly path: string,
  ) {}

  /** Reads until `isOver` says so of an event; resolves with all that came. */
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

  /** Resolves when so many events have come. */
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
