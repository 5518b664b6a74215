// Original file: synod/v1/value_service.proto

import type { AttemptRef as _synod_v1_AttemptRef, AttemptRef__Output as _synod_v1_AttemptRef__Output } from '../../synod/v1/AttemptRef.js';

export interface DownloadAttemptValueRequest {
  'workerId'?: (string) | undefined;
  'attempt'?: (_synod_v1_AttemptRef | null) | undefined;
  'sha256'?: (string) | undefined;
}

export interface DownloadAttemptValueRequest__Output {
  'workerId': (string);
  'attempt': (_synod_v1_AttemptRef__Output | null);
  'sha256': (string);
}
