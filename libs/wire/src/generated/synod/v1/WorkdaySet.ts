// Original file: synod/v1/schedule_service.proto

import type { WorkdaysSpec as _synod_v1_WorkdaysSpec, WorkdaysSpec__Output as _synod_v1_WorkdaysSpec__Output } from '../../synod/v1/WorkdaysSpec.js';

export interface WorkdaySet {
  'name'?: (string) | undefined;
  'spec'?: (_synod_v1_WorkdaysSpec | null) | undefined;
  'set'?: (string) | undefined;
  '_set'?: "set" | undefined;
}

export interface WorkdaySet__Output {
  'name': (string);
  'spec': (_synod_v1_WorkdaysSpec__Output | null);
  'set'?: (string);
  '_set'?: "set";
}
