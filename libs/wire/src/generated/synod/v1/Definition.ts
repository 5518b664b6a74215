// Original file: synod/v1/definition_service.proto

import type { ScheduleSpec as _synod_v1_ScheduleSpec, ScheduleSpec__Output as _synod_v1_ScheduleSpec__Output } from '../../synod/v1/ScheduleSpec.js';
import type { QueueSettings as _synod_v1_QueueSettings, QueueSettings__Output as _synod_v1_QueueSettings__Output } from '../../synod/v1/QueueSettings.js';
import type { WorkdaysSpec as _synod_v1_WorkdaysSpec, WorkdaysSpec__Output as _synod_v1_WorkdaysSpec__Output } from '../../synod/v1/WorkdaysSpec.js';
import type { NotificationSpec as _synod_v1_NotificationSpec, NotificationSpec__Output as _synod_v1_NotificationSpec__Output } from '../../synod/v1/NotificationSpec.js';
import type { LimitSettings as _synod_v1_LimitSettings, LimitSettings__Output as _synod_v1_LimitSettings__Output } from '../../synod/v1/LimitSettings.js';

export interface Definition {
  'name'?: (string) | undefined;
  'schedule'?: (_synod_v1_ScheduleSpec | null) | undefined;
  'queue'?: (_synod_v1_QueueSettings | null) | undefined;
  'workdays'?: (_synod_v1_WorkdaysSpec | null) | undefined;
  'notification'?: (_synod_v1_NotificationSpec | null) | undefined;
  'set'?: (string) | undefined;
  'paused'?: (boolean) | undefined;
  'file'?: (string) | undefined;
  'limit'?: (_synod_v1_LimitSettings | null) | undefined;
  'spec'?: "schedule"|"queue"|"workdays"|"notification"|"limit" | undefined;
}

export interface Definition__Output {
  'name': (string);
  'schedule'?: (_synod_v1_ScheduleSpec__Output | null);
  'queue'?: (_synod_v1_QueueSettings__Output | null);
  'workdays'?: (_synod_v1_WorkdaysSpec__Output | null);
  'notification'?: (_synod_v1_NotificationSpec__Output | null);
  'set': (string);
  'paused': (boolean);
  'file': (string);
  'limit'?: (_synod_v1_LimitSettings__Output | null);
  'spec'?: "schedule"|"queue"|"workdays"|"notification"|"limit";
}
