// Original file: synod/v1/definition_service.proto

import type { DefinitionChange as _synod_v1_DefinitionChange, DefinitionChange__Output as _synod_v1_DefinitionChange__Output } from '../../synod/v1/DefinitionChange.js';

export interface PlanDefinitionsResponse {
  'changes'?: readonly (_synod_v1_DefinitionChange)[] | undefined;
}

export interface PlanDefinitionsResponse__Output {
  'changes': (_synod_v1_DefinitionChange__Output)[];
}
