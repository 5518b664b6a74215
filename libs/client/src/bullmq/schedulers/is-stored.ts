import type { ScheduleSpec } from '../../index.js';

/**
 * Whether a stored schedule has every value that an upsert would write. The cluster fills in defaults, so the stored
 * schedule may have further fields, but none of those that an upsert removes by leaving them out.
 */
export function isStored(spec: ScheduleSpec, stored: ScheduleSpec): boolean {
  const removable = { startAtMs: undefined, endAtMs: undefined, maxRuns: undefined };
  return hasValues(stored, { ...removable, ...spec, job: { limitKey: undefined, ...spec.job } });
}

function hasValues(stored: unknown, given: unknown): boolean {
  if (given instanceof Uint8Array) return stored instanceof Uint8Array && Buffer.compare(stored, given) === 0;
  // The cluster leaves out a priority of 0 and an empty limit key.
  if (typeof given !== 'object' || given === null) return stored === given || (stored === undefined && !given);
  const fields = (stored ?? {}) as Readonly<Record<string, unknown>>;
  return Object.entries(given).every(([name, value]) => hasValues(fields[name], value));
}
