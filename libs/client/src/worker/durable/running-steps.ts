import { AsyncLocalStorage } from 'node:async_hooks';
import { whenAbandoned } from '../abandoned-promise.js';

export interface RunningStep {
  readonly name: string;
  /** The promise of the step's function, while it is pending. */
  promise?: Promise<unknown> | undefined;
}

/** The step to which the running code belongs. It costs nothing in a process that never runs a step. */
const currentStep = new AsyncLocalStorage<RunningStep>();

/** The steps of one attempt that have started, and whose outcomes are not yet stored or given up. */
export class RunningSteps {
  private readonly steps = new Set<RunningStep>();

  constructor(private readonly onEnded: () => void) {}

  get isEmpty(): boolean {
    return this.steps.size === 0;
  }

  get first(): RunningStep | undefined {
    return this.steps.values().next().value;
  }

  get names(): string[] {
    return Array.from(this.steps, ({ name }) => name);
  }

  /** The running step whose function is calling this getter, directly or not. */
  get enclosing(): RunningStep | undefined {
    const step = currentStep.getStore();
    return step !== undefined && this.steps.has(step) ? step : undefined;
  }

  has(step: RunningStep): boolean {
    return this.steps.has(step);
  }

  /** Calls the step's function. The step counts as running until {@link end}. */
  start(step: RunningStep, run: () => unknown): Promise<unknown> {
    this.steps.add(step);
    step.promise = currentStep.run(step, async () => run());
    return step.promise;
  }

  end(step: RunningStep): void {
    step.promise = undefined;
    this.steps.delete(step);
    this.onEnded();
  }

  /**
   * Ends each running step once it is certain that its function will never settle. A function may be waiting for a
   * callback that has thrown, or for another step whose promise never settles.
   */
  endWhenAbandoned(): void {
    for (const step of this.steps) {
      if (step.promise !== undefined) whenAbandoned(step.promise, () => this.end(step));
      step.promise = undefined;
    }
  }
}
