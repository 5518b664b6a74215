import {
  DURABLE_STEPS_LEVEL,
  HOST_LOSSES_LEVEL,
  JOURNALS_V2_LEVEL,
  MASKED_RESULTS_LEVEL,
  PROGRESS_VALUES_LEVEL,
  RESULT_COPIES_LEVEL,
  RETRY_ADVICE_LEVEL,
  SHARING_LEVEL,
  VALUES_LEVEL,
} from '@synod/jobs';
import type { AttemptReport } from '@synod/jobs';

/**
 * Removes from a worker's reports what the cluster's feature level doesn't allow. Refusing such a report would make the
 * worker resend it forever. Without its `snoozeMs`, a snooze is the failure that an older coordinator would record.
 */
export function supportedReports(reports: AttemptReport[], featureLevel: number): AttemptReport[] {
  let supported = reports;
  if (featureLevel < MASKED_RESULTS_LEVEL) supported = supported.map(withoutResultMasked);
  if (featureLevel < PROGRESS_VALUES_LEVEL) supported = supported.map(withoutProgressValue);
  if (featureLevel < VALUES_LEVEL) supported = supported.map(withoutValues);
  if (featureLevel < RESULT_COPIES_LEVEL) supported = supported.map(withoutResultCopy);
  if (featureLevel < JOURNALS_V2_LEVEL) supported = supported.map(withoutRestart);
  if (featureLevel < DURABLE_STEPS_LEVEL) supported = supported.map(withoutSuspension);
  if (featureLevel < RETRY_ADVICE_LEVEL) supported = supported.map(withoutAdvice);
  if (featureLevel < HOST_LOSSES_LEVEL) supported = supported.map(withoutCause);
  if (featureLevel < SHARING_LEVEL) supported = supported.map(withoutSnooze);
  return supported;
}

function withoutResultMasked(report: AttemptReport): AttemptReport {
  if (report.end?.resultMasked === undefined) return report;
  const { resultMasked: _, ...end } = report.end;
  return { ...report, end };
}

function withoutProgressValue(report: AttemptReport): AttemptReport {
  if (report.end?.progressValue === undefined) return report;
  const { progressValue: _, ...end } = report.end;
  return { ...report, end };
}

function withoutValues(report: AttemptReport): AttemptReport {
  if (report.end === undefined) return report;
  const { resultRef, outputs, waitsForValueStore, ...end } = report.end;
  if ((resultRef ?? outputs ?? waitsForValueStore) === undefined) return report;
  const message = `stored values need feature level ${VALUES_LEVEL}: upgrade all coordinators`;
  return { ...report, end: { ...end, outcome: 'failed', message } };
}

function withoutResultCopy(report: AttemptReport): AttemptReport {
  if (report.end?.resultRef === undefined || report.end.result === '') return report;
  const { resultRef: _, ...end } = report.end;
  return { ...report, end };
}

function withoutRestart(report: AttemptReport): AttemptReport {
  if (report.end?.restarted === undefined) return report;
  const { restartPayload: _payload, restartPayloadRef: _payloadRef, ...rest } = report;
  const { restarted: _restarted, ...end } = report.end;
  return {
    ...rest,
    end: { ...end, message: `a restart needs feature level ${JOURNALS_V2_LEVEL}: upgrade all coordinators` },
  };
}

function withoutAdvice(report: AttemptReport): AttemptReport {
  if (report.retryAdvice === undefined || report.end === undefined) return report;
  const { retryAdvice: _, ...rest } = report;
  const message = `${report.end.message} (the handler's advice on a retry needs feature level ${RETRY_ADVICE_LEVEL})`;
  return { ...rest, end: { ...report.end, message } };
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

function withoutSuspension(report: AttemptReport): AttemptReport {
  if (report.end?.suspendedOn === undefined) return report;
  const { suspendedOn: _, ...end } = report.end;
  return { ...report, end };
}
