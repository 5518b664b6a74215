// Original file: synod/v1/schedule_service.proto

import type { Long } from '@grpc/proto-loader';

export interface BackfillScheduleResponse {
  'fired'?: (number | string | Long) | undefined;
  'skipped'?: (number | string | Long) | undefined;
  'firstFiredMs'?: (number | string | Long) | undefined;
  'lastFiredMs'?: (number | string | Long) | undefined;
  'succeeded'?: (number | string | Long) | undefined;
  'unfinished'?: (number | string | Long) | undefined;
  '_firstFiredMs'?: "firstFiredMs" | undefined;
  '_lastFiredMs'?: "lastFiredMs" | undefined;
  '_succeeded'?: "succeeded" | undefined;
  '_unfinished'?: "unfinished" | undefined;
}

export interface BackfillScheduleResponse__Output {
  'fired': (string);
  'skipped': (string);
  'firstFiredMs'?: (string);
  'lastFiredMs'?: (string);
  'succeeded'?: (string);
  'unfinished'?: (string);
  '_firstFiredMs'?: "firstFiredMs";
  '_lastFiredMs'?: "lastFiredMs";
  '_succeeded'?: "succeeded";
  '_unfinished'?: "unfinished";
}
