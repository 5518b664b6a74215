/** Counts pieces of work, and notes the most pieces that were done in one turn of the event loop. */
export class WorkPerTurn {
  total = 0;
  most = 0;
  private inThisTurn = 0;

  count(): void {
    if (this.inThisTurn === 0) setImmediate(() => (this.inThisTurn = 0));
    this.inThisTurn += 1;
    this.total += 1;
    this.most = Math.max(this.most, this.inThisTurn);
  }
}
