// Original file: synod/v1/schedule_service.proto

import type { WorkdaySet as _synod_v1_WorkdaySet, WorkdaySet__Output as _synod_v1_WorkdaySet__Output } from '../../synod/v1/WorkdaySet.js';

export interface GetWorkdaysResponse {
  'workdays'?: (_synod_v1_WorkdaySet | null) | undefined;
}

export interface GetWorkdaysResponse__Output {
  'workdays': (_synod_v1_WorkdaySet__Output | null);
}
