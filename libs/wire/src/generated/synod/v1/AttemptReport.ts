// Original file: synod/v1/agent_service.proto

import type { AttemptEnd as _synod_v1_AttemptEnd, AttemptEnd__Output as _synod_v1_AttemptEnd__Output } from '../../synod/v1/AttemptEnd.js';
import type { Long } from '@grpc/proto-loader';

export interface AttemptReport {
  'jobId'?: (string) | undefined;
  'attempt'?: (number) | undefined;
  'fencingToken'?: (number | string | Long) | undefined;
  'startedAtMs'?: (number | string | Long) | undefined;
  'finishedAtMs'?: (number | string | Long) | undefined;
  'end'?: (_synod_v1_AttemptEnd | null) | undefined;
  'imageDigest'?: (string) | undefined;
  'causedByHost'?: (boolean) | undefined;
  '_startedAtMs'?: "startedAtMs" | undefined;
  '_finishedAtMs'?: "finishedAtMs" | undefined;
}

export interface AttemptReport__Output {
  'jobId': (string);
  'attempt': (number);
  'fencingToken': (string);
  'startedAtMs'?: (string);
  'finishedAtMs'?: (string);
  'end': (_synod_v1_AttemptEnd__Output | null);
  'imageDigest': (string);
  'causedByHost': (boolean);
  '_startedAtMs'?: "startedAtMs";
  '_finishedAtMs'?: "finishedAtMs";
}
