// Original file: synod/v1/schedule_service.proto

import type { ScheduleSpec as _synod_v1_ScheduleSpec, ScheduleSpec__Output as _synod_v1_ScheduleSpec__Output } from '../../synod/v1/ScheduleSpec.js';
import type { Long } from '@grpc/proto-loader';

export interface SetScheduleRequest {
  'scheduleId'?: (string) | undefined;
  'spec'?: (_synod_v1_ScheduleSpec | null) | undefined;
  'ifRevision'?: (number | string | Long) | undefined;
  'paused'?: (boolean) | undefined;
  'submitter'?: (string) | undefined;
  'file'?: (string) | undefined;
  'returnSchedule'?: (boolean) | undefined;
  '_ifRevision'?: "ifRevision" | undefined;
  '_returnSchedule'?: "returnSchedule" | undefined;
}

export interface SetScheduleRequest__Output {
  'scheduleId': (string);
  'spec': (_synod_v1_ScheduleSpec__Output | null);
  'ifRevision'?: (string);
  'paused': (boolean);
  'submitter': (string);
  'file': (string);
  'returnSchedule'?: (boolean);
  '_ifRevision'?: "ifRevision";
  '_returnSchedule'?: "returnSchedule";
}
