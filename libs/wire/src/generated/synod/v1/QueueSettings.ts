// Original file: synod/v1/queue_service.proto

import type { RateLimit as _synod_v1_RateLimit, RateLimit__Output as _synod_v1_RateLimit__Output } from '../../synod/v1/RateLimit.js';
import type { PlacementPolicy as _synod_v1_PlacementPolicy, PlacementPolicy__Output as _synod_v1_PlacementPolicy__Output } from '../../synod/v1/PlacementPolicy.js';
import type { PlacementOptions as _synod_v1_PlacementOptions, PlacementOptions__Output as _synod_v1_PlacementOptions__Output } from '../../synod/v1/PlacementOptions.js';
import type { Long } from '@grpc/proto-loader';

export interface QueueSettings {
  'maxRunning'?: (number) | undefined;
  'maxRunningPerKey'?: (number) | undefined;
  'rate'?: (_synod_v1_RateLimit | null) | undefined;
  'placement'?: (_synod_v1_PlacementPolicy) | undefined;
  'lostAfterMs'?: (number) | undefined;
  'placementOptions'?: (_synod_v1_PlacementOptions | null) | undefined;
  'weight'?: (number) | undefined;
  'fair'?: (boolean) | undefined;
  'ratePerKey'?: (_synod_v1_RateLimit | null) | undefined;
  'maxUnfinished'?: (number) | undefined;
  'maxPriority'?: (number) | undefined;
  'keepSucceededMs'?: (number | string | Long) | undefined;
  'keepFailedMs'?: (number | string | Long) | undefined;
  'keepSucceededJobs'?: (number) | undefined;
  'keepFailedJobs'?: (number) | undefined;
  'defaultRate'?: (_synod_v1_RateLimit | null) | undefined;
  '_weight'?: "weight" | undefined;
  '_maxPriority'?: "maxPriority" | undefined;
  '_keepSucceededMs'?: "keepSucceededMs" | undefined;
  '_keepFailedMs'?: "keepFailedMs" | undefined;
  '_keepSucceededJobs'?: "keepSucceededJobs" | undefined;
  '_keepFailedJobs'?: "keepFailedJobs" | undefined;
}

export interface QueueSettings__Output {
  'maxRunning': (number);
  'maxRunningPerKey': (number);
  'rate': (_synod_v1_RateLimit__Output | null);
  'placement': (_synod_v1_PlacementPolicy__Output);
  'lostAfterMs': (number);
  'placementOptions': (_synod_v1_PlacementOptions__Output | null);
  'weight'?: (number);
  'fair': (boolean);
  'ratePerKey': (_synod_v1_RateLimit__Output | null);
  'maxUnfinished': (number);
  'maxPriority'?: (number);
  'keepSucceededMs'?: (string);
  'keepFailedMs'?: (string);
  'keepSucceededJobs'?: (number);
  'keepFailedJobs'?: (number);
  'defaultRate': (_synod_v1_RateLimit__Output | null);
  '_weight'?: "weight";
  '_maxPriority'?: "maxPriority";
  '_keepSucceededMs'?: "keepSucceededMs";
  '_keepFailedMs'?: "keepFailedMs";
  '_keepSucceededJobs'?: "keepSucceededJobs";
  '_keepFailedJobs'?: "keepFailedJobs";
}
