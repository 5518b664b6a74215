// Original file: synod/v1/definition_service.proto

import type { JobFileProblem as _synod_v1_JobFileProblem, JobFileProblem__Output as _synod_v1_JobFileProblem__Output } from '../../synod/v1/JobFileProblem.js';
import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from '../../synod/v1/JobSpec.js';
import type { JobFileDefinition as _synod_v1_JobFileDefinition, JobFileDefinition__Output as _synod_v1_JobFileDefinition__Output } from '../../synod/v1/JobFileDefinition.js';
import type { Long } from '@grpc/proto-loader';

export interface CheckJobFileResponse {
  'problems'?: readonly (_synod_v1_JobFileProblem)[] | undefined;
  'warnings'?: readonly (string)[] | undefined;
  'jobs'?: readonly (_synod_v1_JobSpec)[] | undefined;
  'definitions'?: readonly (_synod_v1_JobFileDefinition)[] | undefined;
  'idempotencyKey'?: (string) | undefined;
  'idempotencyKeyLifetimeMs'?: (number | string | Long) | undefined;
  '_idempotencyKeyLifetimeMs'?: "idempotencyKeyLifetimeMs" | undefined;
}

export interface CheckJobFileResponse__Output {
  'problems': (_synod_v1_JobFileProblem__Output)[];
  'warnings': (string)[];
  'jobs': (_synod_v1_JobSpec__Output)[];
  'definitions': (_synod_v1_JobFileDefinition__Output)[];
  'idempotencyKey': (string);
  'idempotencyKeyLifetimeMs'?: (string);
  '_idempotencyKeyLifetimeMs'?: "idempotencyKeyLifetimeMs";
}
