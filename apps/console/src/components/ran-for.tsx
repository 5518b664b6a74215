import type { Job } from '../api/types.js';
import { Took } from './marks.js';

/** Shows how long a job has been running or has run. Shows nothing for a job that hasn't started. */
export function RanFor({ job: { startedAtMs, durationMs } }: { job: Job }) {
  if (startedAtMs === undefined) return null;
  const toMs = durationMs === undefined ? undefined : Number(startedAtMs) + Number(durationMs);
  return <Took fromMs={startedAtMs} toMs={toMs} />;
}
