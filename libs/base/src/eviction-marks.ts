/**
 * Remembers for each user of a pool how far its items have been evicted, so that a reader can be told what is missing.
 * A mark is the order of an item, such as a log slot or a minute.
 *
 * The number of marks is bounded. At the limit, the older half of them is replaced by one mark for all users. A user may
 * then be told of a gap that it doesn't have, but a gap is never hidden.
 */
export class EvictionMarks {
  private readonly byUser = new Map<string, number>();
  private ofAllUsers = -Infinity;

  constructor(private readonly maxUsers: number) {}

  note(user: string, order: number): void {
    this.byUser.set(user, Math.max(order, this.through(user)));
    if (this.byUser.size > this.maxUsers) this.mergeOlderHalf();
  }

  /** Returns the order of the user's newest evicted item, or -Infinity if the user has lost nothing. */
  through(user: string): number {
    return this.byUser.get(user) ?? this.ofAllUsers;
  }

  private mergeOlderHalf(): void {
    const orders = Float64Array.from(this.byUser.values()).sort();
    this.ofAllUsers = orders[orders.length >>> 1] as number;
    for (const [user, order] of this.byUser) if (order <= this.ofAllUsers) this.byUser.delete(user);
  }
}
