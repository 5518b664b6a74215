// Original file: synod/v1/schedule_service.proto

import type { Long } from '@grpc/proto-loader';

export interface GetCalendarRequest {
  'fromMs'?: (number | string | Long) | undefined;
  'toMs'?: (number | string | Long) | undefined;
  'scheduleId'?: (string) | undefined;
  'pageToken'?: (string) | undefined;
  '_fromMs'?: "fromMs" | undefined;
  '_toMs'?: "toMs" | undefined;
}

export interface GetCalendarRequest__Output {
  'fromMs'?: (string);
  'toMs'?: (string);
  'scheduleId': (string);
  'pageToken': (string);
  '_fromMs'?: "fromMs";
  '_toMs'?: "toMs";
}
