import type { Handler, HandlerJob } from '@synod/client';
import type { DurableContext } from './program.js';
import { decodeScript, encodeScript, jobSettings, SCRIPTED_HANDLER } from './scripts.js';
import type { Operation, ScriptedCall, ScriptedStep } from './scripts.js';
import { withoutFrames } from './without-frames.js';

/** What a step or a wait has given to the handler. */
export type Outcome = { readonly value: unknown } | { readonly error: string; readonly message: string };

/** Learns what the scripted handler does. Attempts are named by their fencing tokens. */
export interface HandlerObserver {
  stepStarted(token: string, name: string, key: string): void;
  ended(token: string, operation: Extract<Operation, { name: string }>, outcome: Outcome): void;
}

type Wait = (delayMs: number) => Promise<void>;

/** How long a worker without journals holds a job before it hands the job back. */
const OLD_HANDLER_MS = 100;

/** Creates the handler that carries out the script in its payload. Its result is the id of its job. */
export function scriptedHandler(wait: Wait, observer: HandlerObserver): Handler {
  return withoutFrames(async (context) => {
    const run = new ScriptRun(context, wait, observer);
    for (const operation of decodeScript(context.payload).operations) await run.perform(operation);
    return { jobId: context.jobId };
  });
}

/** Creates an earlier version of that handler, which knows no durable steps and leaves each job to the newer one. */
export function oldHandler(wait: Wait): Handler {
  return async ({ snooze }) => {
    await wait(OLD_HANDLER_MS);
    snooze(1);
  };
}

class ScriptRun {
  constructor(
    private readonly context: DurableContext,
    private readonly wait: Wait,
    private readonly observer: HandlerObserver,
  ) {}

  perform(operation: Operation): Promise<unknown> {
    const { context } = this;
    switch (operation.kind) {
      case 'step':
        return this.step(operation);
      case 'parallel':
        return Promise.all(operation.steps.map((step) => this.step(step)));
      case 'work':
        return this.wait(operation.workMs);
      case 'sleep':
        return this.observe(operation, context.sleep(operation.name, operation.sleepMs), false);
      case 'signal': {
        const { name, timeoutMs, isCaught } = operation;
        return this.observe(operation, context.waitForSignal(name, { timeoutMs }), isCaught);
      }
      default:
        return this.observe(operation, this.call(operation), operation.isCaught);
    }
  }

  /** Runs a step whose every run has another outcome. It ignores its signal, as a call to a slow system may. */
  private step(step: ScriptedStep): Promise<void> {
    const { fencingToken } = this.context;
    const { name, workMs, error } = step;
    const running = this.context.step(name, async ({ key }) => {
      this.observer.stepStarted(fencingToken, name, key);
      await this.wait(workMs);
      const text = `${name} with ${fencingToken}`;
      if (error !== undefined && BigInt(fencingToken) % 2n === 0n) throw new RangeError(text);
      return text;
    });
    return this.observe(step, running, error === 'caught');
  }

  private async call({ kind, name, children }: ScriptedCall): Promise<unknown[]> {
    const { context } = this;
    const jobs = children.map((script, index): HandlerJob => {
      const payload = encodeScript({ ...script, calledBy: { jobId: context.jobId, name, index } });
      return { handler: { handler: SCRIPTED_HANDLER, payload }, mode: script.mode, ...jobSettings(script) };
    });
    return kind === 'call' ? [await context.call(name, jobs[0] as HandlerJob)] : context.callAll(name, jobs);
  }

  private async observe(
    operation: Extract<Operation, { name: string }>,
    work: Promise<unknown>,
    isCaught: boolean,
  ): Promise<void> {
    const { fencingToken } = this.context;
    try {
      this.observer.ended(fencingToken, operation, { value: await work });
    } catch (error) {
      const { name, message } = error as Error;
      this.observer.ended(fencingToken, operation, { error: name, message });
      if (!isCaught) throw error;
    }
  }
}
