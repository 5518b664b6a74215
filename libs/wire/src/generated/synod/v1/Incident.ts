// Original file: synod/v1/notification_service.proto

import type { Long } from '@grpc/proto-loader';

export interface Incident {
  'incidentKey'?: (string) | undefined;
  'trouble'?: (string) | undefined;
  'subject'?: (string) | undefined;
  'sinceMs'?: (number | string | Long) | undefined;
  'count'?: (number | string | Long) | undefined;
}

export interface Incident__Output {
  'incidentKey': (string);
  'trouble': (string);
  'subject': (string);
  'sinceMs': (string);
  'count': (string);
}
