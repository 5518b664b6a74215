import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { see, Visitor } from '@synod/e2e';
import type { Browser } from 'playwright-core';

const EVENTS_PER_MS = 10;
const WRITE_EVERY_MS = 10;

/**
 * Records a coordinator's responses for the overview page and its event stream, and replays them without a coordinator.
 */
export class Recording {
  sentEvents = 0;
  listsServed = 0;
  private events: string[] = [];
  private readonly answers = new Map<string, { type: string; text: string }>();
  private readonly server = createServer(({ url = '' }, response) => this.answer(url, response));

  static async start(): Promise<Recording> {
    const recording = new Recording();
    await once(recording.server.listen(0, '127.0.0.1'), 'listening');
    return recording;
  }

  get base(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  async record(browser: Browser, base: string, work: () => Promise<unknown>): Promise<void> {
    const stop = new AbortController();
    const { body } = await fetch(`${base}/v1/events`, { signal: stop.signal });
    const chunks: Uint8Array[] = [];
    const reading = body
      ?.pipeTo(new WritableStream<Uint8Array>({ write: (chunk) => void chunks.push(chunk) }))
      .catch(() => undefined);
    await work();
    const visitor = await Visitor.of(browser);
    const urls = new Set([`${base}/v1/notifications`]);
    visitor.context.on('request', (request) => urls.add(request.url()));
    const page = await visitor.open(base);
    await see(page, 'Median wait', 'No schedule is late');
    urls.add(`${base}${await page.locator('meta[name=synod-stream]').getAttribute('content')}`);
    await visitor.context.close();
    stop.abort();
    await reading;
    this.events =
      Buffer.concat(chunks)
        .toString()
        .match(/^id: .*\nevent: .*\ndata: .*\n\n/gm) ?? [];
    if (this.events.length === 0) throw new Error('no event was recorded');
    for (const url of [...urls].filter((it) => !it.includes('/v1/events'))) {
      const answer = await fetch(url);
      this.answers.set(keyOf(url.slice(base.length)), {
        type: answer.headers.get('content-type') ?? '',
        text: await answer.text(),
      });
    }
  }

  close(): void {
    this.server.close().closeAllConnections();
  }

  private answer(url: string, response: ServerResponse): void {
    if (url.startsWith('/v1/events')) return this.replay(response);
    const found = this.answers.get(keyOf(url));
    if (found === undefined) return void response.writeHead(404).end();
    // Change the job ids in every list, so that the page redraws all rows, as it would under real load.
    const text = url.startsWith('/v1/jobs?')
      ? found.text.replaceAll('"jobId":"j', `$&${(this.listsServed += 1)}`)
      : found.text;
    response.writeHead(200, { 'content-type': found.type }).end(text);
  }

  /** Replays the events in a loop. A reader that can't keep up gets fewer events, which shows in `sentEvents`. */
  private replay(response: ServerResponse): void {
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    let lastMs = Date.now();
    const timer = setInterval(() => {
      const length = (Date.now() - lastMs) * EVENTS_PER_MS;
      lastMs += length / EVENTS_PER_MS;
      if (response.writableNeedDrain) return;
      response.write(Array.from({ length }, () => this.events[this.sentEvents++ % this.events.length]).join(''));
    }, WRITE_EVERY_MS);
    response.on('close', () => clearInterval(timer));
  }
}

function keyOf(url: string): string {
  return url.replace(/since=\d+/, '');
}
