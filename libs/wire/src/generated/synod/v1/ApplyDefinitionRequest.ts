// Original file: synod/v1/definition_service.proto

import type { Definition as _synod_v1_Definition, Definition__Output as _synod_v1_Definition__Output } from '../../synod/v1/Definition.js';
import type { Long } from '@grpc/proto-loader';

export interface ApplyDefinitionRequest {
  'definition'?: (_synod_v1_Definition | null) | undefined;
  'ifRevision'?: (number | string | Long) | undefined;
  'force'?: (boolean) | undefined;
  'submitter'?: (string) | undefined;
  '_ifRevision'?: "ifRevision" | undefined;
}

export interface ApplyDefinitionRequest__Output {
  'definition': (_synod_v1_Definition__Output | null);
  'ifRevision'?: (string);
  'force': (boolean);
  'submitter': (string);
  '_ifRevision'?: "ifRevision";
}
