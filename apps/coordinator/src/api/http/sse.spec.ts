import { SseParser, VirtualClock } from '@synod/testkit';
import { advance, settled } from '../../testing/basics.spec-support.js';
import { sseText } from './sse.js';
import type { SseEvent } from './sse.js';

/** An event stream that the test feeds. It collects the text that the reader receives. */
class TestStream {
  readonly clock = new VirtualClock();
  readonly abort = new AbortController();
  readonly texts: string[] = [];
  readonly text: AsyncGenerator<string>;
  left = false;
  private give: (event: SseEvent | Error | undefined) => void = () => undefined;

  constructor() {
    const modules = { timers: this.clock, signal: this.abort.signal, problem: (error: unknown) => String(error) };
    this.text = sseText(this.events(), modules);
  }

  private async *events(): AsyncGenerator<SseEvent> {
    try {
      for (;;) {
        const next = await new Promise<SseEvent | Error | undefined>((resolve) => (this.give = resolve));
        if (next instanceof Error) throw next;
        if (next === undefined) return;
        yield next;
      }
    } finally {
      this.left = true;
    }
  }

  async next(event: SseEvent | Error | undefined): Promise<void> {
    await settled();
    this.give(event);
    await settled();
  }

  async read(): Promise<void> {
    for await (const text of this.text) this.texts.push(text);
    this.texts.push('over');
  }
}

describe('server-sent events', () => {
  it('are formatted as browsers expect, with keep-alive comments while the stream is idle', async () => {
    const stream = new TestStream();
    const reading = stream.read();
    await stream.next({ id: 'a', event: 'made', data: { text: 'two\nlines, ü' } });
    await advance(stream.clock, 46_000, 1_000);
    await stream.next({ id: 'b' });
    await stream.next(undefined);
    await reading;
    const parser = new SseParser();
    expect(parser.take(Buffer.from(stream.texts.join('')))).toEqual([
      { id: 'a', event: 'made', data: '{"text":"two\\nlines, ü"}' },
    ]);
    expect(stream.texts.filter((text) => text.startsWith(': '))).toHaveLength(3);
    expect(stream.texts[0]).toMatch(/^retry: \d+\n\n$/);
    expect(stream.texts.slice(-2)).toEqual(['id: b\n\n', 'over']);
  });

  it('a failure is sent as an event, and ends the stream', async () => {
    const stream = new TestStream();
    const reading = stream.read();
    await stream.next({ id: 'a', data: 1 });
    await stream.next(new Error('lost'));
    await reading;
    expect(stream.texts.slice(-2)).toEqual(['event: problem\ndata: "Error: lost"\n\n', 'over']);
  });

  it('a reader that disconnects closes the event source', async () => {
    const stream = new TestStream();
    await stream.text.next();
    const waiting = stream.text.next();
    await stream.next({ id: 'a', data: 1 });
    await waiting;
    await stream.text.return(undefined);
    await settled();
    expect(stream.left).toBe(true);
  });
});
