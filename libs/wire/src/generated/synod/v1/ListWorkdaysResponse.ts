// Original file: synod/v1/schedule_service.proto

import type { WorkdaySet as _synod_v1_WorkdaySet, WorkdaySet__Output as _synod_v1_WorkdaySet__Output } from '../../synod/v1/WorkdaySet.js';

export interface ListWorkdaysResponse {
  'workdays'?: readonly (_synod_v1_WorkdaySet)[] | undefined;
}

export interface ListWorkdaysResponse__Output {
  'workdays': (_synod_v1_WorkdaySet__Output)[];
}
