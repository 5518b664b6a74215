// Original file: synod/v1/agent_service.proto

import type { AttemptRef as _synod_v1_AttemptRef, AttemptRef__Output as _synod_v1_AttemptRef__Output } from '../../synod/v1/AttemptRef.js';
import type { Long } from '@grpc/proto-loader';

export interface Welcome {
  'clusterId'?: (string) | undefined;
  'coordinatorId'?: (string) | undefined;
  'heartbeatIntervalMs'?: (number) | undefined;
  'outdated'?: readonly (_synod_v1_AttemptRef)[] | undefined;
  'base'?: (number | string | Long) | undefined;
  'knowsReady'?: (boolean) | undefined;
  'copiesOutput'?: (boolean) | undefined;
  'takesReportsWithWrites'?: (boolean) | undefined;
  'knowsResize'?: (boolean) | undefined;
  '_takesReportsWithWrites'?: "takesReportsWithWrites" | undefined;
}

export interface Welcome__Output {
  'clusterId': (string);
  'coordinatorId': (string);
  'heartbeatIntervalMs': (number);
  'outdated': (_synod_v1_AttemptRef__Output)[];
  'base': (string);
  'knowsReady': (boolean);
  'copiesOutput': (boolean);
  'takesReportsWithWrites'?: (boolean);
  'knowsResize': (boolean);
  '_takesReportsWithWrites'?: "takesReportsWithWrites";
}
