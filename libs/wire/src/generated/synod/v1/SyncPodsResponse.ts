// Original file: synod/v1/agent_service.proto

import type { PodOrder as _synod_v1_PodOrder, PodOrder__Output as _synod_v1_PodOrder__Output } from '../../synod/v1/PodOrder.js';

export interface SyncPodsResponse {
  'orders'?: readonly (_synod_v1_PodOrder)[] | undefined;
  'finished'?: readonly (string)[] | undefined;
  'waiting'?: readonly (_synod_v1_PodOrder)[] | undefined;
}

export interface SyncPodsResponse__Output {
  'orders': (_synod_v1_PodOrder__Output)[];
  'finished': (string)[];
  'waiting': (_synod_v1_PodOrder__Output)[];
}
