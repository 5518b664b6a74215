import { assert } from '@synod/base';
import type { Effect, LogWrite } from './io.js';
import type { Message, MessageBody, MessageHeader } from './messages.js';
import { Queue } from './queue.js';
import type { NodeId, Slot } from './types.js';

/** The header fields that are the same in every message from this replica. */
export type Sender = Omit<MessageHeader, 'to'>;

/** A message that is held back until the disk write numbered `token` has been flushed. */
interface Withheld {
  readonly token: number;
  readonly message: Message;
}

const NO_EFFECTS: readonly Effect[] = Object.freeze([]);

/**
 * Collects the effects (such as sends and disk writes) that the replica produces while it handles one input. It also
 * holds back messages until the disk writes that they depend on are flushed (invariant I6).
 *
 * All disk writes for one input form one `persist` effect, which has a sequence number called its token. A message
 * passed to `sendAfterFlush` waits for the newest token. Flushes may finish in any order, so the message also waits for
 * all lower tokens.
 */
export class Outbox {
  private readonly headers = new Map<NodeId, MessageHeader>();
  private readonly withheld = new Queue<Withheld>();
  private readonly doneOutOfOrder = new Set<number>();
  private effects: Effect[] = [];
  private writes: LogWrite[] = [];
  private chosenThroughHint: Slot | undefined;
  private hintedThroughSlot: Slot = 0;
  private issuedToken = 0;
  private durableThroughToken = 0;

  constructor(private readonly sender: Sender) {}

  /** The sequence number (token) up to which all disk writes have been flushed. */
  get durableToken(): number {
    return this.durableThroughToken;
  }

  get withheldCount(): number {
    return this.withheld.length;
  }

  get flushesInFlight(): number {
    return this.issuedToken - this.durableThroughToken - this.doneOutOfOrder.size;
  }

  /**
   * The sequence number (token) of the newest batch of disk writes. This may be the batch that is still being
   * collected.
   */
  get coveringToken(): number {
    return this.writes.length > 0 ? this.issuedToken + 1 : this.issuedToken;
  }

  /** True if handling the replica's current input has produced a disk write so far. */
  get hasWrites(): boolean {
    return this.writes.length > 0;
  }

  emit(effect: Effect): void {
    this.effects.push(effect);
  }

  /**
   * Adds a disk write to the batch that is being collected, which `finish` emits as one `persist` effect. Returns the
   * batch's sequence number (token).
   */
  write(write: LogWrite): number {
    this.writes.push(write);
    return this.issuedToken + 1;
  }

  /**
   * Notes that all log slots up to `slot` are chosen. This causes no disk write of its own: the slot number is saved
   * along with the next write.
   */
  hintChosenThrough(slot: Slot): void {
    this.chosenThroughHint = slot;
  }

  /**
   * Makes sure that the disk will record all log slots up to `slot` as chosen (committed). If no write has recorded
   * that yet, writes the latest value that was passed to `hintChosenThrough`.
   */
  persistHint(slot: Slot): void {
    if (this.hintedThroughSlot < slot) this.writeHint();
  }

  /**
   * Records on disk that all slots up to `slot` are chosen, and forces a flush. Returns the write's sequence number.
   */
  writeChosenThrough(slot: Slot): number {
    this.chosenThroughHint = undefined;
    this.hintedThroughSlot = slot;
    return this.write({ kind: 'chosenThrough', slot, isAwaited: true });
  }

  /** Sends a message at once. Use this only if the message doesn't depend on a disk write that is still unflushed. */
  send(to: NodeId, body: MessageBody): void {
    this.effects.push({ type: 'send', message: { header: this.header(to), body } });
  }

  /**
   * Sends a message once all disk writes so far are flushed. Use this for every message that reports a Paxos promise or
   * an accepted value, so that a crash can't undo what was reported (invariant I6).
   */
  sendAfterFlush(to: NodeId, body: MessageBody): void {
    const token = this.coveringToken;
    if (token <= this.durableThroughToken) this.send(to, body);
    else this.withheld.push({ token, message: { header: this.header(to), body } });
  }

  /**
   * Records that the batch of disk writes numbered `token` has been flushed, and sends the messages that were waiting
   * for that flush.
   */
  persisted(token: number): void {
    const known = token > this.durableThroughToken && token <= this.issuedToken && !this.doneOutOfOrder.has(token);
    assert(known, 'storageDone answers one outstanding persist', () => String(token));
    this.doneOutOfOrder.add(token);
    while (this.doneOutOfOrder.delete(this.durableThroughToken + 1)) this.durableThroughToken += 1;
    for (;;) {
      const next = this.withheld.peek();
      if (next === undefined || next.token > this.durableThroughToken) return;
      this.effects.push({ type: 'send', message: next.message });
      this.withheld.shift();
    }
  }

  /**
   * Returns the effects (such as sends and disk writes) collected while the replica handled one input. The disk writes
   * come last, so that they don't delay the messages that need not wait for them.
   */
  finish(): readonly Effect[] {
    if (this.writes.length > 0) {
      this.writeHint();
      this.issuedToken += 1;
      this.effects.push({ type: 'persist', token: this.issuedToken, writes: this.writes });
      this.writes = [];
    }
    if (this.effects.length === 0) return NO_EFFECTS;
    const effects = this.effects;
    this.effects = [];
    return effects;
  }

  private writeHint(): void {
    if (this.chosenThroughHint === undefined) return;
    this.writes.push({ kind: 'chosenThrough', slot: this.chosenThroughHint });
    this.hintedThroughSlot = this.chosenThroughHint;
    this.chosenThroughHint = undefined;
  }

  private header(to: NodeId): MessageHeader {
    let header = this.headers.get(to);
    if (header === undefined) {
      header = Object.freeze({ ...this.sender, to });
      this.headers.set(to, header);
    }
    return header;
  }
}
