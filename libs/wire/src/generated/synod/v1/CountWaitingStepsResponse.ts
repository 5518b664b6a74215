// Original file: synod/v1/workflow_views.proto

import type { Long } from '@grpc/proto-loader';

export interface CountWaitingStepsResponse {
  'total'?: (number | string | Long) | undefined;
}

export interface CountWaitingStepsResponse__Output {
  'total': (string);
}
