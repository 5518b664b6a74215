// The coordinator's own code, as far as a test client uses it (ADR 0093). In the npm package, this module is a separate
// file that only `@synod/client/testing` loads. So it imports nothing from the client, and other modules may use
// `clusterRules` only inside their functions.
import {
  cancelJobFromWire,
  cancelJobsFromWire,
  checkScheduleValues,
  cleanUpStates,
  ContractError,
  countJobsFromWire,
  deleteJobsFromWire,
  jobSpecFromWire,
  jobStates,
  listJobsFromWire,
  sendMessageFromWire,
  setScheduleFromWire,
  submitJobFromWire,
  submitJobsFromWire,
  triggerScheduleFromWire,
  waitReasons,
} from '@synod/contracts';
import { CronError, dateAt, nominalTimes, offsetMsAt, timingFieldOf } from '@synod/cron';
import {
  expiryMs,
  keyFromItem,
  keyFromParameters,
  matchesFilter,
  MAX_FEATURE_LEVEL,
  notBeforeMs,
  readItems,
  takesKeyFromItem,
  valueAt,
  withoutTraceContext,
  type ScheduleSpec,
} from '@synod/jobs';
import type { WireSetScheduleRequest } from '@synod/wire';

export type { Selection } from '@synod/contracts';
export type { JobFilter as CheckedFilter, Task } from '@synod/jobs';
export type CheckedSchedule = Omit<ScheduleSpec, 'timing'>;

export const clusterRules = {
  cancelJobFromWire,
  cancelJobsFromWire,
  checkScheduleValues,
  cleanUpStates,
  ContractError,
  countJobsFromWire,
  dateAt,
  deleteJobsFromWire,
  expiryMs,
  jobSpecFromWire,
  jobStates,
  keyFromItem,
  keyFromParameters,
  listJobsFromWire,
  matchesFilter,
  MAX_FEATURE_LEVEL,
  notBeforeMs,
  readItems,
  readSchedule,
  sendMessageFromWire,
  submitJobFromWire,
  submitJobsFromWire,
  takesKeyFromItem,
  triggerScheduleFromWire,
  valueAt,
  waitReasons,
  withoutTraceContext,
};

/** Validates a schedule together with its timing. */
function readSchedule(request: WireSetScheduleRequest): CheckedSchedule {
  const query = setScheduleFromWire(request);
  const { spec } = query.command(undefined);
  try {
    if (query.when) nominalTimes(query.when.timing);
    else offsetMsAt(0, spec.timeZone ?? 'UTC');
  } catch (error) {
    if (!(error instanceof CronError)) throw error;
    const field = query.when?.names[timingFieldOf(error.facts)] ?? 'spec.time_zone';
    const violations = [{ field, description: error.message }];
    throw new ContractError({ code: 'invalidRequest', violations }, error.message);
  }
  return spec;
}
