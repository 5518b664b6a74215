import { added, count, integer, optional, text } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { fingerprint } from './idempotency-key.js';

export const keyReservation = record({
  /** Stands for the queue and the unique key. */
  fingerprint,
  /** The slot and the index in the id of the job that has the key. */
  slot: count,
  index: count,
  /** A hash of the job's handler, which reveals a duplicate for another handler after the job has left the state. */
  handlerHash: integer,
  /** 0 for an alias, which lasts until its job is removed. */
  uniqueForMs: count,
  /** When the key becomes free. Unset while the job is unfinished. */
  expiresAtMs: optional(count),
  /** The queue that the key counts for. Unset if the key was reserved below feature level 17. */
  queue: added(text),
});
/** A unique key that belongs to one job until `uniqueForMs` after that job's end (ADR 0096). */
export type KeyReservation = ValueOf<typeof keyReservation>;

export function isAlias({ uniqueForMs }: KeyReservation): boolean {
  return uniqueForMs === 0;
}
