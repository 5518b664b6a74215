// Original file: synod/v1/limit_service.proto

import type { QueueKey as _synod_v1_QueueKey, QueueKey__Output as _synod_v1_QueueKey__Output } from '../../synod/v1/QueueKey.js';
import type { JobsWithoutKey as _synod_v1_JobsWithoutKey, JobsWithoutKey__Output as _synod_v1_JobsWithoutKey__Output } from '../../synod/v1/JobsWithoutKey.js';

export interface ListLimitKeysResponse {
  'busiest'?: readonly (_synod_v1_QueueKey)[] | undefined;
  'configured'?: readonly (_synod_v1_QueueKey)[] | undefined;
  'nextPageToken'?: (string) | undefined;
  'partial'?: (boolean) | undefined;
  'withoutKey'?: (_synod_v1_JobsWithoutKey | null) | undefined;
}

export interface ListLimitKeysResponse__Output {
  'busiest': (_synod_v1_QueueKey__Output)[];
  'configured': (_synod_v1_QueueKey__Output)[];
  'nextPageToken': (string);
  'partial': (boolean);
  'withoutKey': (_synod_v1_JobsWithoutKey__Output | null);
}
