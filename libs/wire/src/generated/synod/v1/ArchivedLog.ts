// Original file: synod/v1/paxos_service.proto

import type { Long } from '@grpc/proto-loader';

export interface ArchivedLog {
  'jobId'?: (string) | undefined;
  'attempt'?: (number) | undefined;
  'queue'?: (string) | undefined;
  'stdoutPosition'?: (number | string | Long) | undefined;
  'stderrPosition'?: (number | string | Long) | undefined;
  'complete'?: (boolean) | undefined;
  'writtenAtMs'?: (number | string | Long) | undefined;
}

export interface ArchivedLog__Output {
  'jobId': (string);
  'attempt': (number);
  'queue': (string);
  'stdoutPosition': (string);
  'stderrPosition': (string);
  'complete': (boolean);
  'writtenAtMs': (string);
}
