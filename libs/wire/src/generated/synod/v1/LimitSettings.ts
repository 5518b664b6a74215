// Original file: synod/v1/limit_service.proto

import type { RateLimit as _synod_v1_RateLimit, RateLimit__Output as _synod_v1_RateLimit__Output } from '../../synod/v1/RateLimit.js';

export interface LimitSettings {
  'queues'?: readonly (string)[] | undefined;
  'maxRunning'?: (number) | undefined;
  'maxRunningPerKey'?: (number) | undefined;
  'rate'?: (_synod_v1_RateLimit | null) | undefined;
  'ratePerKey'?: (_synod_v1_RateLimit | null) | undefined;
}

export interface LimitSettings__Output {
  'queues': (string)[];
  'maxRunning': (number);
  'maxRunningPerKey': (number);
  'rate': (_synod_v1_RateLimit__Output | null);
  'ratePerKey': (_synod_v1_RateLimit__Output | null);
}
