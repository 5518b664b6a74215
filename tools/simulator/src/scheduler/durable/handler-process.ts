import { isDeepStrictEqual } from 'node:util';
import type { Handler } from '@synod/client';
import { AttemptRunner, StoppedHandlers } from '@synod/client/runner';
import {
  CoordinatorAddresses,
  FollowedCluster,
  Heartbeats,
  JournalOutbox,
  ReportOutbox,
  WorkerLease,
  WorkerSession,
} from '@synod/rpc';
import type { SeededRandom } from '@synod/testkit';
import type {
  WireHelloInput,
  WireJournalAnswer,
  WireJournalWriteInput,
  WireSessionResponse,
  WireStoppedHandler,
  WireWelcome,
} from '@synod/wire';
import { ClientCall } from '../cluster/calls.js';
import type { Caller } from '../cluster/calls.js';
import { METHODS } from '../cluster/methods.js';
import { featuresOf } from './handler-workers.js';

export interface HandlerProcessOptions {
  readonly workerId: string;
  readonly incarnation: number;
  readonly hasJournals: boolean;
  readonly listsStoppedHandlers: boolean;
  readonly handlers: ReadonlyMap<string, Handler>;
}

export interface HandlerProcessModules {
  readonly caller: Caller;
  readonly coordinators: readonly string[];
  readonly random: SeededRandom;
  /** Called when the answer to a write arrives, before the worker acts on it. */
  readonly answered: (write: WireJournalWriteInput, answer: WireJournalAnswer) => void;
}

const SWEEP_INTERVAL_MS = 100;
const CAPACITY = 6;

/**
 * One process of a library worker. It connects the product's real session, heartbeats, runner and engine of durable
 * steps as `SynodWorker` does. It has no standby thread and no start queue, which serve handlers that block.
 */
export class HandlerProcess {
  private readonly lease = new WorkerLease();
  private readonly runner: AttemptRunner;
  private readonly heartbeats: Heartbeats;
  private readonly session: WorkerSession;
  /** When the latest Hello was sent. */
  private helloSentAtMs = 0;
  private readonly stoppedHandlers = new StoppedHandlers(() => this.advertiseStoppedHandlers());
  private advertisedHandlers: WireStoppedHandler[] = [];
  private wasWelcomed = false;
  private losesNextAnswer = false;

  constructor(
    private readonly options: HandlerProcessOptions,
    private readonly modules: HandlerProcessModules,
  ) {
    const { workerId, incarnation, handlers } = options;
    const { caller, random } = modules;
    const { clock } = caller.process;
    const coordinators = new CoordinatorAddresses();
    coordinators.set('options', modules.coordinators);
    const base = { clock, timers: caller.process, coordinators };
    const outbox = new ReportOutbox((token) => this.runner.acknowledged(token));
    const journalOutbox = new JournalOutbox();
    this.runner = new AttemptRunner(new Map(handlers), {
      clock,
      lease: this.lease,
      ...(options.listsStoppedHandlers && { stoppedHandlers: this.stoppedHandlers }),
      // Without an output, warnings would go to the simulator's own process.
      logOutput: () => undefined,
      journal: {
        timers: caller.process,
        isInSession: () => this.session.isCaughtUp,
        write: (write, onAnswer) => {
          journalOutbox.add(write, (answer) => {
            modules.answered(write, answer);
            onAnswer(answer);
          });
          this.session.flush();
        },
      },
      report: (token, report) => {
        outbox.add(token, report);
        this.session.flush();
      },
      onDoubt: () => this.session.renew(),
    });
    this.heartbeats = new Heartbeats(
      { workerId, incarnation },
      {
        ...base,
        shortestLeaseMs: () => this.runner.shortestLeaseMs,
        onAcknowledged: (sentAtMs) => void this.lease.heard(sentAtMs, clock.monotonicMs()),
        onStranded: (silent, answering) => this.session.leave(silent, answering),
        connect: (address) => ({
          heartbeat: () => new ClientCall(caller, address, 'heartbeat', METHODS.heartbeat),
          close: () => undefined,
        }),
      },
    );
    this.session = new WorkerSession(
      workerId,
      {
        ...base,
        random,
        outbox,
        journalOutbox,
        followed: new FollowedCluster(),
        connect: (address) => ({
          session: () => this.openSession(address),
          close: () => undefined,
        }),
      },
      {
        hello: () => this.hello(),
        welcomed: (welcome, address) => this.welcomed(welcome, address),
        received: (message) => this.receive(message),
        closed: () => undefined,
      },
    );
  }

  /** The number of attempts that the worker holds, including finished ones whose reports are unacknowledged. */
  get heldAttempts(): number {
    return this.runner.refs().length;
  }

  get stoppedHandlerCount(): number {
    return this.advertisedHandlers.length;
  }

  start(): void {
    this.modules.caller.process.every(SWEEP_INTERVAL_MS, () => {
      this.runner.sweep();
      this.advertiseStoppedHandlers();
    });
    this.session.start();
  }

  /** Says goodbye to the cluster. The process goes on, and so do the handlers that ignore their signals. */
  leave(): void {
    this.heartbeats.stop();
    void this.session.goodbye();
    this.runner.endAll('stopped');
  }

  /** Makes the session break in place of the next message with answers, so that the worker resends its writes. */
  loseNextAnswer(): void {
    this.losesNextAnswer = true;
  }

  private advertiseStoppedHandlers(): void {
    const isOutdated = !isDeepStrictEqual(this.stoppedHandlers.current(), this.advertisedHandlers);
    if (isOutdated && this.session.isOpen) this.session.renew();
  }

  private openSession(address: string) {
    const call = new ClientCall(this.modules.caller, address, 'session', METHODS.session);
    // This listener runs before that of the session, which ignores the messages of a stream that it has given up.
    call.on('data', ({ journalAnswers }: WireSessionResponse) => {
      if (!journalAnswers || !this.losesNextAnswer) return;
      this.losesNextAnswer = false;
      this.session.renew();
    });
    return call;
  }

  private hello(): WireHelloInput {
    const { workerId, incarnation, hasJournals, handlers } = this.options;
    this.helloSentAtMs = this.modules.caller.process.clock.monotonicMs();
    this.lease.helloSent(this.helloSentAtMs);
    this.advertisedHandlers = this.stoppedHandlers.current();
    return {
      workerId,
      incarnation,
      capacity: hasJournals ? CAPACITY : 1,
      runsExec: false,
      runsParts: true,
      features: [...featuresOf(workerId)],
      handlers: [...handlers.keys()],
      version: 'simulated',
      host: workerId,
      held: this.runner.refs(),
      stoppedHandlers: this.advertisedHandlers,
    };
  }

  private welcomed(welcome: WireWelcome, address: string): void {
    if (!this.wasWelcomed) this.lease.heard(this.helloSentAtMs, this.modules.caller.process.clock.monotonicMs());
    this.wasWelcomed = true;
    this.lease.welcomed();
    this.runner.welcomed();
    this.heartbeats.start(welcome, address);
    for (const ref of welcome.outdated) this.runner.dropOutdated(ref);
    this.advertiseStoppedHandlers();
  }

  private receive({ assignments, cancellations, evictions }: WireSessionResponse): void {
    for (const assignment of assignments?.assignments ?? []) this.runner.assign(assignment);
    if (assignments) this.heartbeats.assigned();
    for (const ref of cancellations?.withoutGrace ?? []) this.runner.cancel(ref, { force: true });
    for (const ref of cancellations?.attempts ?? []) this.runner.cancel(ref);
    for (const ref of evictions?.attempts ?? []) this.runner.evict(ref);
  }
}
