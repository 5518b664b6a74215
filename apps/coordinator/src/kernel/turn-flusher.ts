/**
 * Batches sends by turn of the event loop. The first item of a turn is flushed at once, to keep the latency of a lone
 * request low. Later items of the same turn are flushed together at its end.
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
