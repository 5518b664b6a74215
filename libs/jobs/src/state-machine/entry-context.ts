import type { JobEvent } from './events.js';
import type { ChildPlace } from '../features/workflows/records.js';

/** What one log entry has done so far. Handlers add events; the entry's replies and retired jobs are collected outside. */
export interface EntryContext {
  readonly slot: number;
  /** Applied time of the command at hand. */
  timeMs: number;
  readonly events: JobEvent[];
  /** Index of the next job that this entry submits, over all its commands. */
  nextJobIndex: number;
  /** Characters of results that conditions and loops of steps have read; absent: none. */
  readUnits?: number;
}

/** Adds a new event about this job. */
export function emitJobEvent(
  entry: EntryContext,
  { part }: { readonly part: ChildPlace | undefined },
  event: JobEvent,
): void {
  if (part !== undefined) event.part = part;
  entry.events.push(event);
}
