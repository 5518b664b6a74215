// Original file: synod/v1/limit_service.proto

import type { Limit as _synod_v1_Limit, Limit__Output as _synod_v1_Limit__Output } from '../../synod/v1/Limit.js';

export interface GetLimitResponse {
  'limit'?: (_synod_v1_Limit | null) | undefined;
}

export interface GetLimitResponse__Output {
  'limit': (_synod_v1_Limit__Output | null);
}
