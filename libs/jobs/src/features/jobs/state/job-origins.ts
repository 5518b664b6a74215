import type { Firing, JobSource } from '../job.js';
import type { ChildPlace } from '../../workflows/records.js';

/** Where a job comes from. Jobs of which the same is true share it. */
export interface JobOrigin {
  /** Who submitted it, as the cluster knows them; empty without authentication. */
  readonly principal: string;
  /** What they said themselves; undefined: nothing. */
  readonly source: JobSource | undefined;
  /** Of the schedule that submitted it. */
  readonly firing: Firing | undefined;
  /** Of the workflow or array that made it. */
  readonly part?: ChildPlace;
}

const UNKNOWN: JobOrigin = Object.freeze({ principal: '', source: undefined, firing: undefined });
const MAX_KNOWN = 4_096;

/**
 * Finds what was said of a job before, so that a million jobs submitted one by one share it. It is a cache and no part of the state: what is in it
 * changes memory, never a result.
 */
export class JobOrigins {
  private readonly known = new Map<string, JobOrigin>();

  of(principal: string, source?: JobSource, firing?: Firing): JobOrigin {
    if (firing !== undefined) return { principal, source, firing };
    if (principal === '' && source === undefined) return UNKNOWN;
    const key = JSON.stringify([principal, source?.submitter, source?.file]);
    let origin = this.known.get(key);
    if (origin === undefined) {
      if (this.known.size >= MAX_KNOWN) this.known.clear();
      origin = { principal, source, firing };
      this.known.set(key, origin);
    }
    return origin;
  }
}
