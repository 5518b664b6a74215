/**
 * Splits items into batches of at most `maxBytes`, keeping their order. A larger item gets a batch of its own. Items
 * are read on demand, and only one beyond the batch that is yielded.
 */
export function* splitBySize<Item>(
  items: Iterable<Item>,
  maxBytes: number,
  bytesOf: (item: Item) => number,
): Generator<Item[], void, undefined> {
  let batch: Item[] = [];
  let batchBytes = 0;
  for (const item of items) {
    const bytes = bytesOf(item);
    if (batch.length > 0 && batchBytes + bytes > maxBytes) {
      yield batch;
      batch = [];
      batchBytes = 0;
    }
    batch.push(item);
    batchBytes += bytes;
  }
  if (batch.length > 0) yield batch;
}
