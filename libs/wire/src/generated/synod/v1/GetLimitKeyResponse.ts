// Original file: synod/v1/limit_service.proto

import type { QueueKey as _synod_v1_QueueKey, QueueKey__Output as _synod_v1_QueueKey__Output } from '../../synod/v1/QueueKey.js';

export interface GetLimitKeyResponse {
  'key'?: (_synod_v1_QueueKey | null) | undefined;
  'partial'?: (boolean) | undefined;
}

export interface GetLimitKeyResponse__Output {
  'key': (_synod_v1_QueueKey__Output | null);
  'partial': (boolean);
}
