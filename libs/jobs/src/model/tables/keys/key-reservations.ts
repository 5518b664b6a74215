import { Column } from '../../../collections/column.js';
import { HandleHeap } from '../../../collections/handle-heap.js';
import { Handles } from '../../../collections/handles.js';
import { count } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import type { Fingerprint } from '../../records/jobs/idempotency-key.js';
import { keyReservation } from '../../records/jobs/key-reservation.js';
import type { KeyReservation } from '../../records/jobs/key-reservation.js';
import { Blocks } from '../../rows/blocks.js';
import type { Block } from '../../rows/blocks.js';
import type { RowKind, RowTable } from '../../rows/rows.js';
import { Fingerprints } from './fingerprints.js';
import { KeyQueues } from './key-queues.js';
import { JobIdColumn } from '../../storage/job-id-column.js';

const reservationsRow = record({ order: count, reservations: list(keyReservation) });
type ReservationsRow = ValueOf<typeof reservationsRow>;

export const KEY_RESERVATION_ROWS: RowKind<Block<ReservationsRow>, ReservationsRow> = {
  letter: 'kr',
  shape: reservationsRow,
  valueOf: (block) => block.blocks.rowOf(block),
  rowsPerPage: 1,
  changeWeight: 64,
};

/**
 * The reserved unique keys, outside the JavaScript heap. An expired reservation is ignored at once, but is removed
 * later, a few at a time.
 */
export class KeyReservations {
  private readonly handles = new Handles();
  private readonly fingerprints = new Fingerprints();
  private readonly jobs = new JobIdColumn();
  private readonly handlerHash = new Column(Int32Array);
  private readonly uniqueForMs = new Column(Float64Array);
  /** Infinity while the job is unfinished. */
  private readonly expiresAtMs = new Column(Float64Array);
  private readonly expiry = new HandleHeap((left, right) => this.expiresBefore(left, right));
  private readonly blocks: Blocks<ReservationsRow>;
  private readonly keyQueues: KeyQueues;

  constructor(rows: RowTable<Block<ReservationsRow>>, maxQueues: number) {
    // No reservation is ever dropped for lack of room, so their ages don't matter.
    this.keyQueues = new KeyQueues({ weightOf: () => 1, addedAtMs: () => 0 }, maxQueues);
    this.blocks = new Blocks<ReservationsRow>(rows, {
      rowOf: (order, handles) => ({ order, reservations: handles.map((handle) => this.read(handle)) }),
      weightOf: () => 1,
    });
  }

  /** Includes expired reservations until they are removed. */
  get size(): number {
    return this.expiry.size;
  }

  /** How many reservations each queue has. Those from below feature level 17 count for no queue. */
  get queues(): Pick<KeyQueues, 'exceedsShare' | 'largest' | 'nameFor' | 'weightOf'> {
    return this.keyQueues;
  }

  /** When the first reservation expires, or Infinity. */
  get firstExpiryMs(): number {
    const { first } = this.expiry;
    return first === undefined ? Infinity : this.expiresAtMs.get(first);
  }

  all(): readonly KeyReservation[] {
    return this.blocks.items().map((handle) => this.read(handle));
  }

  /** Returns the key's reservation, unless it has expired. */
  find(fingerprint: Fingerprint, nowMs: number): KeyReservation | undefined {
    const handle = this.fingerprints.find(fingerprint);
    return handle === undefined || this.expiresAtMs.get(handle) <= nowMs ? undefined : this.read(handle);
  }

  /** Returns a job's unexpired reservations. A job has several if its queue or its key has changed. */
  ofJob(job: Pick<KeyReservation, 'slot' | 'index'>, nowMs: number): readonly KeyReservation[] {
    const found = this.jobs.handlesOf(job).filter((handle) => this.expiresAtMs.get(handle) > nowMs);
    return found.sort((left, right) => this.fingerprints.compare(left, right)).map((handle) => this.read(handle));
  }

  /** Stores a reservation in place of any other one of its key. */
  set(reservation: KeyReservation): void {
    this.delete(reservation);
    this.blocks.add(this.store(reservation));
  }

  delete({ fingerprint }: KeyReservation): void {
    const handle = this.fingerprints.find(fingerprint);
    if (handle !== undefined) this.remove(handle);
  }

  forgetExpired(nowMs: number, limit: number): void {
    for (let removed = 0; removed < limit; removed += 1) {
      const { first } = this.expiry;
      if (first === undefined || this.expiresAtMs.get(first) > nowMs) return;
      this.remove(first);
    }
  }

  /** Restores a block from a checkpoint. Returns undefined if it is empty, or if one of its keys already exists. */
  restore({ order, reservations }: ReservationsRow): Block<ReservationsRow> | undefined {
    const handles: number[] = [];
    for (const reservation of reservations) {
      if (this.fingerprints.find(reservation.fingerprint) !== undefined) return undefined;
      handles.push(this.store(reservation));
    }
    return handles.length === 0 ? undefined : this.blocks.restore(order, handles);
  }

  /** Puts the restored blocks in order, pausing after each. */
  *finishRestore(): Generator<void> {
    for (const _handles of this.blocks.finishRestore()) yield;
  }

  private store(reservation: KeyReservation): number {
    const handle = this.handles.take();
    this.fingerprints.add(handle, reservation.fingerprint);
    this.jobs.set(handle, reservation);
    this.handlerHash.set(handle, reservation.handlerHash);
    this.uniqueForMs.set(handle, reservation.uniqueForMs);
    this.expiresAtMs.set(handle, reservation.expiresAtMs ?? Infinity);
    this.expiry.add(handle);
    if (reservation.queue !== undefined) {
      this.keyQueues.assign(handle, reservation.queue);
      this.keyQueues.append(handle);
    }
    return handle;
  }

  private read(handle: number): KeyReservation {
    const { slot, index } = this.jobs.get(handle);
    const reservation = {
      fingerprint: this.fingerprints.get(handle),
      slot,
      index,
      handlerHash: this.handlerHash.get(handle),
      uniqueForMs: this.uniqueForMs.get(handle),
    };
    const expiresAtMs = this.expiresAtMs.get(handle);
    if (expiresAtMs !== Infinity) Object.assign(reservation, { expiresAtMs });
    if (this.keyQueues.has(handle)) Object.assign(reservation, { queue: this.keyQueues.nameOf(handle) });
    return reservation;
  }

  private remove(handle: number): void {
    this.blocks.remove(handle);
    this.expiry.remove(handle);
    if (this.keyQueues.has(handle)) this.keyQueues.remove(handle);
    this.jobs.clear(handle);
    this.fingerprints.remove(handle);
    this.handles.release(handle);
  }

  private expiresBefore(left: number, right: number): boolean {
    const leftMs = this.expiresAtMs.get(left);
    const rightMs = this.expiresAtMs.get(right);
    return leftMs === rightMs ? this.fingerprints.compare(left, right) < 0 : leftMs < rightMs;
  }
}
