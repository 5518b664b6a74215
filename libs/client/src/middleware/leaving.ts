/** Lets middleware finish when the handler will never settle, for example because a durable wait has suspended it. */
export class Leaving {
  private readonly rejecters: ((error: unknown) => void)[] = [];
  private hasLeft = false;

  /** `errorOf` returns the error that stands for the attempt's outcome. */
  constructor(private readonly errorOf: () => unknown) {}

  /** Settles as `work` does, or rejects when {@link leave} is called. */
  race<Value>(work: Value | PromiseLike<Value>): Promise<Value> {
    return new Promise<Value>((resolve, reject) => {
      this.rejecters.push(reject);
      Promise.resolve(work).then(resolve, reject);
      if (this.hasLeft) this.leave();
    });
  }

  leave(): void {
    this.hasLeft = true;
    for (const reject of this.rejecters.splice(0)) reject(this.errorOf());
  }
}
