// Original file: synod/v1/job.proto

import type { ParameterType as _synod_v1_ParameterType, ParameterType__Output as _synod_v1_ParameterType__Output } from '../../synod/v1/ParameterType.js';

export interface Parameter {
  'name'?: (string) | undefined;
  'type'?: (_synod_v1_ParameterType) | undefined;
  'default'?: (string) | undefined;
  'enum'?: readonly (string)[] | undefined;
  'pattern'?: (string) | undefined;
  'description'?: (string) | undefined;
  '_default'?: "default" | undefined;
}

export interface Parameter__Output {
  'name': (string);
  'type': (_synod_v1_ParameterType__Output);
  'default'?: (string);
  'enum': (string)[];
  'pattern': (string);
  'description': (string);
  '_default'?: "default";
}
