import type { Timers } from '@synod/base';
import type { Parameter } from './route.js';

/** One server-sent event. */
export interface SseEvent {
  /** The position to resume from. A reconnecting client sends it as `Last-Event-ID`. */
  readonly id?: string;
  readonly event?: string;
  /**
   * The event's payload, sent as one line of JSON. An event without a payload only updates the client's last event id.
   */
  readonly data?: unknown;
}

export const SSE_TYPE = 'text/event-stream';

/** How often an idle stream sends a comment, so that proxies don't close the connection. */
const KEEP_ALIVE_MS = 15_000;
/** How long a client waits before it reconnects. */
const RETRY_MS = 1_000;

/**
 * Formats events as a server-sent event stream, with keep-alive comments while it is idle. A failure is sent as a
 * `problem` event and ends the stream. The client then reconnects with the id of the last event that it received.
 */
export async function* sseText(
  events: AsyncIterable<SseEvent>,
  modules: { readonly timers: Timers; readonly problem: (error: unknown) => unknown; readonly signal: AbortSignal },
): AsyncGenerator<string> {
  yield `retry: ${String(RETRY_MS)}\n\n`;
  const iterator = events[Symbol.asyncIterator]();
  let isOver = false;
  try {
    for (;;) {
      const next = new PendingResult(iterator.next());
      while (!(await next.within(KEEP_ALIVE_MS, modules.timers))) yield ': keep-alive\n\n';
      const result = next.result();
      isOver = result.done === true;
      if (result.done === true) return;
      yield textOf(result.value);
    }
  } catch (error) {
    isOver = true;
    if (!modules.signal.aborted) yield textOf({ event: 'problem', data: modules.problem(error) });
  } finally {
    // Close the iterator of events, but don't await the result. The iterator finishes closing only after the HTTP
    // request has been aborted.
    if (!isOver) void iterator.return?.().then(undefined, () => undefined);
  }
}

/** Wraps a promise so that it can be awaited repeatedly, each time with a timeout. */
class PendingResult<T> {
  private settled: (() => T) | undefined;
  private wake: () => void = () => undefined;

  constructor(promise: Promise<T>) {
    const settle = (result: () => T): void => {
      this.settled = result;
      this.wake();
    };
    promise.then(
      (value) => {
        settle(() => value);
      },
      (error: unknown) => {
        settle(() => {
          throw error;
        });
      },
    );
  }

  /** Waits up to `timeMs`, and returns whether the promise has settled. */
  async within(timeMs: number, timers: Timers): Promise<boolean> {
    if (this.settled === undefined) {
      await new Promise<void>((resolve) => {
        const cancel = timers.after(timeMs, resolve);
        this.wake = () => {
          cancel();
          resolve();
        };
      });
    }
    return this.settled !== undefined;
  }

  /** Returns the settled promise's value, or throws its error. */
  result(): T {
    if (this.settled === undefined) throw new TypeError('the promise has not settled yet');
    return this.settled();
  }
}

function textOf({ id, event, data }: SseEvent): string {
  const lines = [
    ...(id === undefined ? [] : [`id: ${id}`]),
    ...(event === undefined ? [] : [`event: ${event}`]),
    ...(data === undefined ? [] : [`data: ${JSON.stringify(data)}`]),
  ];
  return `${lines.join('\n')}\n\n`;
}

export const SSE_SCHEMA = { type: 'string' };

export const LAST_EVENT_ID: Parameter = {
  schema: { type: 'string', maxLength: 200 },
  description:
    'The id of the last event received. The stream resumes after that event. Browsers send this header automatically.',
};
