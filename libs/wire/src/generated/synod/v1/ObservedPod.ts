// Original file: synod/v1/agent_service.proto

import type { PodOutcome as _synod_v1_PodOutcome, PodOutcome__Output as _synod_v1_PodOutcome__Output } from '../../synod/v1/PodOutcome.js';

export interface ObservedPod {
  'name'?: (string) | undefined;
  'outcome'?: (_synod_v1_PodOutcome) | undefined;
  'status'?: (string) | undefined;
  'disrupted'?: (boolean) | undefined;
  'quota'?: (string) | undefined;
  '_disrupted'?: "disrupted" | undefined;
}

export interface ObservedPod__Output {
  'name': (string);
  'outcome': (_synod_v1_PodOutcome__Output);
  'status': (string);
  'disrupted'?: (boolean);
  'quota': (string);
  '_disrupted'?: "disrupted";
}
