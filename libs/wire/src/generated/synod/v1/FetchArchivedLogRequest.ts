// Original file: synod/v1/paxos_service.proto

import type { Long } from '@grpc/proto-loader';

export interface FetchArchivedLogRequest {
  'clusterId'?: (string) | undefined;
  'groupId'?: (number) | undefined;
  'nodeId'?: (string) | undefined;
  'storageId'?: (string) | undefined;
  'jobId'?: (string) | undefined;
  'attempt'?: (number) | undefined;
  'stdoutPosition'?: (number | string | Long) | undefined;
  'stderrPosition'?: (number | string | Long) | undefined;
  'endsOnly'?: (boolean) | undefined;
}

export interface FetchArchivedLogRequest__Output {
  'clusterId': (string);
  'groupId': (number);
  'nodeId': (string);
  'storageId': (string);
  'jobId': (string);
  'attempt': (number);
  'stdoutPosition': (string);
  'stderrPosition': (string);
  'endsOnly': (boolean);
}
