// Original file: synod/v1/agent_service.proto

import type { StoredResult as _synod_v1_StoredResult, StoredResult__Output as _synod_v1_StoredResult__Output } from '../../synod/v1/StoredResult.js';
import type { StepOutputs as _synod_v1_StepOutputs, StepOutputs__Output as _synod_v1_StepOutputs__Output } from '../../synod/v1/StepOutputs.js';

export interface PartInput {
  'parent'?: (string) | undefined;
  'step'?: (string) | undefined;
  'index'?: (number) | undefined;
  'size'?: (number) | undefined;
  'item'?: (string) | undefined;
  'results'?: ({[key: string]: string}) | undefined;
  'storedResults'?: readonly (_synod_v1_StoredResult)[] | undefined;
  'outputs'?: readonly (_synod_v1_StepOutputs)[] | undefined;
  'outermost'?: (string) | undefined;
  'maskedResults'?: readonly (string)[] | undefined;
  '_item'?: "item" | undefined;
  '_outermost'?: "outermost" | undefined;
}

export interface PartInput__Output {
  'parent': (string);
  'step': (string);
  'index': (number);
  'size': (number);
  'item'?: (string);
  'results': ({[key: string]: string});
  'storedResults': (_synod_v1_StoredResult__Output)[];
  'outputs': (_synod_v1_StepOutputs__Output)[];
  'outermost'?: (string);
  'maskedResults': (string)[];
  '_item'?: "item";
  '_outermost'?: "outermost";
}
