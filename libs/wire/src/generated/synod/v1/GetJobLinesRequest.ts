// Original file: synod/v1/job_service.proto

import type { LogStream as _synod_v1_LogStream, LogStream__Output as _synod_v1_LogStream__Output } from '../../synod/v1/LogStream.js';
import type { Long } from '@grpc/proto-loader';

export interface GetJobLinesRequest {
  'jobId'?: (string) | undefined;
  'attempt'?: (number) | undefined;
  'stream'?: (_synod_v1_LogStream) | undefined;
  'stdoutPosition'?: (number | string | Long) | undefined;
  'stderrPosition'?: (number | string | Long) | undefined;
  'limit'?: (number) | undefined;
  'tail'?: (number) | undefined;
  'search'?: (string) | undefined;
  'cursor'?: (string) | undefined;
  '_stdoutPosition'?: "stdoutPosition" | undefined;
  '_stderrPosition'?: "stderrPosition" | undefined;
}

export interface GetJobLinesRequest__Output {
  'jobId': (string);
  'attempt': (number);
  'stream': (_synod_v1_LogStream__Output);
  'stdoutPosition'?: (string);
  'stderrPosition'?: (string);
  'limit': (number);
  'tail': (number);
  'search': (string);
  'cursor': (string);
  '_stdoutPosition'?: "stdoutPosition";
  '_stderrPosition'?: "stderrPosition";
}
