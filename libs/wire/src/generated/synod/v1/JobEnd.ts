// Original file: synod/v1/job_service.proto

import type { Job as _synod_v1_Job, Job__Output as _synod_v1_Job__Output } from '../../synod/v1/Job.js';
import type { Long } from '@grpc/proto-loader';

export interface JobEnd {
  'requestId'?: (number | string | Long) | undefined;
  'job'?: (_synod_v1_Job | null) | undefined;
}

export interface JobEnd__Output {
  'requestId': (string);
  'job': (_synod_v1_Job__Output | null);
}
