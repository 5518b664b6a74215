// Original file: synod/v1/job.proto

import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from '../../synod/v1/JobSpec.js';
import type { JobState as _synod_v1_JobState, JobState__Output as _synod_v1_JobState__Output } from '../../synod/v1/JobState.js';
import type { Attempt as _synod_v1_Attempt, Attempt__Output as _synod_v1_Attempt__Output } from '../../synod/v1/Attempt.js';
import type { WaitReason as _synod_v1_WaitReason, WaitReason__Output as _synod_v1_WaitReason__Output } from '../../synod/v1/WaitReason.js';
import type { Parts as _synod_v1_Parts, Parts__Output as _synod_v1_Parts__Output } from '../../synod/v1/Parts.js';
import type { Long } from '@grpc/proto-loader';

export interface Job {
  'jobId'?: (string) | undefined;
  'spec'?: (_synod_v1_JobSpec | null) | undefined;
  'state'?: (_synod_v1_JobState) | undefined;
  'revision'?: (number | string | Long) | undefined;
  'submittedAtMs'?: (number | string | Long) | undefined;
  'finishedAtMs'?: (number | string | Long) | undefined;
  'cancelRequested'?: (boolean) | undefined;
  'cancelReason'?: (string) | undefined;
  'lostAttempts'?: (number) | undefined;
  'principal'?: (string) | undefined;
  'attempts'?: readonly (_synod_v1_Attempt)[] | undefined;
  'drainedAttempts'?: (number) | undefined;
  'failedAttempts'?: (number) | undefined;
  'waitReason'?: (_synod_v1_WaitReason) | undefined;
  'waitsUntilMs'?: (number | string | Long) | undefined;
  'retriedAtMs'?: (number | string | Long) | undefined;
  'scheduleId'?: (string) | undefined;
  'nominalMs'?: (number | string | Long) | undefined;
  'submitter'?: (string) | undefined;
  'file'?: (string) | undefined;
  'parent'?: (string) | undefined;
  'part'?: (string) | undefined;
  'skipped'?: (boolean) | undefined;
  'parts'?: (_synod_v1_Parts | null) | undefined;
  'startedAtMs'?: (number | string | Long) | undefined;
  'durationMs'?: (number | string | Long) | undefined;
  'date'?: (string) | undefined;
  '_finishedAtMs'?: "finishedAtMs" | undefined;
  '_waitsUntilMs'?: "waitsUntilMs" | undefined;
  '_retriedAtMs'?: "retriedAtMs" | undefined;
  '_nominalMs'?: "nominalMs" | undefined;
  '_parent'?: "parent" | undefined;
  '_part'?: "part" | undefined;
  '_skipped'?: "skipped" | undefined;
  '_startedAtMs'?: "startedAtMs" | undefined;
  '_durationMs'?: "durationMs" | undefined;
  '_date'?: "date" | undefined;
}

export interface Job__Output {
  'jobId': (string);
  'spec': (_synod_v1_JobSpec__Output | null);
  'state': (_synod_v1_JobState__Output);
  'revision': (string);
  'submittedAtMs': (string);
  'finishedAtMs'?: (string);
  'cancelRequested': (boolean);
  'cancelReason': (string);
  'lostAttempts': (number);
  'principal': (string);
  'attempts': (_synod_v1_Attempt__Output)[];
  'drainedAttempts': (number);
  'failedAttempts': (number);
  'waitReason': (_synod_v1_WaitReason__Output);
  'waitsUntilMs'?: (string);
  'retriedAtMs'?: (string);
  'scheduleId': (string);
  'nominalMs'?: (string);
  'submitter': (string);
  'file': (string);
  'parent'?: (string);
  'part'?: (string);
  'skipped'?: (boolean);
  'parts': (_synod_v1_Parts__Output | null);
  'startedAtMs'?: (string);
  'durationMs'?: (string);
  'date'?: (string);
  '_finishedAtMs'?: "finishedAtMs";
  '_waitsUntilMs'?: "waitsUntilMs";
  '_retriedAtMs'?: "retriedAtMs";
  '_nominalMs'?: "nominalMs";
  '_parent'?: "parent";
  '_part'?: "part";
  '_skipped'?: "skipped";
  '_startedAtMs'?: "startedAtMs";
  '_durationMs'?: "durationMs";
  '_date'?: "date";
}
