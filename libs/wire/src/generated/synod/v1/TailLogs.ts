// Original file: synod/v1/agent_service.proto

import type { Long } from '@grpc/proto-loader';

export interface TailLogs {
  'tailId'?: (string) | undefined;
  'jobId'?: (string) | undefined;
  'attempt'?: (number) | undefined;
  'follow'?: (boolean) | undefined;
  'stdoutPosition'?: (number | string | Long) | undefined;
  'stderrPosition'?: (number | string | Long) | undefined;
  'lossless'?: (boolean) | undefined;
  'endsOnly'?: (boolean) | undefined;
  'forArchive'?: (boolean) | undefined;
}

export interface TailLogs__Output {
  'tailId': (string);
  'jobId': (string);
  'attempt': (number);
  'follow': (boolean);
  'stdoutPosition': (string);
  'stderrPosition': (string);
  'lossless': (boolean);
  'endsOnly': (boolean);
  'forArchive': (boolean);
}
