// Original file: synod/v1/definition_service.proto

import type { Definition as _synod_v1_Definition, Definition__Output as _synod_v1_Definition__Output } from '../../synod/v1/Definition.js';
import type { Long } from '@grpc/proto-loader';

export interface DefinitionChange {
  'kind'?: (string) | undefined;
  'name'?: (string) | undefined;
  'action'?: (string) | undefined;
  'revision'?: (number | string | Long) | undefined;
  'before'?: (_synod_v1_Definition | null) | undefined;
  'after'?: (_synod_v1_Definition | null) | undefined;
  'secretChanges'?: (boolean) | undefined;
  'conflict'?: (string) | undefined;
  'conflictMessage'?: (string) | undefined;
  'denial'?: (string) | undefined;
  'problem'?: (string) | undefined;
  'warnings'?: readonly (string)[] | undefined;
  'missingBundles'?: readonly (string)[] | undefined;
  'replacedFiles'?: ({[key: string]: string}) | undefined;
}

export interface DefinitionChange__Output {
  'kind': (string);
  'name': (string);
  'action': (string);
  'revision': (string);
  'before': (_synod_v1_Definition__Output | null);
  'after': (_synod_v1_Definition__Output | null);
  'secretChanges': (boolean);
  'conflict': (string);
  'conflictMessage': (string);
  'denial': (string);
  'problem': (string);
  'warnings': (string)[];
  'missingBundles': (string)[];
  'replacedFiles': ({[key: string]: string});
}
