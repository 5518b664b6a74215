import { textOf } from '../../values/text-of.js';
import { warnOnce } from '../../warnings.js';
import { invalidOption } from '../../errors.js';

type Hook = (() => unknown) | undefined;

/** Runs a worker's `onStart` and `onStop`. Each runs at most once, and `onStop` only after `onStart` has succeeded. */
export class ProcessHooks {
  private starting: Promise<unknown> | undefined;
  private rejectStart: (error: unknown) => void = () => undefined;

  /** @throws SynodClientError `invalidArgument` */
  constructor(
    private readonly onStart: Hook,
    private readonly onStop: Hook,
  ) {
    for (const [name, hook] of Object.entries({ onStart, onStop })) {
      if (hook !== undefined && typeof hook !== 'function') throw invalidOption(name, `${name} must be a function`);
    }
  }

  /** Returns a promise that settles as `onStart` does, or undefined if there is no such hook. */
  start(): Promise<unknown> | undefined {
    this.starting = new Promise((resolve, reject) => {
      this.rejectStart = reject;
      Promise.resolve(this.onStart?.()).then(resolve, reject);
    });
    return this.onStart && this.starting;
  }

  /** Treats an `onStart` that is still running as failed, so that `stop` no longer waits for it. */
  abandonStart(): void {
    this.rejectStart(new Error('the worker was stopped during onStart'));
  }

  /** Waits for an `onStart` that is still running. Never rejects. */
  async stop(): Promise<void> {
    await this.starting?.then(
      () => this.callOnStop(),
      () => undefined,
    );
  }

  private async callOnStop(): Promise<void> {
    try {
      await this.onStop?.();
    } catch (error) {
      warnOnce('SYNOD_CALLBACK_FAILED', 'onStop', `onStop threw, and should catch its own errors: ${textOf(error)}`);
    }
  }
}
