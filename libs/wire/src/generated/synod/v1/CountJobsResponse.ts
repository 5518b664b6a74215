// Original file: synod/v1/job_sets.proto

import type { JobCount as _synod_v1_JobCount, JobCount__Output as _synod_v1_JobCount__Output } from '../../synod/v1/JobCount.js';
import type { NotKept as _synod_v1_NotKept, NotKept__Output as _synod_v1_NotKept__Output } from '../../synod/v1/NotKept.js';
import type { Long } from '@grpc/proto-loader';

export interface CountJobsResponse {
  'total'?: (number | string | Long) | undefined;
  'groups'?: readonly (_synod_v1_JobCount)[] | undefined;
  'partial'?: (boolean) | undefined;
  'notKept'?: (_synod_v1_NotKept | null) | undefined;
}

export interface CountJobsResponse__Output {
  'total': (string);
  'groups': (_synod_v1_JobCount__Output)[];
  'partial': (boolean);
  'notKept': (_synod_v1_NotKept__Output | null);
}
