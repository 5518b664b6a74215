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
 * Collects the effects of one step of the replica, and holds back messages that must wait for a disk flush (invariant
 * I6, pitfall P1).
 *
 * All disk writes of a step go into one `persist` effect, which is numbered by a token. A message that depends on those
 * writes is sent with `sendAfterFlush`. Flushes may finish in any order, so the message is released only when the
 * flushes for its token and for all lower tokens have finished.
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

  /** The token (sequence number) of the newest write, including the writes of the current step. */
  get coveringToken(): number {
    return this.writes.length > 0 ? this.issuedToken + 1 : this.issuedToken;
  }

  /** True if the current step has added a write. */
  get hasWrites(): boolean {
    return this.writes.length > 0;
  }

  emit(effect: Effect): void {
    this.effects.push(effect);
  }

  /** Adds a disk write to the current step's `persist` effect. Returns the effect's sequence number (token). */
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
   * Writes the slot number that was last passed to `hintChosenThrough` to disk in this step. Does nothing if the number
   * on disk is already at least `slot`.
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

  /** Marks one `persist` effect as durable, and releases the messages that waited for it. */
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
   * Ends the step and returns its effects. The `persist` effect comes last, so that messages that don't wait for the
   * disk are sent first.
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
