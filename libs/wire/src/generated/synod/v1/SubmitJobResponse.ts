// Original file: synod/v1/job_service.proto

import type { HandlerConflict as _synod_v1_HandlerConflict, HandlerConflict__Output as _synod_v1_HandlerConflict__Output } from '../../synod/v1/HandlerConflict.js';

export interface SubmitJobResponse {
  'jobId'?: (string) | undefined;
  'replayed'?: (boolean) | undefined;
  'duplicate'?: (boolean) | undefined;
  'handlerConflict'?: (_synod_v1_HandlerConflict | null) | undefined;
  'warning'?: (string) | undefined;
  '_duplicate'?: "duplicate" | undefined;
  '_warning'?: "warning" | undefined;
}

export interface SubmitJobResponse__Output {
  'jobId': (string);
  'replayed': (boolean);
  'duplicate'?: (boolean);
  'handlerConflict': (_synod_v1_HandlerConflict__Output | null);
  'warning'?: (string);
  '_duplicate'?: "duplicate";
  '_warning'?: "warning";
}
