/**
 * A binary heap that knows the position of each member, so that any member can be moved or removed in logarithmic time.
 * `isBefore` must be a total order.
 */
export class Ranking<Member> {
  private readonly members: Member[] = [];
  private readonly positions = new Map<Member, number>();

  constructor(private readonly isBefore: (left: Member, right: Member) => boolean) {}

  get first(): Member | undefined {
    return this.members[0];
  }

  /** Adds a member, or moves it to its new position. Call it after each change to what `isBefore` compares. */
  update(member: Member): void {
    this.settle(member, this.positions.get(member) ?? this.members.length);
  }

  remove(member: Member): void {
    const position = this.positions.get(member);
    if (position === undefined) return;
    this.positions.delete(member);
    const last = this.members.pop() as Member;
    if (last !== member) this.settle(last, position);
  }

  /** Puts the member where it belongs, starting the search at the position `from`, whose content is overwritten. */
  private settle(member: Member, from: number): void {
    const { members } = this;
    let at = from;
    while (at > 0) {
      const parent = (at - 1) >>> 1;
      if (!this.isBefore(member, members[parent] as Member)) break;
      this.put(members[parent] as Member, at);
      at = parent;
    }
    for (let child = 2 * at + 1; child < members.length; child = 2 * at + 1) {
      const right = members[child + 1];
      if (right !== undefined && this.isBefore(right, members[child] as Member)) child += 1;
      if (!this.isBefore(members[child] as Member, member)) break;
      this.put(members[child] as Member, at);
      at = child;
    }
    this.put(member, at);
  }

  private put(member: Member, position: number): void {
    this.members[position] = member;
    this.positions.set(member, position);
  }
}
