// Original file: synod/v1/schedule_service.proto

import type { FiringOrigin as _synod_v1_FiringOrigin, FiringOrigin__Output as _synod_v1_FiringOrigin__Output } from '../../synod/v1/FiringOrigin.js';
import type { FiringOutcome as _synod_v1_FiringOutcome, FiringOutcome__Output as _synod_v1_FiringOutcome__Output } from '../../synod/v1/FiringOutcome.js';
import type { Long } from '@grpc/proto-loader';

export interface FiringDecision {
  'origin'?: (_synod_v1_FiringOrigin) | undefined;
  'outcome'?: (_synod_v1_FiringOutcome) | undefined;
  'reason'?: (string) | undefined;
  'fromMs'?: (number | string | Long) | undefined;
  'throughMs'?: (number | string | Long) | undefined;
  'count'?: (number | string | Long) | undefined;
  'jobId'?: (string) | undefined;
  'decidedAtMs'?: (number | string | Long) | undefined;
  'workdays'?: (string) | undefined;
  'movedFrom'?: (string) | undefined;
  '_workdays'?: "workdays" | undefined;
  '_movedFrom'?: "movedFrom" | undefined;
}

export interface FiringDecision__Output {
  'origin': (_synod_v1_FiringOrigin__Output);
  'outcome': (_synod_v1_FiringOutcome__Output);
  'reason': (string);
  'fromMs': (string);
  'throughMs': (string);
  'count': (string);
  'jobId': (string);
  'decidedAtMs': (string);
  'workdays'?: (string);
  'movedFrom'?: (string);
  '_workdays'?: "workdays";
  '_movedFrom'?: "movedFrom";
}
