// Original file: synod/v1/job_service.proto

import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from '../../synod/v1/JobSpec.js';
import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from '../../synod/v1/ValueRef.js';
import type { Long } from '@grpc/proto-loader';

export interface SendMessageRequest {
  'jobId'?: (string) | undefined;
  'spec'?: (_synod_v1_JobSpec | null) | undefined;
  'topic'?: (string) | undefined;
  'data'?: (string) | undefined;
  'idempotencyKey'?: (string) | undefined;
  'idempotencyKeyLifetimeMs'?: (number | string | Long) | undefined;
  'submitter'?: (string) | undefined;
  'dataRef'?: (_synod_v1_ValueRef | null) | undefined;
}

export interface SendMessageRequest__Output {
  'jobId': (string);
  'spec': (_synod_v1_JobSpec__Output | null);
  'topic': (string);
  'data': (string);
  'idempotencyKey': (string);
  'idempotencyKeyLifetimeMs': (string);
  'submitter': (string);
  'dataRef': (_synod_v1_ValueRef__Output | null);
}
