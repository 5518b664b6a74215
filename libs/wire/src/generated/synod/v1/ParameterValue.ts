// Original file: synod/v1/agent_service.proto

import type { ParameterType as _synod_v1_ParameterType, ParameterType__Output as _synod_v1_ParameterType__Output } from '../../synod/v1/ParameterType.js';

export interface ParameterValue {
  'name'?: (string) | undefined;
  'type'?: (_synod_v1_ParameterType) | undefined;
  'value'?: (string) | undefined;
}

export interface ParameterValue__Output {
  'name': (string);
  'type': (_synod_v1_ParameterType__Output);
  'value': (string);
}
