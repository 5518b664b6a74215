// Original file: synod/v1/job_service.proto

import type { OutdatedStep as _synod_v1_OutdatedStep, OutdatedStep__Output as _synod_v1_OutdatedStep__Output } from '../../synod/v1/OutdatedStep.js';

export interface RetryPlan {
  'steps'?: readonly (string)[] | undefined;
  'partialSteps'?: readonly (string)[] | undefined;
  'outdatedSteps'?: readonly (_synod_v1_OutdatedStep)[] | undefined;
  'changedParams'?: readonly (string)[] | undefined;
  'keptWithEarlierValues'?: readonly (string)[] | undefined;
  'keptApprovals'?: readonly (string)[] | undefined;
  'keptFailures'?: readonly (string)[] | undefined;
}

export interface RetryPlan__Output {
  'steps': (string)[];
  'partialSteps': (string)[];
  'outdatedSteps': (_synod_v1_OutdatedStep__Output)[];
  'changedParams': (string)[];
  'keptWithEarlierValues': (string)[];
  'keptApprovals': (string)[];
  'keptFailures': (string)[];
}
