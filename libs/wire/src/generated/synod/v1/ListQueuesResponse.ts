// Original file: synod/v1/queue_service.proto

import type { Queue as _synod_v1_Queue, Queue__Output as _synod_v1_Queue__Output } from '../../synod/v1/Queue.js';

export interface ListQueuesResponse {
  'queues'?: readonly (_synod_v1_Queue)[] | undefined;
  'nextPageToken'?: (string) | undefined;
}

export interface ListQueuesResponse__Output {
  'queues': (_synod_v1_Queue__Output)[];
  'nextPageToken': (string);
}
