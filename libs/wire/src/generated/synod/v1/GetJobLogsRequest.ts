// Original file: synod/v1/job_service.proto

import type { Long } from '@grpc/proto-loader';

export interface GetJobLogsRequest {
  'jobId'?: (string) | undefined;
  'attempt'?: (number) | undefined;
  'follow'?: (boolean) | undefined;
  'stdoutPosition'?: (number | string | Long) | undefined;
  'stderrPosition'?: (number | string | Long) | undefined;
  'whole'?: (boolean) | undefined;
  'lossless'?: (boolean) | undefined;
  'endsOnly'?: (boolean) | undefined;
  'children'?: (boolean) | undefined;
  'cursor'?: (string) | undefined;
}

export interface GetJobLogsRequest__Output {
  'jobId': (string);
  'attempt': (number);
  'follow': (boolean);
  'stdoutPosition': (string);
  'stderrPosition': (string);
  'whole': (boolean);
  'lossless': (boolean);
  'endsOnly': (boolean);
  'children': (boolean);
  'cursor': (string);
}
