/** The latest change for each key that has one under way. */
const latestChanges = new Map<string, Promise<unknown>>();

/** Runs the changes with one key in the order of their calls, even if none is awaited. */
export async function inTurn<Result>(key: string, change: () => Promise<Result>): Promise<Result> {
  const result = latestChanges.get(key)?.then(change, change) ?? change();
  latestChanges.set(key, result);
  try {
    return await result;
  } finally {
    if (latestChanges.get(key) === result) latestChanges.delete(key);
  }
}
