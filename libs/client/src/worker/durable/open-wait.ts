import type { RunningStep } from '../core/attempt-scope.js';

/**
 * A wait that is under way, and the steps that have ended beside it.
 *
 * Only the cluster knows whether the wait is over. So a step that ends is held until the wait's write has been repeated.
 * If the wait is over by then, the handler gets its outcome first. Otherwise the step's write names the wait as still
 * open, which puts the step first in the journal, and so in every replay.
 */
export class OpenWait {
  /** Whether the cluster has stored the wait. */
  hasBegun = false;
  private readonly releases = new Map<RunningStep, () => void>();

  constructor(
    readonly name: string,
    /** Whether steps ran when the wait's write was sent, or when its stored outcome was due. */
    public isRaced: boolean,
  ) {}

  get heldSteps(): RunningStep[] {
    return [...this.releases.keys()];
  }

  /** Resolves when the step may store its outcome, and give it to the handler. */
  hold(step: RunningStep): Promise<void> {
    return new Promise((release) => this.releases.set(step, release));
  }

  release(steps: readonly RunningStep[]): void {
    for (const step of steps) {
      this.releases.get(step)?.();
      this.releases.delete(step);
    }
  }
}
