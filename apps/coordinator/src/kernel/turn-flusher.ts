/**
 * Sends what gathers. The first of a turn of the event loop goes out at once, for somebody may wait for it alone; what follows in the same
 * turn goes out together at its end.
 */
export class TurnFlusher {
  private asked = false;
  private flushedThisTurn = false;

  constructor(private readonly flush: () => void) {}

  /** There is something to send. */
  ask(): void {
    if (this.asked) return;
    this.asked = true;
    if (this.flushedThisTurn) return;
    queueMicrotask(() => {
      this.run();
    });
  }

  private run(): void {
    this.asked = false;
    this.flushedThisTurn = true;
    setImmediate(() => {
      this.flushedThisTurn = false;
      if (this.asked) this.run();
    });
    this.flush();
  }
}
