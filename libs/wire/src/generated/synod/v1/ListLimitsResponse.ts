// Original file: synod/v1/limit_service.proto

import type { Limit as _synod_v1_Limit, Limit__Output as _synod_v1_Limit__Output } from '../../synod/v1/Limit.js';

export interface ListLimitsResponse {
  'limits'?: readonly (_synod_v1_Limit)[] | undefined;
}

export interface ListLimitsResponse__Output {
  'limits': (_synod_v1_Limit__Output)[];
}
