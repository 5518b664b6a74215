/** The latest call of this process for each key. */
const latestCalls = new Map<string, Promise<unknown>>();

/** Runs the updates with one key in the order of their calls, even if none is awaited. */
export async function inTurn<Result>(key: string, update: () => Promise<Result>): Promise<Result> {
  const result = latestCalls.get(key)?.then(update, update) ?? update();
  latestCalls.set(key, result);
  try {
    return await result;
  } finally {
    if (latestCalls.get(key) === result) latestCalls.delete(key);
  }
}
