// Original file: synod/v1/job.proto

import type { ExecTask as _synod_v1_ExecTask, ExecTask__Output as _synod_v1_ExecTask__Output } from '../../synod/v1/ExecTask.js';
import type { HandlerTask as _synod_v1_HandlerTask, HandlerTask__Output as _synod_v1_HandlerTask__Output } from '../../synod/v1/HandlerTask.js';
import type { PlacementPolicy as _synod_v1_PlacementPolicy, PlacementPolicy__Output as _synod_v1_PlacementPolicy__Output } from '../../synod/v1/PlacementPolicy.js';
import type { ExecutionMode as _synod_v1_ExecutionMode, ExecutionMode__Output as _synod_v1_ExecutionMode__Output } from '../../synod/v1/ExecutionMode.js';
import type { HttpTask as _synod_v1_HttpTask, HttpTask__Output as _synod_v1_HttpTask__Output } from '../../synod/v1/HttpTask.js';
import type { PlacementOptions as _synod_v1_PlacementOptions, PlacementOptions__Output as _synod_v1_PlacementOptions__Output } from '../../synod/v1/PlacementOptions.js';
import type { WorkflowTask as _synod_v1_WorkflowTask, WorkflowTask__Output as _synod_v1_WorkflowTask__Output } from '../../synod/v1/WorkflowTask.js';
import type { RetryPolicy as _synod_v1_RetryPolicy, RetryPolicy__Output as _synod_v1_RetryPolicy__Output } from '../../synod/v1/RetryPolicy.js';
import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from '../../synod/v1/JobSpec.js';
import type { ArraySpec as _synod_v1_ArraySpec, ArraySpec__Output as _synod_v1_ArraySpec__Output } from '../../synod/v1/ArraySpec.js';
import type { Parameter as _synod_v1_Parameter, Parameter__Output as _synod_v1_Parameter__Output } from '../../synod/v1/Parameter.js';
import type { Long } from '@grpc/proto-loader';

export interface JobSpec {
  'exec'?: (_synod_v1_ExecTask | null) | undefined;
  'handler'?: (_synod_v1_HandlerTask | null) | undefined;
  'queue'?: (string) | undefined;
  'labels'?: ({[key: string]: string}) | undefined;
  'workerLabels'?: ({[key: string]: string}) | undefined;
  'placement'?: (_synod_v1_PlacementPolicy) | undefined;
  'placementKey'?: (string) | undefined;
  'mode'?: (_synod_v1_ExecutionMode) | undefined;
  'lostAfterMs'?: (number) | undefined;
  'startToCloseTimeoutMs'?: (number) | undefined;
  'killGraceMs'?: (number) | undefined;
  'maxLostAttempts'?: (number) | undefined;
  'http'?: (_synod_v1_HttpTask | null) | undefined;
  'placementOptions'?: (_synod_v1_PlacementOptions | null) | undefined;
  'workflow'?: (_synod_v1_WorkflowTask | null) | undefined;
  'priority'?: (number) | undefined;
  'delayMs'?: (number | string | Long) | undefined;
  'runAtMs'?: (number | string | Long) | undefined;
  'expiresAtMs'?: (number | string | Long) | undefined;
  'scheduleToStartTimeoutMs'?: (number | string | Long) | undefined;
  'retry'?: (_synod_v1_RetryPolicy | null) | undefined;
  'onFailure'?: (_synod_v1_JobSpec | null) | undefined;
  'limitKey'?: (string) | undefined;
  'array'?: (_synod_v1_ArraySpec | null) | undefined;
  'broadcast'?: (boolean) | undefined;
  'resources'?: ({[key: string]: number | string}) | undefined;
  'constraints'?: readonly (string)[] | undefined;
  'waitForWorker'?: (boolean) | undefined;
  'params'?: readonly (_synod_v1_Parameter)[] | undefined;
  'paramValues'?: ({[key: string]: string}) | undefined;
  'task'?: "exec"|"handler"|"http"|"workflow" | undefined;
  '_killGraceMs'?: "killGraceMs" | undefined;
  '_runAtMs'?: "runAtMs" | undefined;
  '_expiresAtMs'?: "expiresAtMs" | undefined;
}

export interface JobSpec__Output {
  'exec'?: (_synod_v1_ExecTask__Output | null);
  'handler'?: (_synod_v1_HandlerTask__Output | null);
  'queue': (string);
  'labels': ({[key: string]: string});
  'workerLabels': ({[key: string]: string});
  'placement': (_synod_v1_PlacementPolicy__Output);
  'placementKey': (string);
  'mode': (_synod_v1_ExecutionMode__Output);
  'lostAfterMs': (number);
  'startToCloseTimeoutMs': (number);
  'killGraceMs'?: (number);
  'maxLostAttempts': (number);
  'http'?: (_synod_v1_HttpTask__Output | null);
  'placementOptions': (_synod_v1_PlacementOptions__Output | null);
  'workflow'?: (_synod_v1_WorkflowTask__Output | null);
  'priority': (number);
  'delayMs': (string);
  'runAtMs'?: (string);
  'expiresAtMs'?: (string);
  'scheduleToStartTimeoutMs': (string);
  'retry': (_synod_v1_RetryPolicy__Output | null);
  'onFailure': (_synod_v1_JobSpec__Output | null);
  'limitKey': (string);
  'array': (_synod_v1_ArraySpec__Output | null);
  'broadcast': (boolean);
  'resources': ({[key: string]: number});
  'constraints': (string)[];
  'waitForWorker': (boolean);
  'params': (_synod_v1_Parameter__Output)[];
  'paramValues': ({[key: string]: string});
  'task'?: "exec"|"handler"|"http"|"workflow";
  '_killGraceMs'?: "killGraceMs";
  '_runAtMs'?: "runAtMs";
  '_expiresAtMs'?: "expiresAtMs";
}
