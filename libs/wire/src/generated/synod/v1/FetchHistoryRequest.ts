// Original file: synod/v1/paxos_service.proto

import type { Long } from '@grpc/proto-loader';

export interface FetchHistoryRequest {
  'clusterId'?: (string) | undefined;
  'groupId'?: (number) | undefined;
  'nodeId'?: (string) | undefined;
  'storageId'?: (string) | undefined;
  'jobId'?: (string) | undefined;
  'fromSlot'?: (number | string | Long) | undefined;
  'fromPart'?: (number) | undefined;
  'throughSlot'?: (number | string | Long) | undefined;
  'acceptsFragments'?: (boolean) | undefined;
  'acceptsRemovals'?: (boolean) | undefined;
}

export interface FetchHistoryRequest__Output {
  'clusterId': (string);
  'groupId': (number);
  'nodeId': (string);
  'storageId': (string);
  'jobId': (string);
  'fromSlot': (string);
  'fromPart': (number);
  'throughSlot': (string);
  'acceptsFragments': (boolean);
  'acceptsRemovals': (boolean);
}
