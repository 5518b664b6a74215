import type { WireAttemptReportInput, WireSessionRequestInput } from '@synod/wire';

const DEFAULT_POLICY = { maxAttempts: 3, initialMs: 100 };

/**
 * Turns some failures of commands into the reports that only a handler or a host that shuts down would send. The
 * simulated machines have neither. The fencing token selects the variant, so a report stays the same when it is resent.
 */
export function withVariedFailures(request: WireSessionRequestInput): WireSessionRequestInput {
  const { reports } = request;
  if (!reports?.reports) return request;
  return { ...request, reports: { ...reports, reports: reports.reports.map(varied) } };
}

function varied(report: WireAttemptReportInput): WireAttemptReportInput {
  const { end, fencingToken } = report;
  if (end?.outcome !== 'ATTEMPT_STATE_FAILED' || !end.exitCode) return report;
  switch (BigInt(String(fencingToken)) % 8n) {
    case 0n:
    case 1n:
      return { ...report, causedByHost: true, end: { outcome: 'ATTEMPT_STATE_LOST', message: 'its host stopped it' } };
    case 2n:
      return { ...report, end: { ...end, retryAdvice: { isRequested: true, defaultPolicy: DEFAULT_POLICY } } };
    case 3n:
      return {
        ...report,
        end: { ...end, retryAdvice: { isRequested: true, delayMs: 300, defaultPolicy: DEFAULT_POLICY } },
      };
    case 4n:
      return { ...report, end: { ...end, retryAdvice: { isFinal: true } } };
    default:
      return report;
  }
}
