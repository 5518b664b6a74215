import type { Handler } from '@synod/client';
import type { SeededRandom, VirtualClock } from '@synod/testkit';
import type { WireJournalAnswer, WireJournalWriteInput } from '@synod/wire';
import { MachineClock, SimulatedProcess } from '../cluster/process.js';
import type { Streams } from '../cluster/streams.js';
import { HandlerProcess } from './handler-process.js';
import { featuresOf } from './handler-workers.js';
import type { Program } from './program.js';
import { oldHandler, scriptedHandler } from './scripted-handler.js';
import type { HandlerObserver } from './scripted-handler.js';
import { SCRIPTED_HANDLER } from './scripts.js';
import { withoutFrames } from './without-frames.js';

/** Learns what the handlers of a worker do, and what the cluster answers to their writes. */
export interface DurableObserver extends HandlerObserver {
  answered(write: WireJournalWriteInput, answer: WireJournalAnswer): void;
}

export interface HandlerMachineModules {
  readonly time: VirtualClock;
  readonly random: SeededRandom;
  readonly streams: Streams;
  readonly coordinators: readonly string[];
  readonly observer: DurableObserver;
  readonly programs: readonly Program[];
  readonly listsStoppedHandlers?: boolean;
  /** Runs a check and fails the run if it throws, without letting a handler catch the error. */
  readonly checked: (check: () => void) => void;
}

const MAX_DRIFT = 0.02;

/** A machine on which a library worker runs the scripted handler and those of the programs. */
export class HandlerMachine {
  private running: { readonly process: SimulatedProcess; readonly worker: HandlerProcess } | undefined;
  private readonly clock: MachineClock;
  private incarnation = 0;

  constructor(
    readonly workerId: string,
    private readonly modules: HandlerMachineModules,
  ) {
    const { time, random } = modules;
    this.clock = new MachineClock(time, random.between(1 - MAX_DRIFT, 1 + MAX_DRIFT), random.integer(-5_000, 5_000));
  }

  get hasJournals(): boolean {
    return featuresOf(this.workerId).includes('journals');
  }

  get process(): SimulatedProcess | undefined {
    return this.running?.process;
  }

  /** The number of attempts that the worker holds, including finished ones whose reports are unacknowledged. */
  get unsettled(): number {
    return this.running?.worker.heldAttempts ?? 0;
  }

  /** The number of attempts and stopped handlers that a fault of this worker would affect. */
  get load(): number {
    return this.unsettled + (this.running?.worker.stoppedHandlerCount ?? 0);
  }

  start(): void {
    if (this.running !== undefined) return;
    const { workerId, hasJournals } = this;
    const { time, random, streams, coordinators, observer, checked, listsStoppedHandlers = false } = this.modules;
    const process = new SimulatedProcess(workerId, this.clock, time);
    this.incarnation += 1;
    const worker = new HandlerProcess(
      {
        workerId,
        incarnation: this.incarnation,
        hasJournals,
        listsStoppedHandlers,
        handlers: this.createHandlers(process),
      },
      {
        caller: { machine: workerId, process, streams },
        coordinators,
        random: random.fork(),
        answered: (write, answer) => checked(() => observer.answered(write, answer)),
      },
    );
    this.running = { process, worker };
    worker.start();
  }

  loseNextAnswer(): void {
    this.running?.worker.loseNextAnswer();
  }

  /** Stops the worker, but not its process. */
  leave(): void {
    this.running?.worker.leave();
    this.running = undefined;
  }

  /** Kills the worker, as SIGKILL does. */
  crash(): void {
    if (this.running === undefined) return;
    this.running.process.kill();
    this.modules.streams.processDied(this.running.process, true);
    this.running = undefined;
  }

  private createHandlers(process: SimulatedProcess): Map<string, Handler> {
    const { observer, programs, checked } = this.modules;
    const wait = (delayMs: number) => new Promise<void>((resolve) => process.after(delayMs, resolve));
    const handlerObserver: HandlerObserver = {
      stepStarted: (...facts) => checked(() => observer.stepStarted(...facts)),
      ended: (...facts) => checked(() => observer.ended(...facts)),
    };
    const scripted = this.hasJournals ? scriptedHandler(wait, handlerObserver) : oldHandler(wait);
    const handlers = new Map([[SCRIPTED_HANDLER, scripted]]);
    for (const program of programs) {
      if (!program.isOfferedByAllWorkers && !featuresOf(this.workerId).includes('journalsV2')) continue;
      const handler = withoutFrames((context) => program.handle(context, { wait, checked }));
      handlers.set(program.handlerName, handler);
    }
    return handlers;
  }
}
