import type { WireStoreStatusInput } from '@synod/wire';

/** What this coordinator knows of a store outside the cluster, which others run. */
export interface StoreStatus {
  readonly use: 'taskStore' | 'recordCache' | 'nodeStore';
  /** For people, without secrets: `Redis at 10.0.0.1:6379`. */
  readonly place: string;
  /** For people; empty when all is well. */
  readonly problem: string;
  /** Unix time; undefined when all is well. */
  readonly sinceMs: number | undefined;
}

export function storeToWire({ use, place, problem, sinceMs }: StoreStatus): WireStoreStatusInput {
  return { use, place, problem, ...(sinceMs === undefined ? {} : { sinceMs: String(sinceMs) }) };
}
