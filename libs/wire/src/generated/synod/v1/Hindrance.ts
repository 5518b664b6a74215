// Original file: synod/v1/job_service.proto

import type { Long } from '@grpc/proto-loader';

export interface Hindrance {
  'code'?: (string) | undefined;
  'message'?: (string) | undefined;
  'remedy'?: (string) | undefined;
  'untilMs'?: (number | string | Long) | undefined;
  'childJob'?: (string) | undefined;
  'awaitedJobId'?: (string) | undefined;
  '_untilMs'?: "untilMs" | undefined;
  '_childJob'?: "childJob" | undefined;
  '_awaitedJobId'?: "awaitedJobId" | undefined;
}

export interface Hindrance__Output {
  'code': (string);
  'message': (string);
  'remedy': (string);
  'untilMs'?: (string);
  'childJob'?: (string);
  'awaitedJobId'?: (string);
  '_untilMs'?: "untilMs";
  '_childJob'?: "childJob";
  '_awaitedJobId'?: "awaitedJobId";
}
