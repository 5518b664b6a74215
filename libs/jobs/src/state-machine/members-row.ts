import { groupMembers } from './members.js';
import type { GroupMembers } from './members.js';
import { Row } from '../checkpoints/rows.js';
import type { RowKind, RowTable } from '../checkpoints/rows.js';

export class MembersEntry extends Row {
  constructor(public inForce: GroupMembers) {
    super();
  }
}

export const MEMBERS_ROWS: RowKind<MembersEntry, GroupMembers> = {
  letter: 'm',
  shape: groupMembers,
  valueOf: ({ inForce }) => inForce,
  rowsPerPage: 1,
};

/** Who is in the group, from the first entry on that says so. */
export class MembersRow {
  private entry: MembersEntry | undefined = undefined;

  constructor(private readonly rows: RowTable<MembersEntry>) {}

  get inForce(): GroupMembers | undefined {
    return this.entry?.inForce;
  }

  /** A set that doesn't follow the one in force changes nothing, as for consensus. */
  set(set: GroupMembers): void {
    if (set.version !== (this.inForce?.version ?? 0) + 1) return;
    if (this.entry === undefined) {
      this.entry = new MembersEntry(set);
      this.rows.add(this.entry);
    } else {
      this.entry.inForce = set;
      this.rows.change(this.entry);
    }
  }

  /** They are those of the first start again. */
  clear(): void {
    if (this.entry !== undefined) this.rows.remove(this.entry);
    this.entry = undefined;
  }

  /** The row of a checkpoint; undefined when there is one already. */
  restore(inForce: GroupMembers): MembersEntry | undefined {
    if (this.entry !== undefined) return undefined;
    this.entry = new MembersEntry(inForce);
    return this.entry;
  }
}
