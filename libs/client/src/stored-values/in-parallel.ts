/** How many transfers one call or one attempt has under way. */
const PARALLEL_TRANSFERS = 4;

/** Runs `transfer` for each item, a few at a time. Rejects with the first failure, and starts no more after it. */
export async function inParallel<Item>(
  items: Iterable<Item>,
  transfer: (item: Item) => Promise<unknown>,
): Promise<void> {
  const waiting = [...items].reverse();
  async function work(): Promise<void> {
    try {
      while (waiting.length > 0) await transfer(waiting.pop() as Item);
    } finally {
      waiting.length = 0;
    }
  }
  await Promise.all(Array.from({ length: PARALLEL_TRANSFERS }, work));
}
