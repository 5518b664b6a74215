// Original file: synod/v1/access_service.proto

import type { AuditSubject as _synod_v1_AuditSubject, AuditSubject__Output as _synod_v1_AuditSubject__Output } from '../../synod/v1/AuditSubject.js';
import type { ScheduleSpec as _synod_v1_ScheduleSpec, ScheduleSpec__Output as _synod_v1_ScheduleSpec__Output } from '../../synod/v1/ScheduleSpec.js';
import type { QueueSettings as _synod_v1_QueueSettings, QueueSettings__Output as _synod_v1_QueueSettings__Output } from '../../synod/v1/QueueSettings.js';
import type { Long } from '@grpc/proto-loader';

export interface AuditRecord {
  'sequence'?: (number | string | Long) | undefined;
  'atMs'?: (number | string | Long) | undefined;
  'principal'?: (string) | undefined;
  'address'?: (string) | undefined;
  'subject'?: (_synod_v1_AuditSubject) | undefined;
  'target'?: (string) | undefined;
  'action'?: (string) | undefined;
  'detail'?: (string) | undefined;
  'count'?: (number | string | Long) | undefined;
  'formerSchedule'?: (_synod_v1_ScheduleSpec | null) | undefined;
  'formerQueue'?: (_synod_v1_QueueSettings | null) | undefined;
}

export interface AuditRecord__Output {
  'sequence': (string);
  'atMs': (string);
  'principal': (string);
  'address': (string);
  'subject': (_synod_v1_AuditSubject__Output);
  'target': (string);
  'action': (string);
  'detail': (string);
  'count': (string);
  'formerSchedule': (_synod_v1_ScheduleSpec__Output | null);
  'formerQueue': (_synod_v1_QueueSettings__Output | null);
}
