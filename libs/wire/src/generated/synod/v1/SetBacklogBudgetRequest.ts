// Original file: synod/v1/cluster_service.proto

import type { Long } from '@grpc/proto-loader';

export interface SetBacklogBudgetRequest {
  'budgetBytes'?: (number | string | Long) | undefined;
}

export interface SetBacklogBudgetRequest__Output {
  'budgetBytes': (string);
}
