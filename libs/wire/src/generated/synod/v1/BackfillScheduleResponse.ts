// Original file: synod/v1/schedule_service.proto

import type { Long } from '@grpc/proto-loader';

export interface BackfillScheduleResponse {
  'fired'?: (number | string | Long) | undefined;
  'skipped'?: (number | string | Long) | undefined;
  'firstFiredMs'?: (number | string | Long) | undefined;
  'lastFiredMs'?: (number | string | Long) | undefined;
  '_firstFiredMs'?: "firstFiredMs" | undefined;
  '_lastFiredMs'?: "lastFiredMs" | undefined;
}

export interface BackfillScheduleResponse__Output {
  'fired': (string);
  'skipped': (string);
  'firstFiredMs'?: (string);
  'lastFiredMs'?: (string);
  '_firstFiredMs'?: "firstFiredMs";
  '_lastFiredMs'?: "lastFiredMs";
}
