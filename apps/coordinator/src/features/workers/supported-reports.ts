import { SHARING_LEVEL } from '@synod/jobs';
import type { AttemptReport } from '@synod/jobs';

/**
 * Removes from a worker's reports what the cluster's feature level doesn't allow. Refusing such a report would make the
 * worker resend it forever. Without its `snoozeMs`, a snooze is the failure that an older coordinator would record.
 */
export function supportedReports(reports: AttemptReport[], featureLevel: number): AttemptReport[] {
  return featureLevel >= SHARING_LEVEL ? reports : reports.map(withoutSnooze);
}

function withoutSnooze(report: AttemptReport): AttemptReport {
  if (report.end?.snoozeMs === undefined) return report;
  const { snoozeMs: _, ...end } = report.end;
  return { ...report, end };
}
