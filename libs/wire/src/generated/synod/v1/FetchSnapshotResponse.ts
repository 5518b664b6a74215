// Original file: synod/v1/paxos_service.proto

import type { Long } from '@grpc/proto-loader';

export interface FetchSnapshotResponse {
  'snapshotId'?: (string) | undefined;
  'slot'?: (number | string | Long) | undefined;
  'stateHash'?: (string) | undefined;
  'chunkIndex'?: (number) | undefined;
  'chunkCount'?: (number) | undefined;
  'recordCount'?: (number | string | Long) | undefined;
  'data'?: (Buffer | Uint8Array | string) | undefined;
  'checksum'?: (number) | undefined;
  'preparing'?: (boolean) | undefined;
  'fragment'?: (Buffer | Uint8Array | string) | undefined;
}

export interface FetchSnapshotResponse__Output {
  'snapshotId': (string);
  'slot': (string);
  'stateHash': (string);
  'chunkIndex': (number);
  'chunkCount': (number);
  'recordCount': (string);
  'data': (Buffer);
  'checksum': (number);
  'preparing': (boolean);
  'fragment': (Buffer);
}
