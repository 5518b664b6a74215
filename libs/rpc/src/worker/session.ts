import type { FollowedCluster } from './followed-cluster.js';
import type { CancelTimer, Random, Timers } from '@synod/base';
import type {
  WireAssignment,
  WireHelloInput,
  WireSessionRequestInput,
  WireSessionResponse,
  WireWelcome,
} from '@synod/wire';
import { backoffMs } from '../failover.js';
import { unavailable } from '../rpc-error.js';
import { toRpcError } from '../status-details.js';
import type { CoordinatorAddresses } from './coordinators.js';
import type { ReportOutbox } from './reports.js';

/** The session call, as it is needed here. `status` is its last event, whether it failed or not. */
export interface SessionStream {
  on(event: 'data', listener: (message: WireSessionResponse) => void): unknown;
  on(event: 'error', listener: (error: Error) => void): unknown;
  on(event: 'status', listener: () => void): unknown;
  write(message: WireSessionRequestInput): unknown;
  end(): unknown;
  cancel(): void;
}

export interface SessionChannel {
  session(): SessionStream;
  close(): void;
}

export interface SessionModules {
  readonly timers: Timers;
  readonly random: Random;
  readonly coordinators: CoordinatorAddresses;
  readonly outbox: ReportOutbox;
  readonly followed: FollowedCluster;
  /** A connection to the coordinator at this address; throws when there can be none. */
  readonly connect: (address: string) => SessionChannel;
}

/** The worker whose session it is. */
export interface SessionOwner {
  /** Asked for each session anew, as it opens: what the worker is, and what it holds. */
  hello(): WireHelloInput;
  welcomed(welcome: WireWelcome, address: string): void;
  /**
   * Assignments, cancellations, evictions, readers of logs. What can't be understood is to be thrown: it is from a newer coordinator or
   * a broken one, and another may do better.
   */
  received(message: WireSessionResponse, address: string): void;
  /**
   * The session is over, or none could be opened; `cause` is undefined after {@link WorkerSession.renew}. Another one follows, unless
   * {@link WorkerSession.stop} is called here.
   */
  closed(cause: unknown, address: string): void;
}

/** From the call to Welcome: opening a session is a decision of the cluster, and there may be an election on the way. */
const WELCOME_TIMEOUT_MS = 5_000;

/** A coordinator that has acknowledged no report in this time is cut off from the others. */
const ACKNOWLEDGE_TIMEOUT_MS = 10_000;

const GOODBYE_TIMEOUT_MS = 3_000;

/** When a coordinator dies, its workers don't come to the next one in the same instant. */
const RECONNECT_JITTER_MS = 200;

/**
 * A worker's session: at one coordinator at a time, opened again at the next whenever it breaks. It sends what the outbox has until that
 * is acknowledged. States: agent_service.proto.
 */
export class WorkerSession {
  #channel: SessionChannel | undefined;
  #stream: SessionStream | undefined;
  #open = false;
  #failures = 0;
  #address: string | undefined;
  /** The coordinator that answers, while the session leaves a silent one for it. */
  #nextAddress: string | undefined;
  #stopped = false;
  #flushing = false;
  /** Why this worker gave up the present stream; undefined while it hasn't. */
  #givenUp: { readonly cause: unknown } | undefined;
  #draining: string | undefined;
  /** Acknowledged once the word that the worker drains is in the log. */
  #drainSequence = 0;
  #drained: (() => void)[] = [];
  /** Why the worker can't take work for a while; undefined: it can. */
  #hindrance: string | undefined;
  /** The cluster may still believe in a hindrance. */
  #saidHindered = false;
  #knowsReady = false;
  #retry: CancelTimer | undefined;
  #silence: CancelTimer | undefined;

  constructor(
    readonly workerId: string,
    readonly modules: SessionModules,
    readonly owner: SessionOwner,
  ) {}

  /** Whether a coordinator has taken the worker in, and is still there. */
  get isOpen(): boolean {
    return this.#open;
  }

  start(): void {
    this.modules.coordinators.onChange(() => {
      if (this.#address === undefined) this.#connectAfter(0);
    });
    this.#connectAfter(0);
  }

  /** Sends what the outbox has, together with what is added in this turn of the event loop. */
  flush(): void {
    if (this.#flushing) return;
    this.#flushing = true;
    setImmediate(() => {
      this.#flushing = false;
      this.#sendReports();
    });
  }

  /** Gives the session up for another, whose Hello says anew what the worker is and whose Welcome what is outdated. */
  renew(): void {
    this.#giveUp(undefined);
  }

  /**
   * Moves the session to the coordinator `answering`, if it is still at `silent`. A coordinator that is cut off from the
   * others keeps its connections open, but never learns what is assigned to its workers.
   */
  leave(silent: string, answering: string): void {
    if (this.#stopped || this.#stream === undefined || this.#address !== silent) return;
    this.#nextAddress = answering;
    this.#giveUp(unavailable('COORDINATOR_SILENT', 'the coordinator answers no heartbeats, and another one does'));
  }

  /**
   * The worker is about to stop: no more work, also not in a later session of this incarnation. Resolves when that is decided and all
   * that was assigned before has arrived; never while there is no session.
   */
  drain(reason: string): Promise<void> {
    this.#draining = reason;
    const decided = new Promise<void>((resolve) => this.#drained.push(resolve));
    if (this.#open) this.#sayDraining(reason);
    return decided;
  }

  /**
   * The worker can't take work, and why; undefined: it can again. Said at once, before any report that is sent later, and in each later
   * session. What the worker then reports as lost doesn't count against its jobs. False: the coordinator is of the first releases, which
   * could not take that back, and isn't told.
   */
  hinder(reason: string | undefined): boolean {
    this.#hindrance = reason;
    if (this.#open) this.#sayHindrance();
    return this.#knowsReady;
  }

  /** Resolves when the coordinator has ended the session, or doesn't in time. What it still assigns is not taken. */
  async goodbye(): Promise<void> {
    const stream = this.#stream;
    if (stream === undefined || !this.#open) return this.stop();
    this.#stopped = true;
    this.#open = false;
    await new Promise<void>((resolve) => {
      const cancel = this.modules.timers.after(GOODBYE_TIMEOUT_MS, resolve);
      stream.on('status', () => {
        cancel();
        resolve();
      });
      stream.write({ goodbye: {} });
      stream.end();
    });
    this.stop();
  }

  /** Leaves without a word: another incarnation goes on. */
  stop(): void {
    this.#stopped = true;
    this.#open = false;
    this.#retry?.();
    this.#silence?.();
    this.#stream?.cancel();
    this.#channel?.close();
  }

  #connectAfter(delayMs: number): void {
    this.#retry?.();
    if (!this.#stopped) this.#retry = this.modules.timers.after(delayMs, () => this.#connect());
  }

  #connect(): void {
    this.#address ??= this.modules.coordinators.first(this.workerId);
    const address = this.#address;
    if (address === undefined) return;
    this.#givenUp = undefined;
    try {
      this.#channel = this.modules.connect(address);
    } catch (error) {
      return this.#closed(error, address);
    }
    const stream = this.#channel.session();
    this.#stream = stream;
    const cancelTimeout = this.modules.timers.after(WELCOME_TIMEOUT_MS, () =>
      this.#giveUp(unavailable('NO_WELCOME', 'the coordinator did not take the worker in in time')),
    );
    let failure: unknown = unavailable('SESSION_ENDED', 'the coordinator ended the session');
    stream.on('data', (message) => {
      if (message.welcome) cancelTimeout();
      if (!this.#stopped && this.#givenUp === undefined) this.#receive(message, address);
    });
    stream.on('error', (error) => (failure = error));
    stream.on('status', () => {
      cancelTimeout();
      if (this.#stream === stream) this.#closed(this.#givenUp === undefined ? failure : this.#givenUp.cause, address);
    });
    stream.write({ hello: { ...this.owner.hello(), ...this.modules.followed.served } });
  }

  #giveUp(cause: unknown): void {
    if (this.#stream === undefined) return;
    this.#open = false;
    this.#givenUp ??= { cause };
    this.#stream.cancel();
  }

  #receive(message: WireSessionResponse, address: string): void {
    try {
      if (message.welcome) this.#welcomed(message.welcome, address);
      else if (message.reportsAcknowledged) this.#acknowledged(message.reportsAcknowledged.sequences);
      else {
        let before: WireAssignment | undefined;
        for (const it of message.assignments?.assignments ?? []) {
          this.modules.followed.assigned(Number(it.fencingToken));
          // Indexes of an array come with spec and results once for all.
          if (it.part && !it.spec && before?.part) {
            it.spec = before.spec;
            const { parent, step, size, results } = before.part;
            Object.assign(it.part, { parent, step, size, results });
          }
          before = it;
        }
        this.owner.received(message, address);
      }
    } catch (error) {
      this.#giveUp(error);
    }
  }

  #welcomed(welcome: WireWelcome, address: string): void {
    this.modules.followed.follow(welcome.clusterId, Number(welcome.base));
    this.#open = true;
    this.#failures = 0;
    this.#knowsReady = welcome.knowsReady;
    if (this.#draining !== undefined) this.#sayDraining(this.#draining);
    else this.#sayHindrance();
    this.owner.welcomed(welcome, address);
    this.flush();
  }

  /** A coordinator deals with one message after the other, and what it has learned from the log by then it has sent. */
  #sayDraining(reason: string): void {
    this.#stream?.write({ draining: { reason } });
    this.#drainSequence = this.modules.outbox.barrier();
    this.#stream?.write({ reports: { sequence: this.#drainSequence, reports: [] } });
  }

  #sayHindrance(): void {
    if (!this.#knowsReady || this.#draining !== undefined) return;
    if (this.#hindrance !== undefined) this.#stream?.write({ draining: { reason: this.#hindrance } });
    else if (this.#saidHindered) this.#stream?.write({ ready: {} });
    this.#saidHindered ||= this.#hindrance !== undefined;
  }

  #acknowledged(sequences: readonly string[]): void {
    for (const sequence of sequences) {
      this.modules.outbox.acknowledged(Number(sequence));
      if (Number(sequence) === this.#drainSequence) for (const decided of this.#drained.splice(0)) decided();
    }
    this.#endSilence();
    this.#awaitAcknowledgement();
    this.flush();
  }

  #sendReports(): void {
    if (!this.#open) return;
    for (let batch = this.modules.outbox.next(); batch !== undefined; batch = this.modules.outbox.next()) {
      this.#stream?.write({ reports: { sequence: batch.sequence, reports: [...batch.reports] } });
    }
    this.#awaitAcknowledgement();
  }

  #awaitAcknowledgement(): void {
    if (this.modules.outbox.underWay === 0) return;
    this.#silence ??= this.modules.timers.after(ACKNOWLEDGE_TIMEOUT_MS, () =>
      this.#giveUp(unavailable('NOT_ACKNOWLEDGED', 'the coordinator acknowledges no reports')),
    );
  }

  #endSilence(): void {
    this.#silence?.();
    this.#silence = undefined;
  }

  #closed(cause: unknown, address: string): void {
    this.#open = false;
    this.#stream = undefined;
    this.#endSilence();
    this.#channel?.close();
    this.modules.outbox.sessionLost();
    if (this.#stopped) return;
    // A newer incarnation of this worker has registered.
    this.#stopped = cause !== undefined && toRpcError(cause).reason === 'INCARNATION_OUTDATED';
    this.owner.closed(cause, address);
    const { coordinators, random } = this.modules;
    // A session that is only renewed stays: its coordinator is known to answer, and the next one may be cut off.
    this.#address = this.#nextAddress ?? (cause === undefined ? address : coordinators.after(address));
    this.#nextAddress = undefined;
    if (cause === undefined) return this.#connectAfter(0);
    this.#failures += 1;
    const round = Math.floor(this.#failures / Math.max(1, coordinators.all.length));
    const jitterMs = (RECONNECT_JITTER_MS * random.nextUint32()) / 2 ** 32;
    this.#connectAfter(round === 0 ? jitterMs : backoffMs(round, random));
  }
}
