// Original file: synod/v1/job_sets.proto

import type { Durations as _synod_v1_Durations, Durations__Output as _synod_v1_Durations__Output } from '../../synod/v1/Durations.js';
import type { Long } from '@grpc/proto-loader';

export interface StatsPoint {
  'startMs'?: (number | string | Long) | undefined;
  'succeeded'?: (number) | undefined;
  'failed'?: (number) | undefined;
  'cancelled'?: (number) | undefined;
  'expired'?: (number) | undefined;
  'wait'?: (_synod_v1_Durations | null) | undefined;
  'duration'?: (_synod_v1_Durations | null) | undefined;
}

export interface StatsPoint__Output {
  'startMs': (string);
  'succeeded': (number);
  'failed': (number);
  'cancelled': (number);
  'expired': (number);
  'wait': (_synod_v1_Durations__Output | null);
  'duration': (_synod_v1_Durations__Output | null);
}
