import type { SeededRandom, VirtualClock } from '@synod/testkit';
import type { WireJournalAnswer, WireJournalWriteInput } from '@synod/wire';
import { MachineClock, SimulatedProcess } from '../process.js';
import type { Streams } from '../streams.js';
import { OLD_HANDLER_WORKER } from './handler-faults.js';
import { HandlerProcess } from './handler-process.js';
import { oldHandler, scriptedHandler } from './scripted-handler.js';
import type { HandlerObserver } from './scripted-handler.js';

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
  /** Runs a check and fails the run if it throws, without letting a handler catch the error. */
  readonly checked: (check: () => void) => void;
}

const MAX_DRIFT = 0.02;

/** A machine on which a library worker runs the scripted handler. */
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
    return this.workerId !== OLD_HANDLER_WORKER;
  }

  get process(): SimulatedProcess | undefined {
    return this.running?.process;
  }

  /** The number of attempts that the worker holds, including finished ones whose reports are unacknowledged. */
  get unsettled(): number {
    return this.running?.worker.heldAttempts ?? 0;
  }

  start(): void {
    if (this.running !== undefined) return;
    const { workerId, hasJournals } = this;
    const { time, random, streams, coordinators, observer, checked } = this.modules;
    const process = new SimulatedProcess(workerId, this.clock, time);
    const wait = (delayMs: number) => new Promise<void>((resolve) => process.after(delayMs, resolve));
    const handlerObserver: HandlerObserver = {
      stepStarted: (...facts) => checked(() => observer.stepStarted(...facts)),
      ended: (...facts) => checked(() => observer.ended(...facts)),
    };
    const handler = hasJournals ? scriptedHandler(wait, handlerObserver) : oldHandler(wait);
    this.incarnation += 1;
    const worker = new HandlerProcess(
      { workerId, incarnation: this.incarnation, hasJournals, handler },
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

  /** Kills the worker, as SIGKILL does. */
  crash(): void {
    if (this.running === undefined) return;
    this.running.process.kill();
    this.modules.streams.processDied(this.running.process, true);
    this.running = undefined;
  }
}
