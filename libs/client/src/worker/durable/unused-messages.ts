import type { Message } from './methods.js';

/**
 * Finds the messages that the loser of a `Promise.race` has taken, so that they can go back to the mailbox.
 *
 * A promise can't be cancelled, so a `receive` that has lost stays open, and takes a message that arrives during a later
 * step. The same calls occur when a chain of steps races the `receive`, and under `Promise.all`. But in those cases the
 * handler goes on because of the message, or reads it. Only the order of calls and outcomes counts, so a replay agrees.
 */
export class UnusedMessages {
  /** The names of the receives that have lost, and whose messages the handler has neither reacted to nor read. */
  readonly receiveNames = new Set<string>();
  /** How many outcomes the handler has got. */
  outcomeCount = 0;
  /** The receive that has lost, and whose outcome is the last thing that has happened. */
  private latest: { readonly name: string; isRead: boolean } | undefined;

  /** Call this when the handler makes a durable call, restarts or ends, which is its reaction to the latest outcome. */
  handlerWentOn(): void {
    this.latest = undefined;
  }

  /** Call this before the handler gets the outcome of a durable call. */
  callEnded(name: string): void {
    this.outcomeCount += 1;
    if (this.latest === undefined || this.latest.name === name) return;
    if (!this.latest.isRead) this.receiveNames.add(this.latest.name);
    this.latest = undefined;
  }

  /** Returns the messages of a receive that another call has beaten, as copies that notice when they are read. */
  watch(name: string, messages: readonly Message[]): Message[] {
    const receive = { name, isRead: false };
    this.latest = receive;
    const read = <Value>(value: Value): Value => {
      receive.isRead = true;
      this.receiveNames.delete(name);
      return value;
    };
    return messages.map(({ topic, data }) => ({
      get topic() {
        return read(topic);
      },
      get data() {
        return read(data);
      },
    }));
  }
}
