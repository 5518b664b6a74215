// Original file: synod/v1/job_sets.proto

import type { JobState as _synod_v1_JobState, JobState__Output as _synod_v1_JobState__Output } from '../../synod/v1/JobState.js';
import type { Long } from '@grpc/proto-loader';

export interface JobFilter {
  'states'?: readonly (_synod_v1_JobState)[] | undefined;
  'queue'?: (string) | undefined;
  'labels'?: ({[key: string]: string}) | undefined;
  'schedule'?: (string) | undefined;
  'worker'?: (string) | undefined;
  'sinceMs'?: (number | string | Long) | undefined;
  'untilMs'?: (number | string | Long) | undefined;
  'text'?: (string) | undefined;
  'childJobs'?: (boolean) | undefined;
  'awaitingSignal'?: (boolean) | undefined;
  'date'?: (string) | undefined;
  'uniqueKey'?: (string) | undefined;
  'handler'?: (string) | undefined;
  'needsAttention'?: (boolean) | undefined;
  'limitKey'?: (string) | undefined;
  'uniqueKeys'?: readonly (string)[] | undefined;
  '_sinceMs'?: "sinceMs" | undefined;
  '_untilMs'?: "untilMs" | undefined;
  '_date'?: "date" | undefined;
  '_uniqueKey'?: "uniqueKey" | undefined;
  '_handler'?: "handler" | undefined;
  '_limitKey'?: "limitKey" | undefined;
}

export interface JobFilter__Output {
  'states': (_synod_v1_JobState__Output)[];
  'queue': (string);
  'labels': ({[key: string]: string});
  'schedule': (string);
  'worker': (string);
  'sinceMs'?: (string);
  'untilMs'?: (string);
  'text': (string);
  'childJobs': (boolean);
  'awaitingSignal': (boolean);
  'date'?: (string);
  'uniqueKey'?: (string);
  'handler'?: (string);
  'needsAttention': (boolean);
  'limitKey'?: (string);
  'uniqueKeys': (string)[];
  '_sinceMs'?: "sinceMs";
  '_untilMs'?: "untilMs";
  '_date'?: "date";
  '_uniqueKey'?: "uniqueKey";
  '_handler'?: "handler";
  '_limitKey'?: "limitKey";
}
