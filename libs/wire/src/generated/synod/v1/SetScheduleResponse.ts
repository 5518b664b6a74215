// Original file: synod/v1/schedule_service.proto

import type { Schedule as _synod_v1_Schedule, Schedule__Output as _synod_v1_Schedule__Output } from '../../synod/v1/Schedule.js';
import type { Long } from '@grpc/proto-loader';

export interface SetScheduleResponse {
  'revision'?: (number | string | Long) | undefined;
  'change'?: (string) | undefined;
  'webhookKey'?: (string) | undefined;
  'warnings'?: readonly (string)[] | undefined;
  'schedule'?: (_synod_v1_Schedule | null) | undefined;
  '_webhookKey'?: "webhookKey" | undefined;
}

export interface SetScheduleResponse__Output {
  'revision': (string);
  'change': (string);
  'webhookKey'?: (string);
  'warnings': (string)[];
  'schedule': (_synod_v1_Schedule__Output | null);
  '_webhookKey'?: "webhookKey";
}
