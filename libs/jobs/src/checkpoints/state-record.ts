/**
 * One record of the active state as it goes into a checkpoint and comes back: plain data (numbers, strings, booleans, null, arrays
 * and objects of them), which is made each time it is read, of the state as it was; its bytes are the business of a codec. `c` has the counters;
 * all others are pages of rows of one kind, which their key tells with the page's number: `j/` jobs, `k/` idempotency keys,
 * `h/` that it is held, `m/` the members of the group, `n/` nodes, `q/` what was set of queues, `s/` client sessions with their replies,
 * `t/` schedules, `w/` workers.
 */
export interface StateRecord {
  readonly key: string;
  readonly value: unknown;
}

/** A record that changed since changes were last taken; `value` undefined: it is gone. */
export interface StateChange {
  readonly key: string;
  readonly value: unknown;
}
