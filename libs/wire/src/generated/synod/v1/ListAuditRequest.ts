// Original file: synod/v1/access_service.proto

import type { AuditSubject as _synod_v1_AuditSubject, AuditSubject__Output as _synod_v1_AuditSubject__Output } from '../../synod/v1/AuditSubject.js';
import type { Long } from '@grpc/proto-loader';

export interface ListAuditRequest {
  'sinceMs'?: (number | string | Long) | undefined;
  'subject'?: (_synod_v1_AuditSubject) | undefined;
  'target'?: (string) | undefined;
  'principal'?: (string) | undefined;
  'before'?: (number | string | Long) | undefined;
  'pageSize'?: (number) | undefined;
}

export interface ListAuditRequest__Output {
  'sinceMs': (string);
  'subject': (_synod_v1_AuditSubject__Output);
  'target': (string);
  'principal': (string);
  'before': (string);
  'pageSize': (number);
}
