import type { CancelTimer, Logger, Timers } from '@synod/base';
import { commandsOf, equalBallots } from '@synod/consensus';
import type { Message, NodeId } from '@synod/consensus';
import { decodePaxosMessage, encodePaxosMessage } from '@synod/contracts';
import { toRpcError } from '@synod/rpc';
import type { WireExchangeResponse, WirePaxosMessage, WirePaxosMessageInput } from '@synod/wire';
import { TurnFlusher } from '../turn-flusher.js';
import { QueuedEntries } from './queued-entries.js';

/** The methods that `PeerSender` uses of the gRPC `Exchange` stream, which carries Paxos messages to a peer. */
export interface ExchangeCall {
  /** Calls `onWritten` when the request has left the stream's buffer, which holds several requests of any size. */
  write(request: { messages: WirePaxosMessageInput[] }, onWritten: () => void): boolean;
  on(event: 'error', listener: (error: Error) => void): unknown;
  on(event: 'end' | 'drain', listener: () => void): unknown;
  on(event: 'data', listener: (response: WireExchangeResponse) => void): unknown;
  /** The `metadata` event means that the peer has accepted the call. */
  on(event: 'metadata', listener: () => void): unknown;
  cancel(): void;
}

export interface PeerSenderModules {
  readonly peer: NodeId;
  readonly open: () => ExchangeCall;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Whether clients or workers may be waiting at a follower for the entries that it applies. */
  readonly followersHaveCallers: () => boolean;
  /**
   * Called when an established stream to the peer breaks, or when the first attempt to connect fails. Each call of this
   * callback starts a round of leader election, so failed reconnects don't call it again.
   */
  readonly disconnected: (peer: NodeId) => void;
  /**
   * Called when the peer reports that this node's cluster is obsolete, because a restored or recovered cluster has
   * replaced it.
   */
  readonly superseded: (reason: string) => void;
  /**
   * Called with a message that the peer sent in the reply direction of this stream. A peer does that when it has no
   * outgoing stream of its own to this node.
   */
  readonly received: (message: Message) => void;
}

/** The error reason that tells a connecting node that its cluster was replaced by a restored or recovered one. */
export const GROUP_SUPERSEDED = 'GROUP_SUPERSEDED';
/**
 * The most messages queued while the stream is blocked. Further messages are dropped, and the consensus core resends
 * them.
 */
const MAX_QUEUED_MESSAGES = 4_096;
/** The most bytes of log entries in the queue. It exceeds what a leader sends before it waits for an answer. */
export const MAX_QUEUED_BYTES = 40 * 1024 * 1024;
/** The estimated size of a message without its log entries. */
const MESSAGE_BYTES = 100;
/** Messages are batched into requests of up to about this size. The transport's own limit is 8 MiB. */
const MAX_REQUEST_BYTES = 2 * 1024 * 1024;
const REFUSALS: readonly string[] = ['UNAUTHENTICATED', 'PERMISSION_DENIED'];
const RECONNECT_DELAY_MS = 100;
/** How long a `chosen` message that no caller needs waits for the next `accept`, which carries the same news. */
export const CHOSEN_WAIT_MS = 5;

/**
 * The outgoing stream of consensus messages to one peer. Messages are dropped if the queue is full or the stream is
 * broken, which Paxos tolerates. A broken stream is reported at once, so that a lost leader is replaced quickly.
 */
export class PeerSender {
  private queue: Message[] = [];
  private queuedBytes = 0;
  /** The entries in `queue` and in the stream's buffer. */
  private readonly queuedEntries = new QueuedEntries();
  private call: ExchangeCall | undefined;
  private blocked = false;
  private readonly flusher = new TurnFlusher(() => {
    this.flush();
  });
  /** Cancels the timer that sends a waiting `chosen` message. Undefined while none waits. */
  private cancelChosenWait: CancelTimer | undefined;
  private stopped = false;
  private refusal = '';
  private reportedDisconnect = false;
  private cancelReconnect: CancelTimer = () => undefined;

  constructor(private readonly modules: PeerSenderModules) {}

  start(): void {
    this.connect();
  }

  stop(): void {
    this.stopped = true;
    this.cancelReconnect();
    this.endChosenWait();
    this.call?.cancel();
    this.call = undefined;
  }

  send(offered: Message): void {
    if (this.call === undefined || this.queue.length >= MAX_QUEUED_MESSAGES) return;
    const message = this.queuedEntries.withoutQueued(offered);
    const bytes = approximateBytes(message);
    // A message without entries, such as a heartbeat, is still sent.
    if (bytes > MESSAGE_BYTES && this.queuedBytes >= MAX_QUEUED_BYTES) return;
    this.dropChosenRepeatedBy(message);
    this.queue.push(message);
    this.queuedBytes += bytes;
    this.queuedEntries.add(message);
    if (this.blocked) return;
    if (message.body.type === 'chosen') this.flushLater();
    else this.flusher.request();
  }

  /** Sends a `chosen` message that is waiting for the next `accept`. */
  sendWaiting(): void {
    if (this.cancelChosenWait !== undefined) this.flusher.request();
  }

  /** `chosen` waits at least for the end of this turn, so that the leader's answers to its own callers go out first. */
  private flushLater(): void {
    const { followersHaveCallers, timers } = this.modules;
    if (followersHaveCallers()) setImmediate(() => this.flush());
    else this.cancelChosenWait ??= timers.after(CHOSEN_WAIT_MS, () => this.flush());
  }

  private endChosenWait(): void {
    this.cancelChosenWait?.();
    this.cancelChosenWait = undefined;
  }

  /** Drops a `chosen` message at the end of the queue, if the next message says as much. */
  private dropChosenRepeatedBy({ body }: Message): void {
    const last = this.queue.at(-1)?.body;
    if (last?.type !== 'chosen' || (body.type !== 'accept' && body.type !== 'chosen')) return;
    if (!equalBallots(body.ballot, last.ballot) || body.chosenThroughSlot < last.chosenThroughSlot) return;
    this.queue.pop();
    this.queuedBytes -= MESSAGE_BYTES;
  }

  private connect(): void {
    if (this.stopped) return;
    const call = this.modules.open();
    this.call = call;
    this.blocked = false;
    call.on('data', ({ messages }) => {
      this.answered(messages);
    });
    call.on('metadata', () => {
      if (this.call === call) this.reportedDisconnect = false;
    });
    call.on('drain', () => {
      if (this.call !== call) return;
      this.blocked = false;
      this.flush();
    });
    call.on('error', (error) => {
      const { status, reason, message } = toRpcError(error);
      if (reason === GROUP_SUPERSEDED) this.modules.superseded(message);
      if (REFUSALS.includes(status) || /certificate/i.test(message)) this.refused(message);
      this.broken(call);
    });
    call.on('end', () => {
      this.broken(call);
    });
  }

  /** Logs an authentication or certificate failure once, because it needs an operator and retrying won't fix it. */
  private refused(reason: string): void {
    if (reason === this.refusal) return;
    this.refusal = reason;
    this.modules.logger.error(
      { peer: this.modules.peer, reason },
      'authentication between this coordinator and a peer failed',
    );
  }

  private broken(call: ExchangeCall): void {
    if (this.call !== call) return;
    this.call = undefined;
    this.queue = [];
    this.queuedBytes = 0;
    this.queuedEntries.clear();
    if (this.stopped) return;
    this.modules.logger.debug({ peer: this.modules.peer }, 'the stream to a peer broke');
    if (!this.reportedDisconnect) this.modules.disconnected(this.modules.peer);
    this.reportedDisconnect = true;
    this.cancelReconnect = this.modules.timers.after(RECONNECT_DELAY_MS, () => {
      this.connect();
    });
  }

  private answered(messages: readonly WirePaxosMessage[]): void {
    try {
      for (const message of messages) this.modules.received(decodePaxosMessage(message));
    } catch (error) {
      this.modules.logger.warn(
        { error, peer: this.modules.peer },
        'a response from another coordinator could not be processed',
      );
    }
  }

  private flush(): void {
    this.endChosenWait();
    while (this.call !== undefined && !this.blocked && this.queue.length > 0) {
      let bytes = 0;
      let count = 0;
      while (count < this.queue.length && bytes < MAX_REQUEST_BYTES) {
        const message = this.queue[count++];
        if (message !== undefined) bytes += approximateBytes(message);
      }
      this.queuedBytes -= bytes;
      this.write(this.call, this.queue.splice(0, count));
    }
  }

  private write(call: ExchangeCall, messages: readonly Message[]): void {
    this.blocked = !call.write({ messages: messages.map(encodePaxosMessage) }, () => {
      if (this.call !== call) return;
      for (const message of messages) this.queuedEntries.remove(message);
    });
  }
}

function approximateBytes({ body }: Message): number {
  if (body.type !== 'accept' && body.type !== 'fetched' && body.type !== 'promised') return MESSAGE_BYTES;
  const entries = body.type === 'promised' ? body.accepted : body.entries;
  let bytes = MESSAGE_BYTES;
  for (const { entry } of entries) for (const command of commandsOf(entry)) bytes += command.length;
  return bytes;
}
