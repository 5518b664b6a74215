import { StreamHub, RENEW_EVERY_MS, type StreamUpdate } from './stream-hub.js';
import { TOPICS } from './topics.js';

describe('stream hub', () => {
  let streams: { host: string; signal: AbortSignal; send: (text: string) => void }[];
  let hub: StreamHub;
  const open = () => streams.filter(({ signal }) => !signal.aborted).map(({ host }) => host);

  beforeEach(() => {
    jest.useFakeTimers();
    streams = [];
    hub = new StreamHub();
    jest.spyOn(globalThis, 'fetch').mockImplementation((url, init) => {
      const signal = init?.signal as AbortSignal;
      const start = (body: ReadableStreamDefaultController) => {
        signal.onabort = () => body.error(signal.reason);
        streams.push({ host: new URL(url as string).host, signal, send: (text) => body.enqueue(Buffer.from(text)) });
      };
      return Promise.resolve(new Response(new ReadableStream({ start })));
    });
  });
  afterEach(() => jest.useRealTimers().restoreAllMocks());

  function tab(origin: string) {
    const update: StreamUpdate[] = [];
    const port = { postMessage: (it: StreamUpdate) => update.push(it), onmessage: (_: { data: string }) => undefined };
    hub.connect(port as unknown as MessagePort);
    port.onmessage({ data: origin });
    return { update, renewSubscription: (data: string) => port.onmessage({ data }) };
  }

  it('notifies all tabs of a flood of events once, from one stream, wherever its chunks end', async () => {
    const tabs = [tab('http://a'), tab('http://a')];
    await jest.advanceTimersByTimeAsync(200);
    streams[0]?.send(`${'event: jobFinished\ndata: {"scheduleId":""}\n\n'.repeat(1_000)}event: wor`);
    streams[0]?.send('kerChanged\ndata: {}\n\n');
    await jest.advanceTimersByTimeAsync(200);
    expect(open()).toEqual(['a']);
    for (const { update } of tabs) expect(update.map(({ topics }) => topics)).toEqual([TOPICS, ['jobs', 'workers']]);
  });

  it('takes a slower stream while events are left out, and only then', async () => {
    tab('http://a');
    streams[0]?.send('event: changesOmitted\n');
    await jest.advanceTimersByTimeAsync(20_000);
    streams[1]?.send(': keep-alive\n');
    await jest.advanceTimersByTimeAsync(200);
    expect(jest.mocked(fetch).mock.calls.map(([url]) => (url as string).split('=')[1])).toEqual([
      '500ms',
      '5s',
      '500ms',
    ]);
    expect(open()).toEqual(['a']);
  });

  it('moves with its tabs, and ends when none is looked at', () => {
    const { renewSubscription } = tab('http://a');
    renewSubscription('http://b');
    expect(open()).toEqual(['b']);
    renewSubscription('');
    expect(open()).toEqual([]);
  });

  it('replaces a stream that fell silent, and forgets a tab that did', async () => {
    const { update } = tab('http://a');
    await jest.advanceTimersByTimeAsync(45_000);
    expect(update.map(({ isOpen }) => isOpen)).toEqual([true, false, true]);
    await jest.advanceTimersByTimeAsync(3 * RENEW_EVERY_MS);
    expect(open()).toEqual([]);
  });
});
