// Original file: synod/v1/workflow_views.proto

import type { TaskRange as _synod_v1_TaskRange, TaskRange__Output as _synod_v1_TaskRange__Output } from '../../synod/v1/TaskRange.js';

export interface GetTaskMapResponse {
  'ranges'?: readonly (_synod_v1_TaskRange)[] | undefined;
}

export interface GetTaskMapResponse__Output {
  'ranges': (_synod_v1_TaskRange__Output)[];
}
