// Original file: synod/v1/schedule_service.proto

import type { Timing as _synod_v1_Timing, Timing__Output as _synod_v1_Timing__Output } from '../../synod/v1/Timing.js';
import type { DstRule as _synod_v1_DstRule, DstRule__Output as _synod_v1_DstRule__Output } from '../../synod/v1/DstRule.js';
import type { DayOffPolicy as _synod_v1_DayOffPolicy, DayOffPolicy__Output as _synod_v1_DayOffPolicy__Output } from '../../synod/v1/DayOffPolicy.js';
import type { Long } from '@grpc/proto-loader';

export interface PreviewScheduleRequest {
  'scheduleId'?: (string) | undefined;
  'timing'?: (_synod_v1_Timing | null) | undefined;
  'count'?: (number) | undefined;
  'afterMs'?: (number | string | Long) | undefined;
  'cron'?: (string) | undefined;
  'timeZone'?: (string) | undefined;
  'dst'?: (_synod_v1_DstRule) | undefined;
  'everyMs'?: (number | string | Long) | undefined;
  'offsetMs'?: (number | string | Long) | undefined;
  'workdays'?: (string) | undefined;
  'onDayOff'?: (_synod_v1_DayOffPolicy) | undefined;
  '_afterMs'?: "afterMs" | undefined;
  '_cron'?: "cron" | undefined;
  '_timeZone'?: "timeZone" | undefined;
  '_everyMs'?: "everyMs" | undefined;
  '_offsetMs'?: "offsetMs" | undefined;
  '_workdays'?: "workdays" | undefined;
}

export interface PreviewScheduleRequest__Output {
  'scheduleId': (string);
  'timing': (_synod_v1_Timing__Output | null);
  'count': (number);
  'afterMs'?: (string);
  'cron'?: (string);
  'timeZone'?: (string);
  'dst': (_synod_v1_DstRule__Output);
  'everyMs'?: (string);
  'offsetMs'?: (string);
  'workdays'?: (string);
  'onDayOff': (_synod_v1_DayOffPolicy__Output);
  '_afterMs'?: "afterMs";
  '_cron'?: "cron";
  '_timeZone'?: "timeZone";
  '_everyMs'?: "everyMs";
  '_offsetMs'?: "offsetMs";
  '_workdays'?: "workdays";
}
