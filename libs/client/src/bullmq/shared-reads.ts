interface Round<Result> {
  readonly result: Promise<Result>;
  hasStarted: boolean;
}

/**
 * Lets callers that read the same thing at about the same time share one request. A caller never joins a request that has
 * started, but the one after it. So each caller sees every change that was made before its call.
 */
export class SharedReads<Result> {
  private readonly latestRounds = new Map<string, Round<Result>>();

  read(key: string, request: () => Promise<Result>): Promise<Result> {
    const latest = this.latestRounds.get(key);
    if (latest && !latest.hasStarted) return latest.result;
    const start = async (): Promise<Result> => {
      round.hasStarted = true;
      try {
        return await request();
      } finally {
        if (this.latestRounds.get(key) === round) this.latestRounds.delete(key);
      }
    };
    const previous: Promise<unknown> = latest?.result ?? Promise.resolve();
    const round: Round<Result> = { result: previous.then(start, start), hasStarted: false };
    this.latestRounds.set(key, round);
    return round.result;
  }
}
