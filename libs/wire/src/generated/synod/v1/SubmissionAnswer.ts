// Original file: synod/v1/job_service.proto

import type { Status as _google_rpc_Status, Status__Output as _google_rpc_Status__Output } from '../../google/rpc/Status.js';
import type { HandlerConflict as _synod_v1_HandlerConflict, HandlerConflict__Output as _synod_v1_HandlerConflict__Output } from '../../synod/v1/HandlerConflict.js';
import type { Long } from '@grpc/proto-loader';

export interface SubmissionAnswer {
  'requestId'?: (number | string | Long) | undefined;
  'jobIds'?: readonly (string)[] | undefined;
  'replayed'?: (boolean) | undefined;
  'error'?: (_google_rpc_Status | null) | undefined;
  'duplicates'?: readonly (number)[] | undefined;
  'handlerConflict'?: (_synod_v1_HandlerConflict | null) | undefined;
  'warning'?: (string) | undefined;
  '_warning'?: "warning" | undefined;
}

export interface SubmissionAnswer__Output {
  'requestId': (string);
  'jobIds': (string)[];
  'replayed': (boolean);
  'error': (_google_rpc_Status__Output | null);
  'duplicates': (number)[];
  'handlerConflict': (_synod_v1_HandlerConflict__Output | null);
  'warning'?: (string);
  '_warning'?: "warning";
}
