// Original file: synod/v1/agent_service.proto

import type { AttemptRef as _synod_v1_AttemptRef, AttemptRef__Output as _synod_v1_AttemptRef__Output } from '../../synod/v1/AttemptRef.js';
import type { PullPolicy as _synod_v1_PullPolicy, PullPolicy__Output as _synod_v1_PullPolicy__Output } from '../../synod/v1/PullPolicy.js';
import type { Long } from '@grpc/proto-loader';

export interface PodOrder {
  'name'?: (string) | undefined;
  'credential'?: (string) | undefined;
  'attempt'?: (_synod_v1_AttemptRef | null) | undefined;
  'queue'?: (string) | undefined;
  'podTemplate'?: (string) | undefined;
  'image'?: (string) | undefined;
  'pull'?: (_synod_v1_PullPolicy) | undefined;
  'resources'?: ({[key: string]: number | string}) | undefined;
  'memoryMaxBytes'?: (number | string | Long) | undefined;
  'cpuMaxPercent'?: (number) | undefined;
  'killGraceMs'?: (number | string | Long) | undefined;
  'priority'?: (number) | undefined;
  'quota'?: (string) | undefined;
}

export interface PodOrder__Output {
  'name': (string);
  'credential': (string);
  'attempt': (_synod_v1_AttemptRef__Output | null);
  'queue': (string);
  'podTemplate': (string);
  'image': (string);
  'pull': (_synod_v1_PullPolicy__Output);
  'resources': ({[key: string]: number});
  'memoryMaxBytes': (string);
  'cpuMaxPercent': (number);
  'killGraceMs': (string);
  'priority': (number);
  'quota': (string);
}
