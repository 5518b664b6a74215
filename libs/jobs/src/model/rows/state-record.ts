/**
 * One record of a checkpoint. The value is plain data (numbers, strings, booleans, null, arrays and objects), which a
 * codec turns into bytes. Only a page with packed jobs is bytes already (see `StoredPack`). `value` may be computed
 * lazily, but it always shows the state as it was when the record was created.
 *
 * The record with the key `c` holds the state machine's counters. Every other key consists of a letter for the kind of
 * data, and a page number. The letters include `j/` for jobs, `kb/` for idempotency keys, `h/` for the pause after
 * restoring a backup, `m/` for members, `n/` for nodes, `q/` for queue settings, `s/` for client sessions with their
 * replies, `t/` for schedules and `w/` for workers.
 */
export interface StateRecord {
  readonly key: string;
  readonly value: unknown;
}

/**
 * A checkpoint record that changed since the last checkpoint was written. An undefined `value` means that the record
 * was deleted.
 */
export interface StateChange {
  readonly key: string;
  readonly value: unknown;
}
