// Original file: synod/v1/definition_service.proto

import type { NextTimes as _synod_v1_NextTimes, NextTimes__Output as _synod_v1_NextTimes__Output } from '../../synod/v1/NextTimes.js';

export interface ApplyDefinitionResponse {
  'change'?: (string) | undefined;
  'generatedKey'?: (string) | undefined;
  'nextTimes'?: (_synod_v1_NextTimes | null) | undefined;
}

export interface ApplyDefinitionResponse__Output {
  'change': (string);
  'generatedKey': (string);
  'nextTimes': (_synod_v1_NextTimes__Output | null);
}
