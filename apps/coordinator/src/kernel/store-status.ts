import type { WireStoreStatusInput } from '@synod/wire';

/** The status of an external store, such as Redis or Consul, as this coordinator sees it. */
export interface StoreStatus {
  readonly use: 'taskStore' | 'recordCache' | 'nodeStore';
  /** A human-readable location without secrets, such as `Redis at 10.0.0.1:6379`. */
  readonly place: string;
  /** A human-readable description of the problem; empty if the store is healthy. */
  readonly problem: string;
  /** When the problem started, in Unix milliseconds; undefined if the store is healthy. */
  readonly sinceMs: number | undefined;
}

export function storeToWire({ use, place, problem, sinceMs }: StoreStatus): WireStoreStatusInput {
  return { use, place, problem, ...(sinceMs === undefined ? {} : { sinceMs: String(sinceMs) }) };
}
