// Original file: synod/v1/schedule_service.proto

import type { Timing as _synod_v1_Timing, Timing__Output as _synod_v1_Timing__Output } from '../../synod/v1/Timing.js';
import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from '../../synod/v1/JobSpec.js';
import type { OverlapPolicy as _synod_v1_OverlapPolicy, OverlapPolicy__Output as _synod_v1_OverlapPolicy__Output } from '../../synod/v1/OverlapPolicy.js';
import type { CatchUpPolicy as _synod_v1_CatchUpPolicy, CatchUpPolicy__Output as _synod_v1_CatchUpPolicy__Output } from '../../synod/v1/CatchUpPolicy.js';
import type { DstRule as _synod_v1_DstRule, DstRule__Output as _synod_v1_DstRule__Output } from '../../synod/v1/DstRule.js';
import type { Parameter as _synod_v1_Parameter, Parameter__Output as _synod_v1_Parameter__Output } from '../../synod/v1/Parameter.js';
import type { WebhookSpec as _synod_v1_WebhookSpec, WebhookSpec__Output as _synod_v1_WebhookSpec__Output } from '../../synod/v1/WebhookSpec.js';
import type { DayOffPolicy as _synod_v1_DayOffPolicy, DayOffPolicy__Output as _synod_v1_DayOffPolicy__Output } from '../../synod/v1/DayOffPolicy.js';
import type { Long } from '@grpc/proto-loader';

export interface ScheduleSpec {
  'timing'?: (_synod_v1_Timing | null) | undefined;
  'job'?: (_synod_v1_JobSpec | null) | undefined;
  'overlap'?: (_synod_v1_OverlapPolicy) | undefined;
  'catchUp'?: (_synod_v1_CatchUpPolicy) | undefined;
  'catchUpWindowMs'?: (number | string | Long) | undefined;
  'jitterMs'?: (number | string | Long) | undefined;
  'startAtMs'?: (number | string | Long) | undefined;
  'endAtMs'?: (number | string | Long) | undefined;
  'cron'?: (string) | undefined;
  'timeZone'?: (string) | undefined;
  'dst'?: (_synod_v1_DstRule) | undefined;
  'everyMs'?: (number | string | Long) | undefined;
  'offsetMs'?: (number | string | Long) | undefined;
  'lateMs'?: (number | string | Long) | undefined;
  'workdays'?: (string) | undefined;
  'params'?: readonly (_synod_v1_Parameter)[] | undefined;
  'webhook'?: (_synod_v1_WebhookSpec | null) | undefined;
  'keepRuns'?: (number) | undefined;
  'onDayOff'?: (_synod_v1_DayOffPolicy) | undefined;
  'maxRuns'?: (number) | undefined;
  'description'?: (string) | undefined;
  '_startAtMs'?: "startAtMs" | undefined;
  '_endAtMs'?: "endAtMs" | undefined;
  '_cron'?: "cron" | undefined;
  '_timeZone'?: "timeZone" | undefined;
  '_everyMs'?: "everyMs" | undefined;
  '_offsetMs'?: "offsetMs" | undefined;
  '_lateMs'?: "lateMs" | undefined;
  '_workdays'?: "workdays" | undefined;
  '_keepRuns'?: "keepRuns" | undefined;
  '_maxRuns'?: "maxRuns" | undefined;
  '_description'?: "description" | undefined;
}

export interface ScheduleSpec__Output {
  'timing': (_synod_v1_Timing__Output | null);
  'job': (_synod_v1_JobSpec__Output | null);
  'overlap': (_synod_v1_OverlapPolicy__Output);
  'catchUp': (_synod_v1_CatchUpPolicy__Output);
  'catchUpWindowMs': (string);
  'jitterMs': (string);
  'startAtMs'?: (string);
  'endAtMs'?: (string);
  'cron'?: (string);
  'timeZone'?: (string);
  'dst': (_synod_v1_DstRule__Output);
  'everyMs'?: (string);
  'offsetMs'?: (string);
  'lateMs'?: (string);
  'workdays'?: (string);
  'params': (_synod_v1_Parameter__Output)[];
  'webhook': (_synod_v1_WebhookSpec__Output | null);
  'keepRuns'?: (number);
  'onDayOff': (_synod_v1_DayOffPolicy__Output);
  'maxRuns'?: (number);
  'description'?: (string);
  '_startAtMs'?: "startAtMs";
  '_endAtMs'?: "endAtMs";
  '_cron'?: "cron";
  '_timeZone'?: "timeZone";
  '_everyMs'?: "everyMs";
  '_offsetMs'?: "offsetMs";
  '_lateMs'?: "lateMs";
  '_workdays'?: "workdays";
  '_keepRuns'?: "keepRuns";
  '_maxRuns'?: "maxRuns";
  '_description'?: "description";
}
