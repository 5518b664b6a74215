// Original file: synod/v1/queue_service.proto

import type { KeyLimits as _synod_v1_KeyLimits, KeyLimits__Output as _synod_v1_KeyLimits__Output } from '../../synod/v1/KeyLimits.js';
import type { QueueLoad as _synod_v1_QueueLoad, QueueLoad__Output as _synod_v1_QueueLoad__Output } from '../../synod/v1/QueueLoad.js';
import type { Long } from '@grpc/proto-loader';

export interface QueueKey {
  'limitKey'?: (string) | undefined;
  'limits'?: (_synod_v1_KeyLimits | null) | undefined;
  'revision'?: (number | string | Long) | undefined;
  'paused'?: (boolean) | undefined;
  'pauseReason'?: (string) | undefined;
  'pausedUntilMs'?: (number | string | Long) | undefined;
  'ready'?: (number) | undefined;
  'running'?: (number) | undefined;
  'nextJobWaitMs'?: (number | string | Long) | undefined;
  'blockedBy'?: (string) | undefined;
  'blockingLimit'?: (string) | undefined;
  'queues'?: readonly (_synod_v1_QueueLoad)[] | undefined;
  '_pausedUntilMs'?: "pausedUntilMs" | undefined;
  '_nextJobWaitMs'?: "nextJobWaitMs" | undefined;
  '_blockedBy'?: "blockedBy" | undefined;
  '_blockingLimit'?: "blockingLimit" | undefined;
}

export interface QueueKey__Output {
  'limitKey': (string);
  'limits': (_synod_v1_KeyLimits__Output | null);
  'revision': (string);
  'paused': (boolean);
  'pauseReason': (string);
  'pausedUntilMs'?: (string);
  'ready': (number);
  'running': (number);
  'nextJobWaitMs'?: (string);
  'blockedBy'?: (string);
  'blockingLimit'?: (string);
  'queues': (_synod_v1_QueueLoad__Output)[];
  '_pausedUntilMs'?: "pausedUntilMs";
  '_nextJobWaitMs'?: "nextJobWaitMs";
  '_blockedBy'?: "blockedBy";
  '_blockingLimit'?: "blockingLimit";
}
