import type { GroupMembers } from '../model/records/cluster/members.js';
import { readPage } from '../model/rows/page-records.js';
import { MEMBERS_ROWS } from '../model/tables/members-row.js';

/** The key of the checkpoint record with the group's members starts with this. It exists once they have changed. */
export const MEMBERS_KEY_PREFIX = `${MEMBERS_ROWS.letter}/`;

/** Decodes the value of that record. */
export function membersOfPage(value: unknown): GroupMembers | undefined {
  return readPage(MEMBERS_ROWS, value)?.[0];
}
