// Original file: synod/v1/schedule_service.proto

import type { PastTime as _synod_v1_PastTime, PastTime__Output as _synod_v1_PastTime__Output } from '../../synod/v1/PastTime.js';
import type { Long } from '@grpc/proto-loader';

export interface CalendarRow {
  'scheduleId'?: (string) | undefined;
  'past'?: readonly (_synod_v1_PastTime)[] | undefined;
  'knownFromMs'?: (number | string | Long) | undefined;
  'comingMs'?: readonly (number | string | Long)[] | undefined;
  'moreComing'?: (boolean) | undefined;
  '_knownFromMs'?: "knownFromMs" | undefined;
}

export interface CalendarRow__Output {
  'scheduleId': (string);
  'past': (_synod_v1_PastTime__Output)[];
  'knownFromMs'?: (string);
  'comingMs': (string)[];
  'moreComing': (boolean);
  '_knownFromMs'?: "knownFromMs";
}
