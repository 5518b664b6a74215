import { useLayoutEffect, useState } from 'preact/hooks';
import { current } from '../api/coordinators.js';
import { isPassing, messageOf } from '../api/problem.js';
import { changesSent, read } from '../api/requests.js';
import { isWatching, onChanges } from './changes.js';
import { Pacer, type Pace } from './pacer.js';
import type { Topic } from './topics.js';

/** With both, the data is from before the error. */
export interface Live<Data> {
  readonly data?: Data | undefined;
  readonly error?: string | undefined;
}

interface Options<Data> extends Partial<Pace> {
  /** For what is more than one GET. The key must then name all that it depends on. */
  readonly load?: (stop: AbortSignal) => Promise<Data>;
}

/** The answer for a path, kept fresh while the tab is looked at. Without a key nothing is asked. */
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
        if (!isPassing(error)) data = undefined;
      }
      if (!stop.signal.aborted) setState({ key, data, error: error === undefined ? undefined : messageOf(error) });
      return !isPassing(error);
    };
    const pacer = new Pacer(refresh, { busyMs, idleMs });
    let origin = current.peek();
    // A subscriber is called at once, which makes the first request.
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

/** The same for a POST that changes nothing. Without a body nothing is asked. */
export function useAsked<Data>(path: string, body: object | undefined, topics: readonly Topic[] = []): Live<Data> {
  return useLive(body && path + JSON.stringify(body), topics, {
    idleMs: Infinity,
    load: (stop) => read<Data>(path, stop, body),
  });
}
