// Original file: synod/v1/schedule_service.proto

import type { ScheduleRun as _synod_v1_ScheduleRun, ScheduleRun__Output as _synod_v1_ScheduleRun__Output } from '../../synod/v1/ScheduleRun.js';

export interface RecentRuns {
  'scheduleId'?: (string) | undefined;
  'runs'?: readonly (_synod_v1_ScheduleRun)[] | undefined;
}

export interface RecentRuns__Output {
  'scheduleId': (string);
  'runs': (_synod_v1_ScheduleRun__Output)[];
}
