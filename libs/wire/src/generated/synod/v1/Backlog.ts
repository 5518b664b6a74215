// Original file: synod/v1/cluster_service.proto

import type { Long } from '@grpc/proto-loader';

export interface Backlog {
  'jobs'?: (number | string | Long) | undefined;
  'maxJobs'?: (number | string | Long) | undefined;
  'usedBytes'?: (number | string | Long) | undefined;
  'budgetBytes'?: (number | string | Long) | undefined;
  'warnings'?: readonly (string)[] | undefined;
  'limitedBy'?: (string) | undefined;
  '_budgetBytes'?: "budgetBytes" | undefined;
  '_limitedBy'?: "limitedBy" | undefined;
}

export interface Backlog__Output {
  'jobs': (string);
  'maxJobs': (string);
  'usedBytes': (string);
  'budgetBytes'?: (string);
  'warnings': (string)[];
  'limitedBy'?: (string);
  '_budgetBytes'?: "budgetBytes";
  '_limitedBy'?: "limitedBy";
}
