import { currentStep, type RunningStep } from '../core/attempt-scope.js';

/**
 * The promise of a durable step or wait, which knows who awaits it. It is a subclass, because `await` doesn't call `then`
 * on a plain Promise.
 */
export class DurablePromise<Value> extends Promise<Value> {
  static override readonly [Symbol.species] = Promise;
  isAwaited = false;
  private isHalted = false;
  private readonly awaitingSteps: RunningStep[] = [];

  // oxlint-disable-next-line unicorn/no-thenable
  override then<Fulfilled = Value, Rejected = never>(
    onFulfilled?: ((value: Value) => Fulfilled | PromiseLike<Fulfilled>) | null,
    onRejected?: ((reason: unknown) => Rejected | PromiseLike<Rejected>) | null,
  ): Promise<Fulfilled | Rejected> {
    this.isAwaited = true;
    const step = currentStep();
    if (this.isHalted) step?.abandon();
    else if (step !== undefined) this.awaitingSteps.push(step);
    return super.then(onFulfilled, onRejected);
  }

  /** Keeps a rejection from being reported as unhandled. The promise doesn't count as awaited. */
  allowUnhandled(): void {
    void super.then(undefined, () => undefined);
  }

  /** Notes that this promise will never settle. The steps that await it would never end, so they are abandoned. */
  halt(): void {
    this.isHalted = true;
    for (const step of this.awaitingSteps.splice(0)) step.abandon();
  }
}
