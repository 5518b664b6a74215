const PARALLEL_REQUESTS = 64;

export async function collect<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}

/** Returns the first `count` items, without asking for the one after them. `count` must be at least 1. */
export async function take<Item>(items: AsyncIterable<Item>, count: number): Promise<Item[]> {
  const taken: Item[] = [];
  for await (const item of items) {
    if (taken.push(item) >= count) break;
  }
  return taken;
}

/** Returns a range as BullMQ gives it: `end` is inclusive, and negative positions count from the end. */
export function rangeOf<Item>(items: readonly Item[], start: number, end: number): Item[] {
  return items.slice(start, end === -1 ? undefined : end + 1);
}

export function* chunksOf<Item>(items: readonly Item[], size: number): Generator<Item[]> {
  for (let start = 0; start < items.length; start += size) yield items.slice(start, start + size);
}

/** Like `Promise.all` over `map`, with a limit on the requests that are under way. */
export async function mapInParallel<Item, Result>(
  items: readonly Item[],
  request: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const chunk of chunksOf(items, PARALLEL_REQUESTS)) results.push(...(await Promise.all(chunk.map(request))));
  return results;
}
