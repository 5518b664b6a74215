// Original file: synod/v1/schedule_service.proto

import type { ScheduleTime as _synod_v1_ScheduleTime, ScheduleTime__Output as _synod_v1_ScheduleTime__Output } from '../../synod/v1/ScheduleTime.js';
import type { UncountedRun as _synod_v1_UncountedRun, UncountedRun__Output as _synod_v1_UncountedRun__Output } from '../../synod/v1/UncountedRun.js';

export interface ScheduleDay {
  'date'?: (string) | undefined;
  'states'?: (string) | undefined;
  'counts'?: ({[key: string]: number}) | undefined;
  'times'?: readonly (_synod_v1_ScheduleTime)[] | undefined;
  'otherValueCounts'?: ({[key: string]: number}) | undefined;
  'uncountedRuns'?: readonly (_synod_v1_UncountedRun)[] | undefined;
}

export interface ScheduleDay__Output {
  'date': (string);
  'states': (string);
  'counts': ({[key: string]: number});
  'times': (_synod_v1_ScheduleTime__Output)[];
  'otherValueCounts': ({[key: string]: number});
  'uncountedRuns': (_synod_v1_UncountedRun__Output)[];
}
