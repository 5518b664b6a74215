// Original file: synod/v1/job_service.proto

import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from '../../synod/v1/JobSpec.js';
import type { Long } from '@grpc/proto-loader';

export interface Submission {
  'requestId'?: (number | string | Long) | undefined;
  'specs'?: readonly (_synod_v1_JobSpec)[] | undefined;
  'idempotencyKey'?: (string) | undefined;
  'idempotencyKeyLifetimeMs'?: (number | string | Long) | undefined;
  'submitter'?: (string) | undefined;
  'file'?: (string) | undefined;
  'usedFields'?: readonly (string)[] | undefined;
  'waitMs'?: (number) | undefined;
}

export interface Submission__Output {
  'requestId': (string);
  'specs': (_synod_v1_JobSpec__Output)[];
  'idempotencyKey': (string);
  'idempotencyKeyLifetimeMs': (string);
  'submitter': (string);
  'file': (string);
  'usedFields': (string)[];
  'waitMs': (number);
}
