// Original file: synod/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface KeepRule {
  'forMs'?: (number | string | Long) | undefined;
  'maxJobs'?: (number) | undefined;
  'maxAgeMs'?: (number | string | Long) | undefined;
  '_forMs'?: "forMs" | undefined;
  '_maxJobs'?: "maxJobs" | undefined;
  '_maxAgeMs'?: "maxAgeMs" | undefined;
}

export interface KeepRule__Output {
  'forMs'?: (string);
  'maxJobs'?: (number);
  'maxAgeMs'?: (string);
  '_forMs'?: "forMs";
  '_maxJobs'?: "maxJobs";
  '_maxAgeMs'?: "maxAgeMs";
}
