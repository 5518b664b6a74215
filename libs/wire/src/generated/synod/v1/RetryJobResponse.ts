// Original file: synod/v1/job_service.proto

import type { WorkflowCorrection as _synod_v1_WorkflowCorrection, WorkflowCorrection__Output as _synod_v1_WorkflowCorrection__Output } from '../../synod/v1/WorkflowCorrection.js';
import type { Long } from '@grpc/proto-loader';

export interface RetryJobResponse {
  'revision'?: (number | string | Long) | undefined;
  'scheduleChanged'?: (boolean) | undefined;
  'correction'?: (_synod_v1_WorkflowCorrection | null) | undefined;
}

export interface RetryJobResponse__Output {
  'revision': (string);
  'scheduleChanged': (boolean);
  'correction': (_synod_v1_WorkflowCorrection__Output | null);
}
