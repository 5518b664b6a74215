// Original file: synod/v1/agent_service.proto

import type { Output as _synod_v1_Output, Output__Output as _synod_v1_Output__Output } from '../../synod/v1/Output.js';

export interface StepOutputs {
  'step'?: (string) | undefined;
  'index'?: (number) | undefined;
  'outputs'?: readonly (_synod_v1_Output)[] | undefined;
  '_index'?: "index" | undefined;
}

export interface StepOutputs__Output {
  'step': (string);
  'index'?: (number);
  'outputs': (_synod_v1_Output__Output)[];
  '_index'?: "index";
}
