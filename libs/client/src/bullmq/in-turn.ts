/** The latest call of this process for each key. */
const latestCalls = new Map<string, Promise<unknown>>();

/** Runs the updates that share a key in the order of their calls, even if none is awaited. */
export async function inTurn<Result>(keys: readonly string[], update: () => Promise<Result>): Promise<Result> {
  const earlier = keys.flatMap((key) => latestCalls.get(key) ?? []);
  const result = earlier.length === 0 ? update() : Promise.allSettled(earlier).then(update);
  for (const key of keys) latestCalls.set(key, result);
  try {
    return await result;
  } finally {
    for (const key of keys) if (latestCalls.get(key) === result) latestCalls.delete(key);
  }
}
