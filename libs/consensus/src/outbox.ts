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
 * Collects the effects of one step, and withholds what must not leave before a flush (I6, P1).
 *
 * All writes of a step go into one `persist` effect at its end. A message that reveals a durable fact goes through
 * `sendAfterFlush`, which holds it until everything written so far is flushed. Flushes may finish in any order. A
 * message is released only when its own token and all lower tokens are done, so a later write can't stand in for an
 * earlier one that is still in flight.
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

  /** All writes with this token or a lower one are durable. */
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

  /** Adds a write to this step's `persist` effect and returns that effect's token. */
  write(write: LogWrite): number {
    this.writes.push(write);
    return this.issuedToken + 1;
  }

  /**
   * Notes that the log is chosen up to `slot`. This hint causes no write of its own; it is saved with the next write.
   */
  hintChosenThrough(slot: Slot): void {
    this.chosenThroughHint = slot;
  }

  /**
   * Saves the pending hint of how far the log is chosen in this step, unless the last saved hint already reaches
   * `slot`.
   */
  persistHint(slot: Slot): void {
    if (this.hintedThroughSlot < slot) this.writeHint();
  }

  /** Writes that slots are chosen through `slot`, forcing a flush. Returns the token of the write. */
  writeChosenThrough(slot: Slot): number {
    this.chosenThroughHint = undefined;
    this.hintedThroughSlot = slot;
    return this.write({ kind: 'chosenThrough', slot, isAwaited: true });
  }

  /** Sends a message at once. Only for messages that reveal nothing that still has to be flushed. */
  send(to: NodeId, body: MessageBody): void {
    this.effects.push({ type: 'send', message: { header: this.header(to), body } });
  }

  /**
   * Sends a message once all writes so far are flushed. Required for messages that reveal a promise or an accept (I6).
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
