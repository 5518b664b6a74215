// Original file: synod/v1/definition_service.proto

import type { Definition as _synod_v1_Definition, Definition__Output as _synod_v1_Definition__Output } from '../../synod/v1/Definition.js';

export interface PlanDefinitionsRequest {
  'definitions'?: readonly (_synod_v1_Definition)[] | undefined;
  'pruneSet'?: (string) | undefined;
  'allowEmpty'?: (boolean) | undefined;
}

export interface PlanDefinitionsRequest__Output {
  'definitions': (_synod_v1_Definition__Output)[];
  'pruneSet': (string);
  'allowEmpty': (boolean);
}
