// Original file: synod/v1/job_service.proto

import type { HandlerConflict as _synod_v1_HandlerConflict, HandlerConflict__Output as _synod_v1_HandlerConflict__Output } from '../../synod/v1/HandlerConflict.js';

export interface SubmitJobsResponse {
  'jobIds'?: readonly (string)[] | undefined;
  'replayed'?: (boolean) | undefined;
  'duplicates'?: readonly (number)[] | undefined;
  'handlerConflict'?: (_synod_v1_HandlerConflict | null) | undefined;
  'warning'?: (string) | undefined;
  '_warning'?: "warning" | undefined;
}

export interface SubmitJobsResponse__Output {
  'jobIds': (string)[];
  'replayed': (boolean);
  'duplicates': (number)[];
  'handlerConflict': (_synod_v1_HandlerConflict__Output | null);
  'warning'?: (string);
  '_warning'?: "warning";
}
