type Reject = (error: unknown) => void;

/** Lets middleware finish when the handler will never settle, for example because a durable wait has suspended it. */
export class Leaving {
  private rejecters: { deref(): Reject | undefined }[] = [];
  private hasLeft = false;

  /** `errorOf` returns the error that stands for the attempt's outcome. */
  constructor(private readonly errorOf: () => unknown) {}

  /** Settles as `work` does, or rejects when {@link leave} is called. */
  race<Value>(work: Value | PromiseLike<Value>): Promise<Value> {
    return new Promise<Value>((resolve, reject) => {
      this.rejecters.push({ deref: () => reject });
      Promise.resolve(work).then(resolve, reject);
      if (this.hasLeft) this.leave();
    });
  }

  leave(): void {
    this.hasLeft = true;
    for (const rejecter of this.rejecters.splice(0)) rejecter.deref()?.(this.errorOf());
  }

  /** Stops keeping the raced promises alive, so that an abandoned handler can become garbage: see `whenAbandoned`. */
  weaken(): void {
    const rejects = this.rejecters.map((rejecter) => rejecter.deref());
    this.rejecters = rejects.filter((reject) => reject !== undefined).map((reject) => new WeakRef(reject));
  }
}
