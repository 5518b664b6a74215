// Original file: synod/v1/access_service.proto

import type { AuditRecord as _synod_v1_AuditRecord, AuditRecord__Output as _synod_v1_AuditRecord__Output } from '../../synod/v1/AuditRecord.js';
import type { Long } from '@grpc/proto-loader';

export interface ListAuditResponse {
  'records'?: readonly (_synod_v1_AuditRecord)[] | undefined;
  'nextBefore'?: (number | string | Long) | undefined;
}

export interface ListAuditResponse__Output {
  'records': (_synod_v1_AuditRecord__Output)[];
  'nextBefore': (string);
}
