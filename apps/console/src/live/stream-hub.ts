import { topicReader, TOPICS, type Topic } from './topics.js';

/**
 * How often each browser tab renews its subscription to the shared event stream. A tab that misses three renewals is
 * assumed to have crashed, and is unsubscribed.
 */
export const RENEW_EVERY_MS = 20_000;
const GATHER_MS = 100;
const RECONNECT_MS = 1_000;
/** A stream that is silent for this long is considered broken. Coordinators send a keepalive comment every 15 s. */
const SILENCE_MS = 40_000;

/**
 * How long the console slows down its updates after the coordinator reports a flood of events. During this time, it
 * asks for updates every 5 s instead of every 500 ms.
 */
const FLOOD_MS = 15_000;

export interface StreamUpdate {
  readonly isOpen: boolean;
  readonly topics: readonly Topic[];
}

/** Shares one event stream among any number of tabs, and closes it while no tab is watching. */
export class StreamHub {
  private readonly tabs = new Map<MessagePort, { baseUrl: string; renewedAtMs: number }>();
  private readonly gathered = new Set<Topic>();
  private stream: { url: string; stop: AbortController; isOpen: boolean } | undefined;
  private floodAtMs = -Infinity;

  /**
   * Connects a browser tab to the shared event stream. To subscribe, the tab posts the base URL
   * of its coordinator. To unsubscribe, it posts an empty string. The tab receives {@link StreamUpdate} messages.
   */
  connect(port: MessagePort): void {
    port.onmessage = ({ data: baseUrl }: MessageEvent<string>) => {
      const before = this.tabs.get(port)?.baseUrl;
      this.tabs.delete(port);
      if (baseUrl !== '') this.tabs.set(port, { baseUrl, renewedAtMs: Date.now() });
      this.settle();
      if (before === undefined && this.stream?.isOpen)
        port.postMessage({ isOpen: true, topics: TOPICS } satisfies StreamUpdate);
    };
  }

  private settle(): void {
    for (const [port, { renewedAtMs }] of this.tabs)
      if (Date.now() - renewedAtMs > 3 * RENEW_EVERY_MS) this.tabs.delete(port);
    const every = Date.now() - this.floodAtMs < FLOOD_MS ? '5s' : '500ms';
    const wanted = [...this.tabs.values()].map(({ baseUrl }) => `${baseUrl}/v1/events?every=${every}`);
    if (this.stream !== undefined && wanted.includes(this.stream.url)) return;
    this.stream?.stop.abort();
    this.stream = undefined;
    const url = wanted.at(-1);
    if (url !== undefined) void this.follow(url);
  }

  private async follow(url: string): Promise<void> {
    const stream = { url, stop: new AbortController(), isOpen: false };
    this.stream = stream;
    await readEvents(url, stream.stop, (topics) => {
      stream.isOpen = true;
      if (topics.includes('flood')) this.floodAtMs = Date.now();
      this.gather(topics);
      this.settle();
    }).catch(() => undefined);
    if (this.stream !== stream) return;
    this.stream = undefined;
    this.notifyTabs();
    setTimeout(() => this.settle(), RECONNECT_MS);
  }

  private gather(topics: readonly Topic[]): void {
    if (this.gathered.size === 0 && topics.length > 0) setTimeout(() => this.notifyTabs(), GATHER_MS);
    for (const topic of topics) this.gathered.add(topic);
  }

  private notifyTabs(): void {
    const update: StreamUpdate = { isOpen: this.stream !== undefined, topics: [...this.gathered] };
    this.gathered.clear();
    for (const port of this.tabs.keys()) port.postMessage(update);
  }
}

/**
 * Reads server-sent events, and reports the topics (kinds of data) that each event says have changed. Stops when the
 * stream ends, fails or goes silent.
 */
async function readEvents(
  url: string,
  stop: AbortController,
  onTopics: (topics: readonly Topic[]) => void,
): Promise<void> {
  const watch = () => setTimeout(() => stop.abort(), SILENCE_MS);
  let silence = watch();
  try {
    const { ok, body } = await fetch(url, {
      credentials: 'include',
      cache: 'no-store',
      signal: stop.signal,
    });
    if (!ok || body === null) return;
    // Events may have been missed while the stream was disconnected. Report every topic as changed, so that the tabs
    // reload all their data. The stream therefore never needs to resume from an earlier position.
    onTopics(TOPICS);
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    const topicsOf = topicReader();
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      clearTimeout(silence);
      silence = watch();
      onTopics(topicsOf(chunk.value));
    }
  } finally {
    clearTimeout(silence);
    stop.abort();
  }
}
