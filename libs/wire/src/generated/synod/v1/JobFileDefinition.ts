// Original file: synod/v1/definition_service.proto

import type { Definition as _synod_v1_Definition, Definition__Output as _synod_v1_Definition__Output } from '../../synod/v1/Definition.js';

export interface JobFileDefinition {
  'definition'?: (_synod_v1_Definition | null) | undefined;
  'paused'?: (boolean) | undefined;
  'pauseReason'?: (string) | undefined;
  '_paused'?: "paused" | undefined;
}

export interface JobFileDefinition__Output {
  'definition': (_synod_v1_Definition__Output | null);
  'paused'?: (boolean);
  'pauseReason': (string);
  '_paused'?: "paused";
}
