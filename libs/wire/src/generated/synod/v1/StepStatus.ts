// Original file: synod/v1/job.proto

import type { PartState as _synod_v1_PartState, PartState__Output as _synod_v1_PartState__Output } from '../../synod/v1/PartState.js';

export interface StepStatus {
  'name'?: (string) | undefined;
  'state'?: (_synod_v1_PartState) | undefined;
  'needs'?: ({[key: string]: string}) | undefined;
  'stage'?: (number) | undefined;
  'jobId'?: (string) | undefined;
  'reason'?: (string) | undefined;
  'warning'?: (string) | undefined;
  'always'?: (boolean) | undefined;
  '_always'?: "always" | undefined;
}

export interface StepStatus__Output {
  'name': (string);
  'state': (_synod_v1_PartState__Output);
  'needs': ({[key: string]: string});
  'stage': (number);
  'jobId': (string);
  'reason': (string);
  'warning': (string);
  'always'?: (boolean);
  '_always'?: "always";
}
