import type { Timers } from '@synod/base';
import type { Parameter } from './route.js';

/** One event of a stream of server-sent events. */
export interface SseEvent {
  /** Where a client that comes back goes on: it sends this as `Last-Event-ID`. */
  readonly id?: string;
  readonly event?: string;
  /** Sent as one line of JSON; an event without data only moves the id. */
  readonly data?: unknown;
}

export const SSE_TYPE = 'text/event-stream';

/** Proxies close what is silent for longer. */
const KEEP_ALIVE_MS = 15_000;
/** After a break, a client waits so long before it comes back. */
const RETRY_MS = 1_000;

/**
 * Events as the text of a stream, with a comment now and then while there are none. A failure in the middle is told as an event
 * `problem`, and ends the stream: the client comes back with the id of the last event that it got.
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
      const next = new Next(iterator.next());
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
    // Its end comes when the signal aborts; nobody waits for it here.
    if (!isOver) void iterator.return?.().then(undefined, () => undefined);
  }
}

/** What is to come, waited for in parts. */
class Next<T> {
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

  /** Whether it came within this time. */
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

  /** What came; throws what was thrown. */
  result(): T {
    if (this.settled === undefined) throw new TypeError('it has not come yet');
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
  description: 'The id of the last event that was received: goes on behind it. Browsers send it by themselves.',
};
