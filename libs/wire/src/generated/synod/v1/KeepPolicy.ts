// Original file: synod/v1/job.proto

import type { KeepRule as _synod_v1_KeepRule, KeepRule__Output as _synod_v1_KeepRule__Output } from '../../synod/v1/KeepRule.js';

export interface KeepPolicy {
  'succeeded'?: (_synod_v1_KeepRule | null) | undefined;
  'failed'?: (_synod_v1_KeepRule | null) | undefined;
  'cancelled'?: (_synod_v1_KeepRule | null) | undefined;
  'freesKey'?: (boolean) | undefined;
}

export interface KeepPolicy__Output {
  'succeeded': (_synod_v1_KeepRule__Output | null);
  'failed': (_synod_v1_KeepRule__Output | null);
  'cancelled': (_synod_v1_KeepRule__Output | null);
  'freesKey': (boolean);
}
