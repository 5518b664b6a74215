// Original file: synod/v1/job_service.proto

import type { JobState as _synod_v1_JobState, JobState__Output as _synod_v1_JobState__Output } from '../../synod/v1/JobState.js';
import type { JobView as _synod_v1_JobView, JobView__Output as _synod_v1_JobView__Output } from '../../synod/v1/JobView.js';
import type { JobSort as _synod_v1_JobSort, JobSort__Output as _synod_v1_JobSort__Output } from '../../synod/v1/JobSort.js';
import type { Long } from '@grpc/proto-loader';

export interface ListJobsRequest {
  'pageSize'?: (number) | undefined;
  'pageToken'?: (string) | undefined;
  'states'?: readonly (_synod_v1_JobState)[] | undefined;
  'queue'?: (string) | undefined;
  'labels'?: ({[key: string]: string}) | undefined;
  'schedule'?: (string) | undefined;
  'worker'?: (string) | undefined;
  'sinceMs'?: (number | string | Long) | undefined;
  'untilMs'?: (number | string | Long) | undefined;
  'view'?: (_synod_v1_JobView) | undefined;
  'parent'?: (string) | undefined;
  'text'?: (string) | undefined;
  'childJobs'?: (boolean) | undefined;
  'awaitingSignal'?: (boolean) | undefined;
  'date'?: (string) | undefined;
  'uniqueKey'?: (string) | undefined;
  'outdated'?: (boolean) | undefined;
  'handler'?: (string) | undefined;
  'needsAttention'?: (boolean) | undefined;
  'oldestFirst'?: (boolean) | undefined;
  'limitKey'?: (string) | undefined;
  'sort'?: (_synod_v1_JobSort) | undefined;
  'reverse'?: (boolean) | undefined;
  'offset'?: (number) | undefined;
  'prioritized'?: (boolean) | undefined;
  'kept'?: (boolean) | undefined;
  'uniqueKeys'?: readonly (string)[] | undefined;
  '_sinceMs'?: "sinceMs" | undefined;
  '_untilMs'?: "untilMs" | undefined;
  '_date'?: "date" | undefined;
  '_uniqueKey'?: "uniqueKey" | undefined;
  '_handler'?: "handler" | undefined;
  '_limitKey'?: "limitKey" | undefined;
  '_prioritized'?: "prioritized" | undefined;
}

export interface ListJobsRequest__Output {
  'pageSize': (number);
  'pageToken': (string);
  'states': (_synod_v1_JobState__Output)[];
  'queue': (string);
  'labels': ({[key: string]: string});
  'schedule': (string);
  'worker': (string);
  'sinceMs'?: (string);
  'untilMs'?: (string);
  'view': (_synod_v1_JobView__Output);
  'parent': (string);
  'text': (string);
  'childJobs': (boolean);
  'awaitingSignal': (boolean);
  'date'?: (string);
  'uniqueKey'?: (string);
  'outdated': (boolean);
  'handler'?: (string);
  'needsAttention': (boolean);
  'oldestFirst': (boolean);
  'limitKey'?: (string);
  'sort': (_synod_v1_JobSort__Output);
  'reverse': (boolean);
  'offset': (number);
  'prioritized'?: (boolean);
  'kept': (boolean);
  'uniqueKeys': (string)[];
  '_sinceMs'?: "sinceMs";
  '_untilMs'?: "untilMs";
  '_date'?: "date";
  '_uniqueKey'?: "uniqueKey";
  '_handler'?: "handler";
  '_limitKey'?: "limitKey";
  '_prioritized'?: "prioritized";
}
