// Original file: synod/v1/job.proto

import type { QuotaWait as _synod_v1_QuotaWait, QuotaWait__Output as _synod_v1_QuotaWait__Output } from '../../synod/v1/QuotaWait.js';
import type { Long } from '@grpc/proto-loader';

export interface AttemptPod {
  'name'?: (string) | undefined;
  'startByMs'?: (number | string | Long) | undefined;
  'status'?: (string) | undefined;
  'quota'?: (_synod_v1_QuotaWait | null) | undefined;
}

export interface AttemptPod__Output {
  'name': (string);
  'startByMs': (string);
  'status': (string);
  'quota': (_synod_v1_QuotaWait__Output | null);
}
