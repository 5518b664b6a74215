// Original file: synod/v1/job.proto

import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from '../../synod/v1/JobSpec.js';

export interface Step {
  'name'?: (string) | undefined;
  'job'?: (_synod_v1_JobSpec | null) | undefined;
  'needs'?: ({[key: string]: string}) | undefined;
  'when'?: (string) | undefined;
  'forEach'?: (string) | undefined;
  'items'?: readonly (string)[] | undefined;
  'always'?: (boolean) | undefined;
  'allowFailure'?: (boolean) | undefined;
  'description'?: (string) | undefined;
  '_description'?: "description" | undefined;
}

export interface Step__Output {
  'name': (string);
  'job': (_synod_v1_JobSpec__Output | null);
  'needs': ({[key: string]: string});
  'when': (string);
  'forEach': (string);
  'items': (string)[];
  'always': (boolean);
  'allowFailure': (boolean);
  'description'?: (string);
  '_description'?: "description";
}
