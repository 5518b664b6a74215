import { warnOnce } from '../../warnings.js';

/** A promise that reports its use. It is a subclass, because `await` doesn't call `then` on a plain Promise. */
class WatchedPromise<Value> extends Promise<Value> {
  static override readonly [Symbol.species] = Promise;
  onUse: (() => void) | undefined;

  // oxlint-disable-next-line unicorn/no-thenable
  override then<Fulfilled = Value, Rejected = never>(
    onFulfilled?: ((value: Value) => Fulfilled | PromiseLike<Fulfilled>) | null,
    onRejected?: ((reason: unknown) => Rejected | PromiseLike<Rejected>) | null,
  ): Promise<Fulfilled | Rejected> {
    this.onUse?.();
    return super.then(onFulfilled, onRejected);
  }
}

/** Notices a wait without `await`, after which a handler would go on as if its signal had come. */
export class UnawaitedWaits {
  private readonly names = new Set<string>();

  /** The name of a wait whose promise nothing has used yet. */
  get first(): string | undefined {
    return this.names.values().next().value;
  }

  watch<Value>(name: string, wait: Promise<Value>): Promise<Value> {
    const watched = new WatchedPromise<Value>((resolve, reject) => void wait.then(resolve, reject));
    this.names.add(name);
    watched.onUse = () => this.names.delete(name);
    return watched;
  }
}

/**
 * Warns of a step that still ran when its handler returned. The job doesn't fail, because the loser of a `Promise.race`
 * outlives its handler too.
 */
export function warnOfUnawaitedStep(handlerName: string, stepName: string): void {
  warnOnce(
    'SYNOD_STEP_NOT_AWAITED',
    handlerName,
    `the handler ${handlerName} returned while its step "${stepName}" still ran, so an error of that step is ignored and no later step starts: await each step, and use Promise.all in place of forEach`,
  );
}
