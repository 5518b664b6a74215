// Original file: synod/v1/job.proto

import type { PartState as _synod_v1_PartState, PartState__Output as _synod_v1_PartState__Output } from '../../synod/v1/PartState.js';
import type { WaitTask as _synod_v1_WaitTask, WaitTask__Output as _synod_v1_WaitTask__Output } from '../../synod/v1/WaitTask.js';
import type { Signal as _synod_v1_Signal, Signal__Output as _synod_v1_Signal__Output } from '../../synod/v1/Signal.js';
import type { AwaitedRun as _synod_v1_AwaitedRun, AwaitedRun__Output as _synod_v1_AwaitedRun__Output } from '../../synod/v1/AwaitedRun.js';

export interface StepStatus {
  'name'?: (string) | undefined;
  'state'?: (_synod_v1_PartState) | undefined;
  'needs'?: ({[key: string]: string}) | undefined;
  'stage'?: (number) | undefined;
  'jobId'?: (string) | undefined;
  'reason'?: (string) | undefined;
  'warning'?: (string) | undefined;
  'always'?: (boolean) | undefined;
  'allowedFailures'?: (number) | undefined;
  'awaitedSignal'?: (_synod_v1_WaitTask | null) | undefined;
  'signal'?: (_synod_v1_Signal | null) | undefined;
  'awaitedRun'?: (_synod_v1_AwaitedRun | null) | undefined;
  'awaitedSignalName'?: (string) | undefined;
  'markedSucceeded'?: (boolean) | undefined;
  'description'?: (string) | undefined;
  '_always'?: "always" | undefined;
  '_allowedFailures'?: "allowedFailures" | undefined;
  '_awaitedSignalName'?: "awaitedSignalName" | undefined;
  '_markedSucceeded'?: "markedSucceeded" | undefined;
  '_description'?: "description" | undefined;
}

export interface StepStatus__Output {
  'name': (string);
  'state': (_synod_v1_PartState__Output);
  'needs': ({[key: string]: string});
  'stage': (number);
  'jobId': (string);
  'reason': (string);
  'warning': (string);
  'always'?: (boolean);
  'allowedFailures'?: (number);
  'awaitedSignal': (_synod_v1_WaitTask__Output | null);
  'signal': (_synod_v1_Signal__Output | null);
  'awaitedRun': (_synod_v1_AwaitedRun__Output | null);
  'awaitedSignalName'?: (string);
  'markedSucceeded'?: (boolean);
  'description'?: (string);
  '_always'?: "always";
  '_allowedFailures'?: "allowedFailures";
  '_awaitedSignalName'?: "awaitedSignalName";
  '_markedSucceeded'?: "markedSucceeded";
  '_description'?: "description";
}
