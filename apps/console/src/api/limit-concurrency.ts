/** Returns a function that runs at most `atOnce` tasks concurrently. Further tasks wait in arrival order. */
export function limitConcurrency(atOnce: number): <Result>(work: () => Promise<Result>) => Promise<Result> {
  const waiting: (() => void)[] = [];
  let free = atOnce;
  return async (work) => {
    if (free > 0) free -= 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await work();
    } finally {
      if (waiting.length === 0) free += 1;
      waiting.shift()?.();
    }
  };
}
