import { LONGEST_TIMER_MS } from '@synod/base';
import type { JobSpec } from '@synod/jobs';

/** A poll's timeout may be shorter than a command needs to start on a busy host. */
const MIN_CHECK_TIMEOUT_MS = 10_000;

/**
 * Returns the spec that a worker gets. A command that polls and has no timeout gets its poll's timeout for each check,
 * because only the end of a check ends a poll (ADR 0076). A request always has a timeout of its own.
 */
export function withCheckTimeout(spec: JobSpec): JobSpec {
  const { poll, task, startToCloseTimeoutMs } = spec;
  if (poll === undefined || task.kind !== 'exec' || startToCloseTimeoutMs > 0) return spec;
  // An agent without the feature `longTimeouts` refuses a timeout that exceeds one timer.
  const timeoutMs = Math.min(Math.max(poll.timeoutMs, MIN_CHECK_TIMEOUT_MS), LONGEST_TIMER_MS);
  return { ...spec, startToCloseTimeoutMs: timeoutMs };
}
