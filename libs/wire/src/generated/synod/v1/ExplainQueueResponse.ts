// Original file: synod/v1/queue_service.proto

import type { QueuePendingReason as _synod_v1_QueuePendingReason, QueuePendingReason__Output as _synod_v1_QueuePendingReason__Output } from '../../synod/v1/QueuePendingReason.js';
import type { KeyLoad as _synod_v1_KeyLoad, KeyLoad__Output as _synod_v1_KeyLoad__Output } from '../../synod/v1/KeyLoad.js';

export interface ExplainQueueResponse {
  'reasons'?: readonly (_synod_v1_QueuePendingReason)[] | undefined;
  'keys'?: readonly (_synod_v1_KeyLoad)[] | undefined;
  'partial'?: (boolean) | undefined;
}

export interface ExplainQueueResponse__Output {
  'reasons': (_synod_v1_QueuePendingReason__Output)[];
  'keys': (_synod_v1_KeyLoad__Output)[];
  'partial': (boolean);
}
