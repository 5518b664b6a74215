import { EXPECTED_ERRORS_LEVEL, MASKED_RESULTS_LEVEL } from '@synod/jobs';
import type { AttemptReport } from '@synod/jobs';

/**
 * Removes from a worker's reports what the cluster's feature level doesn't allow. Refusing such a report would make the
 * worker resend it forever.
 */
export function supportedReports(reports: AttemptReport[], featureLevel: number): AttemptReport[] {
  let supported = reports;
  if (featureLevel < MASKED_RESULTS_LEVEL) supported = supported.map((it) => without('resultMasked', it));
  if (featureLevel < EXPECTED_ERRORS_LEVEL) supported = supported.map((it) => without('expectedError', it));
  return supported;
}

function without(field: 'resultMasked' | 'expectedError', report: AttemptReport): AttemptReport {
  if (report.end?.[field] === undefined) return report;
  const end = { ...report.end };
  delete end[field];
  return { ...report, end };
}
