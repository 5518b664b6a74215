// Original file: synod/v1/schedule_service.proto

import type { ScheduleRun as _synod_v1_ScheduleRun, ScheduleRun__Output as _synod_v1_ScheduleRun__Output } from '../../synod/v1/ScheduleRun.js';
import type { StepHistory as _synod_v1_StepHistory, StepHistory__Output as _synod_v1_StepHistory__Output } from '../../synod/v1/StepHistory.js';
import type { NotKept as _synod_v1_NotKept, NotKept__Output as _synod_v1_NotKept__Output } from '../../synod/v1/NotKept.js';

export interface ListScheduleRunsResponse {
  'runs'?: readonly (_synod_v1_ScheduleRun)[] | undefined;
  'steps'?: readonly (_synod_v1_StepHistory)[] | undefined;
  'nextPageToken'?: (string) | undefined;
  'notKept'?: (_synod_v1_NotKept | null) | undefined;
}

export interface ListScheduleRunsResponse__Output {
  'runs': (_synod_v1_ScheduleRun__Output)[];
  'steps': (_synod_v1_StepHistory__Output)[];
  'nextPageToken': (string);
  'notKept': (_synod_v1_NotKept__Output | null);
}
