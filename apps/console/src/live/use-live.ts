import { useLayoutEffect, useState } from 'preact/hooks';
import { current } from '../api/coordinators.js';
import { isTransient, messageOf } from '../api/problem.js';
import { changesSent, read } from '../api/requests.js';
import { isWatching, onChanges } from './changes.js';
import { Pacer, type Pace } from './pacer.js';
import type { Topic } from './topics.js';

/** The result of a live query. If both fields are set, `data` is from the last success before the error. */
export interface Live<Data> {
  readonly data?: Data | undefined;
  readonly error?: string | undefined;
}

interface Options<Data> extends Partial<Pace> {
  /**
   * A custom loader, for data that needs more than a single GET. Changing the `key` passed to `useLive` is what
   * triggers a reload with new inputs, so that key must include every input of the loader.
   */
  readonly load?: (stop: AbortSignal) => Promise<Data>;
  /** Returns true while the data can change without an event. It is then reloaded every `busyMs`. */
  readonly changesSilently?: (data: Data) => boolean;
}

/**
 * Fetches the API path `key` and keeps the result up to date while the tab is visible. An undefined key fetches
 * nothing.
 */
export function useLive<Data>(
  key: string | undefined,
  topics: readonly Topic[],
  options: Options<Data> = {},
): Live<Data> {
  const [state, setState] = useState<Live<Data> & { key?: string }>({});
  useLayoutEffect(() => {
    if (key === undefined) return undefined;
    const { busyMs = 5_000, idleMs = 30_000, load = (signal) => read<Data>(key, signal) } = options;
    const stop = new AbortController();
    let data: Data | undefined;
    const refresh = async (): Promise<boolean> => {
      let error: unknown;
      try {
        data = await load(stop.signal);
      } catch (thrown) {
        error = thrown;
        if (!isTransient(error)) data = undefined;
      }
      if (!stop.signal.aborted) setState({ key, data, error: error === undefined ? undefined : messageOf(error) });
      if (data !== undefined && options.changesSilently?.(data)) pacer.later();
      return !isTransient(error);
    };
    const pacer = new Pacer(refresh, { busyMs, idleMs });
    let origin = current.peek();
    // `subscribe` calls its listener immediately, and that triggers the first request.
    const ends = [
      changesSent.subscribe(() => pacer.now()),
      isWatching.subscribe((isActive) => pacer.setActive(isActive)),
      current.subscribe((now) => {
        if (now !== origin && isWatching.peek() && topics.length > 0) pacer.now();
        origin = now;
      }),
      onChanges((changed) => {
        if (!changed.some((topic) => topics.includes(topic))) return;
        if (changed.includes('flood')) pacer.later();
        else pacer.soon();
      }),
    ];
    return () => {
      for (const end of ends) end();
      pacer.stop();
      stop.abort();
    };
  }, [key]);
  return state.key === key ? state : {};
}

/** Like `useLive`, for a read-only POST request. An undefined body fetches nothing. */
export function useLivePost<Data>(path: string, body: object | undefined, topics: readonly Topic[] = []): Live<Data> {
  return useLive(body && path + JSON.stringify(body), topics, {
    idleMs: Infinity,
    load: (stop) => read<Data>(path, stop, body),
  });
}
