import { MASKED_RESULTS_LEVEL } from '@synod/jobs';
import type { AttemptReport } from '@synod/jobs';

/**
 * Removes from a worker's reports what the cluster's feature level doesn't allow. Refusing such a report would make the
 * worker resend it forever.
 */
export function supportedReports(reports: AttemptReport[], featureLevel: number): AttemptReport[] {
  return featureLevel < MASKED_RESULTS_LEVEL ? reports.map(withoutResultMasked) : reports;
}

function withoutResultMasked(report: AttemptReport): AttemptReport {
  if (report.end?.resultMasked === undefined) return report;
  const { resultMasked: _, ...end } = report.end;
  return { ...report, end };
}
