import { backoffMs, SlidingWindow } from '@synod/base';
import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import { RequestRefusedError } from '@synod/contracts';
import type { Command, CommandEnvelope, CommandReply, JobsView } from '@synod/jobs';
import { COMMAND_VERSION } from '@synod/jobs';
import type { CommandRoute } from './command-route.js';
import type { GatewayOptions, ProposeOptions } from './gateway-options.js';
import { joinableBytes, joinCommands } from './join-commands.js';
import type { LogItem } from './join-commands.js';
import { LARGE_COMMAND_BYTES, LargeCommands } from './large-commands.js';
import type { OutgoingCommand } from './outgoing-command.js';
import { LazyTimeouts } from '../time/lazy-timeouts.js';
import { TurnFlusher } from '../turn-flusher.js';

interface Pending {
  readonly sequence: number;
  /** The encoded command. A command that may be joined with its neighbours is encoded only when it is sent. */
  readonly command: OutgoingCommand;
  /** The size of the encoded command, or an estimate of it. */
  readonly sizeBytes: number;
  /** How many jobs the command submits. */
  readonly jobs: number;
  /** How many attempts the command reports on. */
  readonly reports: number;
  /** The estimated bytes of stored jobs that applying the command decodes. */
  readonly decodedBytes: number;
  readonly options: ProposeOptions;
  readonly resolve: (reply: CommandReply) => void;
  readonly reject: (error: RequestRefusedError) => void;
  cancelTimeout: CancelTimer;
  sentAtMs: number;
  /**
   * Commands go to the leader in numbered batches. This is the number of the latest batch that included this command,
   * or 0 if the command was never sent.
   */
  batch: number;
  /**
   * How many times the command was sent. After more than one send, the command must not fail with `overloaded`. That
   * error promises that the command had no effect, but an earlier send may have put it in the log.
   */
  sends: number;
}

export interface GatewayModules {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Encodes a command for the log. Throws if the command can't be stored in a log entry. */
  readonly encode: (envelope: CommandEnvelope) => Uint8Array;
  readonly view: { readonly memory: Pick<JobsView['memory'], 'decodedBytesOf'> };
  /**
   * Returns true while this replica is far behind the leader. A command then takes long to be applied here even though
   * it has reached the log. So a late command is not assumed to be lost, and is not resent.
   */
  readonly isCatchingUp: () => boolean;
}

/**
 * Sends this coordinator's commands to the leader, and makes sure that each takes effect only once.
 *
 * Each command gets a sequence number. After a leader change, a broken connection or a refusal, the command is resent
 * with the same number until this replica has applied it. The state machine uses the number to ignore duplicates
 * (pitfall P9). The numbers may have gaps, so a command that certainly never reached the log can simply be dropped.
 *
 * The reply comes from the local state machine. A caller therefore never gets an answer before the local state shows
 * the command's effect.
 */
export class CommandGateway {
  /** The commands that are not settled (applied or dropped) yet, in sequence order. */
  private readonly pending = new SlidingWindow<Pending>();
  /** Commands that were sent before and must be resent. */
  private readonly toResend = new Set<Pending>();
  private pendingBytes = 0;
  /** The size of the batches on the current route that have no outcome yet. A resent command counts each time. */
  private unanswered = { bytes: 0 };
  private jobsInFlight = 0;
  private reportsInFlight = 0;
  private decodedBytesInFlight = 0;
  private nextSequence = 1;
  /** A lower bound on the sequence numbers of all pending commands. */
  private lowest = 1;
  /** The lowest sequence number that was never sent. */
  private nextToSend = 1;
  /** The commands from this sequence number on are marked `mayWait`, and don't cause a send by themselves. */
  private firstWaiting = 1;
  /** Cancels the timer that sends the waiting commands. Undefined while no command waits. */
  private cancelWait: CancelTimer | undefined;
  private batches = 0;
  private newestSettledBatch = 0;
  private lastSettledMs = 0;
  private route: CommandRoute | undefined;
  private readonly flusher = new TurnFlusher(() => {
    this.flush();
  });
  /**
   * Cancels the timer that ends the pause in sending. Sending pauses after the leader refuses commands. Undefined while
   * there is no pause.
   */
  private cancelBackoff: CancelTimer | undefined;
  private refusalsInARow = 0;
  private stopped = false;
  private readonly cancelResend: CancelTimer;
  private readonly timeouts: LazyTimeouts;
  private readonly large: LargeCommands;

  constructor(
    private readonly options: GatewayOptions,
    private readonly modules: GatewayModules,
  ) {
    this.timeouts = new LazyTimeouts(modules.clock, modules.timers);
    this.large = new LargeCommands(options.maxLargeBytes, { ...modules, refusal: () => this.notSentError() });
    this.cancelResend = modules.timers.every(options.resendAfterMs / 2, () => {
      this.resendLost();
    });
  }

  /**
   * Submits a command to the replicated log, and resolves with its reply once this replica has applied it.
   *
   * Rejects if the command can't be encoded, or with a {@link RequestRefusedError}. The code `outcomeUnknown` means
   * that the command may still take effect. The codes `overloaded`, `noLeader` and `shuttingDown` guarantee that it
   * won't.
   */
  propose(body: Command, options: ProposeOptions): Promise<CommandReply> {
    if (this.stopped) return Promise.reject(refused('shuttingDown'));
    if (options.sheddable && this.isFull()) return Promise.reject(overloaded());
    return this.enqueue(body, options, options.sheddable);
  }

  private enqueue(body: Command, options: ProposeOptions, needsTurn: boolean): Promise<CommandReply> {
    return new Promise((resolve, reject) => {
      const sequence = this.nextSequence;
      const { command, sizeBytes } = this.prepare(this.envelopeOf(body, options, sequence));
      if (needsTurn && this.large.mustWait(sizeBytes, options)) {
        // The command is encoded again at its turn, because it gets its sequence number only then.
        return resolve(this.large.wait(sizeBytes, options, (later) => this.enqueue(body, later, false)));
      }
      this.nextSequence += 1;
      const cancelTimeout = (): void => undefined;
      const jobs = 'specs' in body ? body.specs.length : 0;
      this.add({
        sequence,
        command,
        sizeBytes,
        jobs,
        reports: body.type === 'reportAttempts' ? body.reports.length : 0,
        decodedBytes: this.modules.view.memory.decodedBytesOf(body),
        options,
        resolve,
        reject,
        cancelTimeout,
        sentAtMs: 0,
        batch: 0,
        sends: 0,
      });
    });
  }

  /** Ends the wait of the commands that are marked `mayWait`. */
  sendWaiting(): void {
    if (this.firstWaiting === this.nextSequence) return;
    this.endWait();
    this.scheduleFlush();
  }

  /** Called when the route to the leader changes or reconnects. Resends all pending commands, in order. */
  routeChanged(route: CommandRoute | undefined): void {
    this.route = route;
    this.unanswered = { bytes: 0 };
    this.endBackoff();
    this.refusalsInARow = 0;
    for (const pending of [...this.pending.values()]) {
      if (pending.options.once === true) this.drop(pending, refused('outcomeUnknown'));
      else if (pending.sends > 0) this.toResend.add(pending);
    }
    this.scheduleFlush();
  }

  /**
   * Resends all pending commands after a snapshot has replaced this replica's state. The snapshot may already include
   * the effect of some pending commands. This replica would never apply those commands itself, so their callers would
   * get no reply. Resending is safe, because the state machine answers a duplicate with the original reply (pitfall
   * P9).
   */
  stateReplaced(): void {
    this.routeChanged(this.route);
  }

  /**
   * Called when this replica has applied a command that this gateway sent. Resolves the caller's promise with the
   * reply.
   */
  settled(sequence: number, reply: CommandReply): void {
    const pending = this.pending.get(sequence);
    if (pending === undefined) return;
    this.forget(pending);
    this.newestSettledBatch = Math.max(this.newestSettledBatch, pending.batch);
    this.lastSettledMs = this.modules.clock.monotonicMs();
    this.refusalsInARow = 0;
    pending.resolve(reply);
    if (this.nextToSend < this.firstWaiting) this.scheduleFlush();
  }

  /**
   * The number and total size of the pending commands. `unsent` counts those that have not been sent yet, because there
   * is no leader or too many commands are in flight.
   */
  get depth(): { readonly pending: number; readonly unsent: number; readonly bytes: number } {
    return { pending: this.pending.size, unsent: this.nextSequence - this.nextToSend, bytes: this.pendingBytes };
  }

  stop(): void {
    if (this.stopped) return;
    this.stopped = true;
    this.large.refuseWaiters(refused('shuttingDown'));
    this.cancelResend();
    this.endWait();
    this.endBackoff();
    for (const pending of [...this.pending.values()]) {
      this.drop(pending, refused(pending.sends === 0 ? 'shuttingDown' : 'outcomeUnknown'));
    }
  }

  private isFull(): boolean {
    const { maxPending, maxPendingBytes } = this.options;
    return this.pending.size >= maxPending || this.pendingBytes + this.large.waitingBytes >= maxPendingBytes;
  }

  private lowestPending(): number {
    while (this.lowest < this.nextSequence && !this.pending.has(this.lowest)) this.lowest += 1;
    return this.lowest;
  }

  private prepare(envelope: CommandEnvelope): Pick<Pending, 'command' | 'sizeBytes'> {
    const estimatedBytes = joinableBytes(envelope.body);
    if (estimatedBytes !== undefined) return { command: envelope, sizeBytes: estimatedBytes };
    const bytes = this.modules.encode(envelope);
    return { command: bytes, sizeBytes: bytes.length };
  }

  private envelopeOf(
    body: Command,
    { principal = '', traceContext = '', caller, write }: ProposeOptions,
    sequence: number,
  ): CommandEnvelope {
    const { groupId, nodeId, incarnation } = this.options;
    const origin = { nodeId, incarnation, sequence, acknowledgedBelow: this.lowestPending() };
    return {
      groupId,
      version: COMMAND_VERSION,
      stampMs: 0,
      principal,
      ...(caller === undefined ? {} : { caller }),
      traceContext,
      origin,
      body,
      ...(write === undefined ? {} : { write }),
    };
  }

  private add(pending: Pending): void {
    const { timeoutMs } = pending.options;
    if (timeoutMs !== undefined) {
      pending.cancelTimeout = this.timeouts.after(timeoutMs, () => {
        this.timedOut(pending);
      });
    }
    this.pending.set(pending.sequence, pending);
    this.pendingBytes += pending.sizeBytes;
    if (pending.sizeBytes >= LARGE_COMMAND_BYTES && pending.options.sheddable) this.large.admitted(pending.sizeBytes);
    const { maxWaiting, maxWaitMs } = this.options;
    if (pending.options.mayWait !== true || this.nextSequence - this.firstWaiting > maxWaiting) this.sendWaiting();
    else this.cancelWait ??= this.modules.timers.after(maxWaitMs, () => this.sendWaiting());
  }

  private endWait(): void {
    this.firstWaiting = this.nextSequence;
    this.cancelWait?.();
    this.cancelWait = undefined;
  }

  /**
   * Rejects the caller's promise when a command times out. A command that was never sent is dropped. A command that was
   * already sent stays in `pending`, because it may still be applied. Dropping it would let later commands acknowledge
   * its sequence number too early (`acknowledgedBelow`).
   */
  private timedOut(pending: Pending): void {
    if (pending.sends > 0) return pending.reject(refused('outcomeUnknown'));
    this.drop(pending, this.notSentError());
  }

  private notSentError(): RequestRefusedError {
    return this.route === undefined ? noLeader() : overloaded();
  }

  private drop(pending: Pending, error: RequestRefusedError): void {
    this.forget(pending);
    pending.reject(error);
  }

  private forget(pending: Pending): void {
    this.pending.delete(pending.sequence);
    this.toResend.delete(pending);
    this.pendingBytes -= pending.sizeBytes;
    if (pending.sequence < this.nextToSend) {
      this.jobsInFlight -= pending.jobs;
      this.reportsInFlight -= pending.reports;
      this.decodedBytesInFlight -= pending.decodedBytes;
    }
    pending.cancelTimeout();
    if (pending.sizeBytes >= LARGE_COMMAND_BYTES && pending.options.sheddable) this.large.settled(pending.sizeBytes);
  }

  private scheduleFlush(): void {
    if (this.route !== undefined && this.cancelBackoff === undefined) this.flusher.request();
  }

  private flush(): void {
    const { route } = this;
    if (route === undefined || this.stopped || this.cancelBackoff !== undefined) return;
    const toSend = joinCommands(this.takeSendable());
    for (let from = 0; from < toSend.length;) {
      let bytes = 0;
      let end = from;
      while (end < toSend.length && (end === from || bytes < this.options.maxBatchBytes)) {
        bytes += toSend[end++]?.sizeBytes ?? 0;
      }
      this.send(route, toSend.slice(from, end));
      from = end;
    }
  }

  /**
   * Returns the commands to send now. Commands that must be resent come first, in sequence order. New commands follow,
   * as far as the limits on commands in flight allow.
   */
  private takeSendable(): Pending[] {
    const sendable = this.takeResends();
    const end = Math.min(this.nextSequence, this.lowestPending() + this.options.maxInFlight);
    for (; this.nextToSend < end; this.nextToSend += 1) {
      const pending = this.pending.get(this.nextToSend);
      if (pending === undefined) continue;
      if (this.jobsInFlight > 0 && this.jobsInFlight + pending.jobs > this.options.maxJobsInFlight) break;
      if (this.reportsTooMuchWith(pending) || this.decodesTooMuchWith(pending)) break;
      this.jobsInFlight += pending.jobs;
      this.reportsInFlight += pending.reports;
      this.decodedBytesInFlight += pending.decodedBytes;
      sendable.push(pending);
    }
    return sendable;
  }

  private takeResends(): Pending[] {
    if (this.toResend.size === 0) return [];
    const resends = [...this.toResend].sort((a, b) => a.sequence - b.sequence);
    this.toResend.clear();
    return resends;
  }

  private reportsTooMuchWith({ reports }: Pending): boolean {
    if (reports === 0 || this.reportsInFlight === 0) return false;
    return this.reportsInFlight + reports > this.options.maxReportsInFlight;
  }

  private decodesTooMuchWith({ decodedBytes }: Pending): boolean {
    if (decodedBytes === 0 || this.decodedBytesInFlight === 0) return false;
    return this.decodedBytesInFlight + decodedBytes > this.options.maxDecodedBytesInFlight;
  }

  private send(route: CommandRoute, items: readonly LogItem<Pending>[]): void {
    const commands: Pending[] = [];
    for (const item of items) commands.push(...item.commands);
    const batch = ++this.batches;
    const now = this.modules.clock.monotonicMs();
    let size = 0;
    for (const pending of commands) {
      size += pending.sizeBytes;
      pending.sentAtMs = now;
      pending.batch = batch;
      pending.sends += 1;
    }
    const contents = items.map((item) => item.content);
    const { unanswered } = this;
    unanswered.bytes += size;
    route.send(contents, (outcome) => {
      unanswered.bytes -= size;
      if (outcome !== 'applied' && !this.stopped) this.refusedBatch(batch, commands, outcome);
    });
  }

  /**
   * Handles a batch that the leader refused or didn't answer. Its commands are resent after a pause, except for these:
   * - A `sheddable` command (one that may be rejected under load) fails if it certainly never reached the log.
   * - A `once` command (one that must never be sent twice) fails with `outcomeUnknown`.
   * - A command that was already resent in a newer batch is left alone, because that batch gets its own outcome.
   */
  private refusedBatch(batch: number, commands: readonly Pending[], outcome: 'shed' | 'unknown'): void {
    for (const pending of commands) {
      if (pending.batch !== batch || !this.pending.has(pending.sequence)) continue;
      const { sheddable, once } = pending.options;
      if (outcome === 'shed' && sheddable && pending.sends === 1) this.drop(pending, overloaded());
      else if (once === true) this.drop(pending, refused('outcomeUnknown'));
      else this.toResend.add(pending);
    }
    this.backOff();
  }

  /** Pauses sending. The pause doubles with each consecutive refusal, up to a limit. */
  private backOff(): void {
    if (this.cancelBackoff !== undefined) return;
    const maxDelayMs = this.refusalsInARow < ELECTION_REFUSALS ? BACKOFF_IN_ELECTION_MS : BACKOFF_MAX_MS;
    this.refusalsInARow += 1;
    const delayMs = backoffMs(this.refusalsInARow, BACKOFF_MIN_MS, maxDelayMs);
    this.cancelBackoff = this.modules.timers.after(delayMs, () => {
      this.endBackoff();
      this.scheduleFlush();
    });
  }

  private endBackoff(): void {
    this.cancelBackoff?.();
    this.cancelBackoff = undefined;
  }

  private resendLost(): void {
    if (this.pending.size === 0 || this.modules.isCatchingUp()) return;
    if (this.unanswered.bytes > this.pendingBytes + MAX_DUPLICATE_BYTES) return;
    const before = this.modules.clock.monotonicMs() - this.options.resendAfterMs;
    const isStalled = this.lastSettledMs <= before;
    const end = isStalled
      ? Math.min(this.nextToSend, this.lowestPending() + MAX_RESENT_WHILE_STALLED)
      : this.nextToSend;
    let found = 0;
    for (const pending of this.pending.values()) {
      if (pending.sequence >= end) break;
      const { once } = pending.options;
      const isLate = pending.sentAtMs + Math.floor(pending.sizeBytes / SLOWEST_BYTES_PER_SECOND) * 1_000 <= before;
      if (once === true || pending.sends === 0 || !isLate || this.toResend.has(pending)) continue;
      if (!isStalled && pending.batch >= this.newestSettledBatch) continue;
      this.toResend.add(pending);
      found += 1;
    }
    if (found === 0) return;
    this.modules.logger.warn({ commands: found }, 'commands were not applied in time and are sent again');
    this.scheduleFlush();
  }
}

/**
 * The most commands to resend at once during a stall, that is, while no command is being applied. The oldest commands
 * are resent first, and the rest follow when the stall ends. The stall may be due to a lack of CPU, and resending
 * thousands of commands would make that worse.
 */
const MAX_RESENT_WHILE_STALLED = 64;
/**
 * Late commands are not resent while the route still holds this many bytes of earlier copies. A slow leader would
 * otherwise make the copies pile up in memory, until this coordinator has none left.
 */
const MAX_DUPLICATE_BYTES = 1024 * 1024;
/** A command gets one more second for each such amount of its size, before it counts as lost. */
const SLOWEST_BYTES_PER_SECOND = 100_000;
/**
 * How long to pause sending after the leader refuses a batch of commands for the first time. The pause is too short for
 * clients to notice, but prevents a busy loop.
 */
const BACKOFF_MIN_MS = 20;
const BACKOFF_MAX_MS = 500;
/**
 * The longest pause between resends during the first `ELECTION_REFUSALS` refusals in a row (about one second). Those
 * refusals may come from a newly elected leader, which refuses commands for a few hundred milliseconds. Normally the
 * pause doubles with each refusal. Without this cap, callers would still be waiting long after the new leader was
 * ready.
 */
const BACKOFF_IN_ELECTION_MS = 40;
const ELECTION_REFUSALS = 25;
/**
 * How long a refused caller is told to wait before retrying. It is roughly the time that an election takes, or that an
 * overloaded leader needs to work off its queue.
 */
const RETRY_AFTER_MS = 500;

function refused(code: 'outcomeUnknown' | 'shuttingDown'): RequestRefusedError {
  return new RequestRefusedError({ code });
}

export function overloaded(): RequestRefusedError {
  return new RequestRefusedError({ code: 'overloaded', retryAfterMs: RETRY_AFTER_MS });
}

function noLeader(): RequestRefusedError {
  return new RequestRefusedError({ code: 'noLeader', retryAfterMs: RETRY_AFTER_MS });
}
