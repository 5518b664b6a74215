// Original file: synod/v1/cluster_service.proto

import type { Long } from '@grpc/proto-loader';

export interface GetStampResponse {
  'stamp'?: (number | string | Long) | undefined;
}

export interface GetStampResponse__Output {
  'stamp': (string);
}
