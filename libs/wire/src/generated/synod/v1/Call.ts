// Original file: synod/v1/agent_service.proto

import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from '../../synod/v1/JobSpec.js';

export interface Call {
  'specs'?: readonly (_synod_v1_JobSpec)[] | undefined;
  'isList'?: (boolean) | undefined;
  'fingerprints'?: readonly (string)[] | undefined;
}

export interface Call__Output {
  'specs': (_synod_v1_JobSpec__Output)[];
  'isList': (boolean);
  'fingerprints': (string)[];
}
