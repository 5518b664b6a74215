// All replicas must use the same values for the constants in this file, so a change needs a new feature level.
import { count, text } from '../../../record-declarations/cells.js';
import { HashLanes } from '../../../record-declarations/hash-lanes.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import type { StoredKey } from '../../records/jobs/idempotency-key.js';
import { KeyedRows } from '../../rows/keyed-rows.js';
import type { KeyedRow } from '../../rows/keyed-rows.js';
import type { RowTable } from '../../rows/rows.js';
import { OTHER_QUEUES } from './key-queues.js';

export const stampFloor = record({ order: count, name: text, slot: count });
type StampFloor = ValueOf<typeof stampFloor>;

const WRITES = 'writes';
const QUEUES = 'queues';
/** Queues share this many floors by their hash, so that a busy queue raises the floor of few others. */
const QUEUE_FLOORS = 256;

const lanes = new HashLanes();

/**
 * Records how far the cluster has forgotten writes and idempotency keys. Each floor is the newest slot of anything
 * forgotten of its kind. A write whose stamp is below a floor may have had an effect that nobody remembers.
 */
export class StampFloors extends KeyedRows<string, StampFloor> {
  constructor(rows: RowTable<KeyedRow<StampFloor>>) {
    super(rows, ({ name }) => name);
  }

  get ofWrites(): number {
    return this.slotOf(WRITES);
  }

  /** Returns the floor for an idempotency key, which may have expired or been dropped. */
  ofKey(queue: string, lifetimeMs: number): number {
    const names = [nameOfLifetime(lifetimeMs), nameOfQueue(queue), nameOfQueue(OTHER_QUEUES)];
    return Math.max(...names.map((name) => this.slotOf(name)));
  }

  /** Like {@link ofKey}, for keys whose queues are unknown. */
  ofAnyQueue(lifetimeMs: number): number {
    const floors = this.all().filter(({ name }) => name.startsWith(QUEUES));
    return Math.max(this.slotOf(nameOfLifetime(lifetimeMs)), ...floors.map(({ slot }) => slot));
  }

  writeForgotten(slot: number): void {
    this.raise(WRITES, slot);
  }

  keyForgotten({ queue, lifetimeMs, slot }: StoredKey, cause: 'expired' | 'dropped'): void {
    this.raise(cause === 'expired' ? nameOfLifetime(lifetimeMs) : nameOfQueue(queue), slot);
  }

  private slotOf(name: string): number {
    return this.get(name)?.slot ?? 0;
  }

  private raise(name: string, slot: number): void {
    const floor = this.get(name);
    if (floor === undefined || slot > floor.slot) this.set({ order: floor?.order ?? this.size, name, slot });
  }
}

/** Keys share a floor only if their lifetimes differ by less than a factor of two, because short ones keep it recent. */
function nameOfLifetime(lifetimeMs: number): string {
  return `lifetimes of ${lifetimeMs.toString(2).length} bits`;
}

function nameOfQueue(queue: string): string {
  return `${QUEUES} ${(lanes.begin(0).text(queue).finish().a >>> 0) % QUEUE_FLOORS}`;
}
