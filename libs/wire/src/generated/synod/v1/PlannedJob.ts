// Original file: synod/v1/job_service.proto

import type { WorkerSearch as _synod_v1_WorkerSearch, WorkerSearch__Output as _synod_v1_WorkerSearch__Output } from '../../synod/v1/WorkerSearch.js';

export interface PlannedJob {
  'index'?: (number) | undefined;
  'step'?: (string) | undefined;
  'runs'?: (number) | undefined;
  'outcome'?: (string) | undefined;
  'message'?: (string) | undefined;
  'workers'?: (_synod_v1_WorkerSearch | null) | undefined;
  '_runs'?: "runs" | undefined;
}

export interface PlannedJob__Output {
  'index': (number);
  'step': (string);
  'runs'?: (number);
  'outcome': (string);
  'message': (string);
  'workers': (_synod_v1_WorkerSearch__Output | null);
  '_runs'?: "runs";
}
