// Original file: synod/v1/job_sets.proto

import type { StatsPoint as _synod_v1_StatsPoint, StatsPoint__Output as _synod_v1_StatsPoint__Output } from '../../synod/v1/StatsPoint.js';
import type { NotKept as _synod_v1_NotKept, NotKept__Output as _synod_v1_NotKept__Output } from '../../synod/v1/NotKept.js';

export interface GetStatsResponse {
  'points'?: readonly (_synod_v1_StatsPoint)[] | undefined;
  'total'?: (_synod_v1_StatsPoint | null) | undefined;
  'lastFailedJobId'?: (string) | undefined;
  'partial'?: (boolean) | undefined;
  'notKept'?: (_synod_v1_NotKept | null) | undefined;
}

export interface GetStatsResponse__Output {
  'points': (_synod_v1_StatsPoint__Output)[];
  'total': (_synod_v1_StatsPoint__Output | null);
  'lastFailedJobId': (string);
  'partial': (boolean);
  'notKept': (_synod_v1_NotKept__Output | null);
}
