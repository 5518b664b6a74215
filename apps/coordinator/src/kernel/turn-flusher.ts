/**
 * Combines the messages that are queued in one event loop iteration into few sends. The first message is sent at once,
 * so that a single request isn't delayed. The other messages are sent together when the iteration ends.
 */
export class TurnFlusher {
  private requested = false;
  private flushedThisTurn = false;

  constructor(private readonly flush: () => void) {}

  /** Requests a flush. Call it after queueing something to send. */
  request(): void {
    if (this.requested) return;
    this.requested = true;
    if (this.flushedThisTurn) return;
    queueMicrotask(() => {
      this.run();
    });
  }

  private run(): void {
    this.requested = false;
    this.flushedThisTurn = true;
    setImmediate(() => {
      this.flushedThisTurn = false;
      if (this.requested) this.run();
    });
    this.flush();
  }
}
