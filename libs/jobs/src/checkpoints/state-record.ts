/**
 * One record of a checkpoint. The value is plain data (numbers, strings, booleans, null, arrays and objects), which a
 * codec turns into bytes. The value may be built on each read, but always reflects the state when the record was taken.
 *
 * The key `c` holds the counters. Every other key is a letter for the kind of row and a page number. The letters
 * include `j/` jobs, `k/` idempotency keys, `h/` the pause after restoring a backup, `m/` members, `n/` nodes, `q/`
 * queue settings, `s/` client sessions with their replies, `t/` schedules and `w/` workers.
 */
export interface StateRecord {
  readonly key: string;
  readonly value: unknown;
}

/** A record that changed since the last checkpoint. An undefined `value` means that the record was deleted. */
export interface StateChange {
  readonly key: string;
  readonly value: unknown;
}
