// Original file: synod/v1/agent_service.proto

import type { PodTemplateGrant as _synod_v1_PodTemplateGrant, PodTemplateGrant__Output as _synod_v1_PodTemplateGrant__Output } from '../../synod/v1/PodTemplateGrant.js';

export interface PodLauncher {
  'startTimeoutMs'?: (number) | undefined;
  'templates'?: readonly (_synod_v1_PodTemplateGrant)[] | undefined;
}

export interface PodLauncher__Output {
  'startTimeoutMs': (number);
  'templates': (_synod_v1_PodTemplateGrant__Output)[];
}
