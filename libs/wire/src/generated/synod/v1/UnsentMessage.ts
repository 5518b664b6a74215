// Original file: synod/v1/notification_service.proto

import type { Long } from '@grpc/proto-loader';

export interface UnsentMessage {
  'id'?: (string) | undefined;
  'to'?: (string) | undefined;
  'title'?: (string) | undefined;
  'timeMs'?: (number | string | Long) | undefined;
  'failedTries'?: (number) | undefined;
  'error'?: (string) | undefined;
  'nextTryMs'?: (number | string | Long) | undefined;
  '_nextTryMs'?: "nextTryMs" | undefined;
}

export interface UnsentMessage__Output {
  'id': (string);
  'to': (string);
  'title': (string);
  'timeMs': (string);
  'failedTries': (number);
  'error': (string);
  'nextTryMs'?: (string);
  '_nextTryMs'?: "nextTryMs";
}
