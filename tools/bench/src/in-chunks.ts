/**
 * Splits `total` items into chunks of `size` items, and calls `work` for each chunk. The last chunk may be smaller. At
 * most `atOnce` calls run concurrently.
 */
export async function inChunks(
  total: number,
  { size, atOnce }: { readonly size: number; readonly atOnce: number },
  work: (count: number) => Promise<unknown>,
): Promise<void> {
  let started = 0;
  const runChunks = async (): Promise<void> => {
    while (started < total) {
      const count = Math.min(size, total - started);
      started += count;
      await work(count);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, runChunks));
}
