/** Runs the tasks of one key one after another, in the order of their arrival. */
export class KeyedLock {
  private readonly lastTasks = new Map<string, Promise<unknown>>();

  async run<Result>(key: string, task: () => Promise<Result>): Promise<Result> {
    const result = (this.lastTasks.get(key) ?? Promise.resolve()).then(task, task);
    this.lastTasks.set(key, result);
    try {
      return await result;
    } finally {
      if (this.lastTasks.get(key) === result) this.lastTasks.delete(key);
    }
  }

  /** Runs a task while it holds all of these keys. They are taken in one order, so that tasks can't deadlock. */
  runWithAll<Result>(keys: Iterable<string>, task: () => Promise<Result>): Promise<Result> {
    const sorted = [...new Set(keys)].sort();
    const runFrom = (index: number): Promise<Result> => {
      const key = sorted[index];
      return key === undefined ? task() : this.run(key, () => runFrom(index + 1));
    };
    return runFrom(0);
  }
}
