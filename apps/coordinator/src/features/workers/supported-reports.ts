import { HOST_LOSSES_LEVEL, SHARING_LEVEL } from '@synod/jobs';
import type { AttemptReport } from '@synod/jobs';

/**
 * Removes from a worker's reports what the cluster's feature level doesn't allow. Refusing such a report would make the
 * worker resend it forever. Without its `snoozeMs`, a snooze is the failure that an older coordinator would record.
 */
export function supportedReports(reports: AttemptReport[], featureLevel: number): AttemptReport[] {
  if (featureLevel >= HOST_LOSSES_LEVEL) return reports;
  const withoutCauses = reports.map(withoutCause);
  return featureLevel >= SHARING_LEVEL ? withoutCauses : withoutCauses.map(withoutSnooze);
}

function withoutCause(report: AttemptReport): AttemptReport {
  if (report.causedByHost === undefined) return report;
  const { causedByHost: _, ...rest } = report;
  return rest;
}

function withoutSnooze(report: AttemptReport): AttemptReport {
  if (report.end?.snoozeMs === undefined) return report;
  const { snoozeMs: _, ...end } = report.end;
  return { ...report, end };
}
