// Original file: synod/v1/paxos_service.proto

import type { Long } from '@grpc/proto-loader';

export interface FetchSnapshotRequest {
  'clusterId'?: (string) | undefined;
  'groupId'?: (number) | undefined;
  'aboveSlot'?: (number | string | Long) | undefined;
  'resumeSnapshotId'?: (string) | undefined;
  'fromChunk'?: (number) | undefined;
  'nodeId'?: (string) | undefined;
  'storageId'?: (string) | undefined;
  'acceptsFragments'?: (boolean) | undefined;
}

export interface FetchSnapshotRequest__Output {
  'clusterId': (string);
  'groupId': (number);
  'aboveSlot': (string);
  'resumeSnapshotId': (string);
  'fromChunk': (number);
  'nodeId': (string);
  'storageId': (string);
  'acceptsFragments': (boolean);
}
