import { nextTurn } from './next-turn.js';
import { Halt, type RunState } from './run-state.js';

/**
 * Keeps a job from succeeding when its handler has returned without awaiting its steps, as after `forEach` with an
 * async function. The loser of a `Promise.race` outlives its handler too, and rightly starts no further step. But a race
 * is decided only when one durable call ends while another is open, so without such an end there is no loser.
 */
export class OpenCalls {
  /** The names of the calls that have no outcome yet, or will never have one. */
  private readonly names = new Set<string>();
  private mayHaveLoser = false;

  constructor(private readonly run: RunState) {}

  /** Call this with the outcome of each durable call, before the handler can get that outcome. */
  watch(name: string, outcome: Promise<unknown>): void {
    this.names.add(name);
    outcome.then(
      () => this.close(name),
      (error: unknown) => {
        if (!(error instanceof Halt)) this.close(name);
      },
    );
  }

  /** Await this when the handler has returned. It waits for what the handler has left open, which may fail the attempt. */
  async settleAfterReturn(): Promise<void> {
    const { run } = this;
    if (run.steps.size > 0 || (this.names.size > 0 && !this.mayHaveLoser)) {
      await run.settle();
      while (!this.mayHaveLoser && !run.replayOrder.isIdle) await run.nextWake();
      // Within this turn, a branch asks for its next step, and Node reports a step's error that nobody catches.
      await nextTurn();
    }
    const [unfinished] = this.names;
    if (unfinished !== undefined && !this.mayHaveLoser && !run.host.isStopping()) {
      run.failUnlessLeaving(
        `the handler returned before "${unfinished}" was done: await each step, and use Promise.all in place of forEach. To limit a step's time, give it the option timeoutMs`,
      );
    }
    return run.settle();
  }

  private close(name: string): void {
    this.names.delete(name);
    if (this.names.size > 0 && !this.run.host.hasHandlerEnded()) this.mayHaveLoser = true;
  }
}
