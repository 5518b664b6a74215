import { clusterRules } from './cluster-rules.js';
import { hasFinished, hasStarted, type TestJob } from './test-job.js';
import { testTime } from './test-time.js';

export const EXPIRY_REASON = 'no worker started it in time';

/** Whether a job can no longer start in time. Its delay counts, although a test client skips it. */
export function missesItsStart(found: TestJob): boolean {
  const { spec, job, place } = found;
  const wasRetried = Number(job.revision) > 1;
  if (hasStarted(found) || hasFinished(found) || wasRetried) return false;
  if (job.waitReason === 'WAIT_REASON_STOPPED_HANDLER') return false;
  const times = {
    delayMs: Number(spec.delayMs),
    ...(spec.runAtMs !== undefined && { runAtMs: Number(spec.runAtMs) }),
    ...(spec.expiresAtMs !== undefined && { expiresAtMs: Number(spec.expiresAtMs) }),
    ...(Number(spec.scheduleToStartTimeoutMs) > 0 && {
      scheduleToStartTimeoutMs: Number(spec.scheduleToStartTimeoutMs),
    }),
  };
  const nowMs = testTime.wallMs();
  // A cluster creates a child job only when its turn has come.
  const submittedAtMs = place ? nowMs : Number(job.submittedAtMs);
  const notBeforeMs = clusterRules.notBeforeMs(times, submittedAtMs);
  const expiryMs = (clusterRules.expiryMs(times, submittedAtMs) ?? Infinity) + (found.postponedMs ?? 0);
  // An array expires only during its delay. After that, its tasks do.
  if (spec.array) return notBeforeMs > submittedAtMs && expiryMs <= notBeforeMs;
  return expiryMs <= Math.max(nowMs, notBeforeMs);
}
