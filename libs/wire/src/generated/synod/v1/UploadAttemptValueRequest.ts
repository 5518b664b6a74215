// Original file: synod/v1/value_service.proto

import type { AttemptRef as _synod_v1_AttemptRef, AttemptRef__Output as _synod_v1_AttemptRef__Output } from '../../synod/v1/AttemptRef.js';
import type { Long } from '@grpc/proto-loader';

export interface UploadAttemptValueRequest {
  'workerId'?: (string) | undefined;
  'attempt'?: (_synod_v1_AttemptRef | null) | undefined;
  'sizeBytes'?: (number | string | Long) | undefined;
  'data'?: (Buffer | Uint8Array | string) | undefined;
  'valueSizes'?: readonly (number)[] | undefined;
}

export interface UploadAttemptValueRequest__Output {
  'workerId': (string);
  'attempt': (_synod_v1_AttemptRef__Output | null);
  'sizeBytes': (string);
  'data': (Buffer);
  'valueSizes': (number)[];
}
