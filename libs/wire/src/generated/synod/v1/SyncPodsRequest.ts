// Original file: synod/v1/agent_service.proto

import type { ObservedPod as _synod_v1_ObservedPod, ObservedPod__Output as _synod_v1_ObservedPod__Output } from '../../synod/v1/ObservedPod.js';
import type { Long } from '@grpc/proto-loader';

export interface SyncPodsRequest {
  'workerId'?: (string) | undefined;
  'incarnation'?: (number | string | Long) | undefined;
  'pods'?: readonly (_synod_v1_ObservedPod)[] | undefined;
}

export interface SyncPodsRequest__Output {
  'workerId': (string);
  'incarnation': (string);
  'pods': (_synod_v1_ObservedPod__Output)[];
}
