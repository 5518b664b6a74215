/** A coordinator of the group, as `--initial-members` names it. */
export interface Member {
  readonly id: string;
  readonly address: string;
}
