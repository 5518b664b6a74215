// Original file: synod/v1/definition_service.proto

import type { Long } from '@grpc/proto-loader';

export interface PruneDefinitionRequest {
  'kind'?: (string) | undefined;
  'name'?: (string) | undefined;
  'set'?: (string) | undefined;
  'ifRevision'?: (number | string | Long) | undefined;
  'force'?: (boolean) | undefined;
  '_ifRevision'?: "ifRevision" | undefined;
}

export interface PruneDefinitionRequest__Output {
  'kind': (string);
  'name': (string);
  'set': (string);
  'ifRevision'?: (string);
  'force': (boolean);
  '_ifRevision'?: "ifRevision";
}
