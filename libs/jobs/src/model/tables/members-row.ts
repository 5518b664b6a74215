import { groupMembers } from '../records/cluster/members.js';
import type { GroupMembers } from '../records/cluster/members.js';
import { Row } from '../rows/rows.js';
import type { RowKind, RowTable } from '../rows/rows.js';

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

/** Holds the group's members, once a log entry has set them. */
export class MembersRow {
  private entry: MembersEntry | undefined = undefined;

  constructor(private readonly rows: RowTable<MembersEntry>) {}

  get inForce(): GroupMembers | undefined {
    return this.entry?.inForce;
  }

  /**
   * Stores a new membership. A membership whose version is not exactly the current version plus one is ignored. The
   * consensus library follows the same rule, so both agree on who the members are.
   */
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

  /** Reverts to the members that the group was first started with. */
  clear(): void {
    if (this.entry !== undefined) this.rows.remove(this.entry);
    this.entry = undefined;
  }

  /** Restores the members from a checkpoint. Returns undefined if they were already restored. */
  restore(inForce: GroupMembers): MembersEntry | undefined {
    if (this.entry !== undefined) return undefined;
    this.entry = new MembersEntry(inForce);
    return this.entry;
  }
}
