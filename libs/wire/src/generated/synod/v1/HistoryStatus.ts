// Original file: synod/v1/cluster_service.proto

import type { NotKept as _synod_v1_NotKept, NotKept__Output as _synod_v1_NotKept__Output } from '../../synod/v1/NotKept.js';

export interface HistoryStatus {
  'notKept'?: (_synod_v1_NotKept | null) | undefined;
}

export interface HistoryStatus__Output {
  'notKept': (_synod_v1_NotKept__Output | null);
}
