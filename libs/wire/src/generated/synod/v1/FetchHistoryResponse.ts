// Original file: synod/v1/paxos_service.proto

import type { HistoryBlock as _synod_v1_HistoryBlock, HistoryBlock__Output as _synod_v1_HistoryBlock__Output } from '../../synod/v1/HistoryBlock.js';
import type { Long } from '@grpc/proto-loader';

export interface FetchHistoryResponse {
  'blocks'?: readonly (_synod_v1_HistoryBlock)[] | undefined;
  'lostJobs'?: (number | string | Long) | undefined;
  'fragment'?: (Buffer | Uint8Array | string) | undefined;
  'removals'?: (Buffer | Uint8Array | string) | undefined;
  'sendsRemovals'?: (boolean) | undefined;
  '_lostJobs'?: "lostJobs" | undefined;
}

export interface FetchHistoryResponse__Output {
  'blocks': (_synod_v1_HistoryBlock__Output)[];
  'lostJobs'?: (string);
  'fragment': (Buffer);
  'removals': (Buffer);
  'sendsRemovals': (boolean);
  '_lostJobs'?: "lostJobs";
}
