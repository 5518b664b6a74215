/**
 * Splits `total` into chunks of `size`, of which the last may be smaller, and runs `work` on them, `atOnce` at a time.
 */
export async function inParts(
  total: number,
  { size, atOnce }: { readonly size: number; readonly atOnce: number },
  work: (count: number) => Promise<unknown>,
): Promise<void> {
  let begun = 0;
  const goOn = async (): Promise<void> => {
    while (begun < total) {
      const count = Math.min(size, total - begun);
      begun += count;
      await work(count);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, goOn));
}
