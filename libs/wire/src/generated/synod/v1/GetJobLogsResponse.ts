// Original file: synod/v1/job_service.proto

import type { LogStream as _synod_v1_LogStream, LogStream__Output as _synod_v1_LogStream__Output } from '../../synod/v1/LogStream.js';
import type { LogTime as _synod_v1_LogTime, LogTime__Output as _synod_v1_LogTime__Output } from '../../synod/v1/LogTime.js';
import type { Long } from '@grpc/proto-loader';

export interface GetJobLogsResponse {
  'attempt'?: (number) | undefined;
  'stream'?: (_synod_v1_LogStream) | undefined;
  'position'?: (number | string | Long) | undefined;
  'data'?: (Buffer | Uint8Array | string) | undefined;
  'truncated'?: (boolean) | undefined;
  'times'?: readonly (_synod_v1_LogTime)[] | undefined;
  'part'?: (string) | undefined;
  'cursor'?: (string) | undefined;
  'truncatedReason'?: (string) | undefined;
  '_part'?: "part" | undefined;
  '_cursor'?: "cursor" | undefined;
  '_truncatedReason'?: "truncatedReason" | undefined;
}

export interface GetJobLogsResponse__Output {
  'attempt': (number);
  'stream': (_synod_v1_LogStream__Output);
  'position': (string);
  'data': (Buffer);
  'truncated': (boolean);
  'times': (_synod_v1_LogTime__Output)[];
  'part'?: (string);
  'cursor'?: (string);
  'truncatedReason'?: (string);
  '_part'?: "part";
  '_cursor'?: "cursor";
  '_truncatedReason'?: "truncatedReason";
}
