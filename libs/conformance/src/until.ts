import type { NodeStore, StoreHealth } from '@synod/discovery';
import { HANG_LIMIT_MS } from '@synod/testkit';

/** Subscribes with `follow` and resolves with the first value that satisfies `wanted`. */
export function until<T>(
  what: string,
  follow: (listener: (value: T) => void) => () => void,
  wanted: (value: T) => boolean,
): Promise<T> {
  return new Promise((resolve, reject) => {
    let last: T | undefined;
    const late = setTimeout(() => {
      end?.();
      reject(new Error(`${what}: not within ${HANG_LIMIT_MS} ms; last was ${JSON.stringify(last)}`));
    }, HANG_LIMIT_MS);
    let done = false;
    const end: (() => void) | undefined = follow((value) => {
      last = value;
      if (done || !wanted(value)) return;
      done = true;
      clearTimeout(late);
      // Unsubscribe in a microtask, because the listener may be called before `follow` has returned `end`.
      queueMicrotask(() => end?.());
      resolve(value);
    });
  });
}

/** Resolves with the store's health as soon as it satisfies `wanted`, which may be immediately. */
export function untilHealth(
  store: NodeStore,
  what: string,
  wanted: (health: StoreHealth) => boolean,
): Promise<StoreHealth> {
  const follow = (listener: (health: StoreHealth) => void) => {
    listener(store.health());
    return store.onHealth(listener);
  };
  return until(what, follow, wanted);
}
