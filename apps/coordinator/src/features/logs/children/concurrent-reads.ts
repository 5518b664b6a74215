/** Reads several generators at once, and yields their items in the order of arrival. */
export class Interleaver<Item> {
  private readonly sources = new Set<AsyncGenerator<Item>>();
  /** The sources whose next result has arrived. Each source is at most one result ahead of the reader. */
  private readonly arrived: { source: AsyncGenerator<Item>; result: Promise<IteratorResult<Item>> }[] = [];
  private wake: () => void = () => undefined;

  /** Starts reading a source. Sources may be added while {@link items} is being read. */
  add(source: AsyncGenerator<Item>): void {
    this.sources.add(source);
    this.pull(source);
  }

  /** Yields items until all sources have ended or one has failed. Closes the remaining sources when it stops. */
  async *items(): AsyncGenerator<Item> {
    try {
      while (this.sources.size > 0) {
        const next = this.arrived.shift();
        if (next === undefined) {
          await new Promise<void>((resolve) => (this.wake = resolve));
          continue;
        }
        const result = await next.result;
        if (result.done === true) this.sources.delete(next.source);
        else {
          yield result.value;
          this.pull(next.source);
        }
      }
    } finally {
      for (const source of this.sources) close(source);
    }
  }

  private pull(source: AsyncGenerator<Item>): void {
    const result = source.next();
    const arrive = (): void => {
      this.arrived.push({ source, result });
      this.wake();
    };
    result.then(arrive, arrive);
  }
}

/**
 * Yields the items of one source after another. Up to `count` sources are started ahead of their turn, so that their
 * waits for a first item overlap.
 */
export async function* concatenated<Item>(
  sources: AsyncIterable<AsyncGenerator<Item>>,
  count: number,
): AsyncGenerator<Item> {
  const started: { source: AsyncGenerator<Item>; first: Promise<IteratorResult<Item>> }[] = [];
  async function* readUntil(left: number): AsyncGenerator<Item> {
    for (let [oldest] = started; oldest !== undefined && started.length > left; [oldest] = started) {
      const first = await oldest.first;
      if (first.done !== true) yield first.value;
      yield* oldest.source;
      started.shift();
    }
  }
  try {
    for await (const source of sources) {
      const first = source.next();
      // A failure is thrown when the source's turn comes. Until then, it must not count as unhandled.
      first.catch(() => undefined);
      started.push({ source, first });
      yield* readUntil(count - 1);
    }
    yield* readUntil(0);
  } finally {
    for (const { source } of started) close(source);
  }
}

/** Closes a generator without waiting, because it may be waiting for output. Nobody is left to hear of its failure. */
function close(source: AsyncGenerator<unknown>): void {
  source.return(undefined).catch(() => undefined);
}
