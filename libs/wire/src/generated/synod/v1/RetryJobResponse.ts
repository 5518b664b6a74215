// Original file: synod/v1/job_service.proto

import type { WorkflowCorrection as _synod_v1_WorkflowCorrection, WorkflowCorrection__Output as _synod_v1_WorkflowCorrection__Output } from '../../synod/v1/WorkflowCorrection.js';
import type { RetryPlan as _synod_v1_RetryPlan, RetryPlan__Output as _synod_v1_RetryPlan__Output } from '../../synod/v1/RetryPlan.js';
import type { JournalRetry as _synod_v1_JournalRetry, JournalRetry__Output as _synod_v1_JournalRetry__Output } from '../../synod/v1/JournalRetry.js';
import type { CalledBy as _synod_v1_CalledBy, CalledBy__Output as _synod_v1_CalledBy__Output } from '../../synod/v1/CalledBy.js';
import type { Long } from '@grpc/proto-loader';

export interface RetryJobResponse {
  'revision'?: (number | string | Long) | undefined;
  'scheduleChanged'?: (boolean) | undefined;
  'correction'?: (_synod_v1_WorkflowCorrection | null) | undefined;
  'plan'?: (_synod_v1_RetryPlan | null) | undefined;
  'journal'?: (_synod_v1_JournalRetry | null) | undefined;
  'abandonedBy'?: (_synod_v1_CalledBy | null) | undefined;
}

export interface RetryJobResponse__Output {
  'revision': (string);
  'scheduleChanged': (boolean);
  'correction': (_synod_v1_WorkflowCorrection__Output | null);
  'plan': (_synod_v1_RetryPlan__Output | null);
  'journal': (_synod_v1_JournalRetry__Output | null);
  'abandonedBy': (_synod_v1_CalledBy__Output | null);
}
