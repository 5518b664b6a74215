// Original file: synod/v1/job_sets.proto

import type { BulkResult as _synod_v1_BulkResult, BulkResult__Output as _synod_v1_BulkResult__Output } from '../../synod/v1/BulkResult.js';

export interface DeleteJobsResponse {
  'result'?: (_synod_v1_BulkResult | null) | undefined;
}

export interface DeleteJobsResponse__Output {
  'result': (_synod_v1_BulkResult__Output | null);
}
