// Original file: synod/v1/job_service.proto

import type { LogStream as _synod_v1_LogStream, LogStream__Output as _synod_v1_LogStream__Output } from '../../synod/v1/LogStream.js';
import type { Long } from '@grpc/proto-loader';

export interface LogLine {
  'stream'?: (_synod_v1_LogStream) | undefined;
  'position'?: (number | string | Long) | undefined;
  'text'?: (string) | undefined;
  'timeMs'?: (number | string | Long) | undefined;
  'partial'?: (boolean) | undefined;
  'part'?: (string) | undefined;
  'attempt'?: (number) | undefined;
  '_timeMs'?: "timeMs" | undefined;
  '_part'?: "part" | undefined;
  '_attempt'?: "attempt" | undefined;
}

export interface LogLine__Output {
  'stream': (_synod_v1_LogStream__Output);
  'position': (string);
  'text': (string);
  'timeMs'?: (string);
  'partial': (boolean);
  'part'?: (string);
  'attempt'?: (number);
  '_timeMs'?: "timeMs";
  '_part'?: "part";
  '_attempt'?: "attempt";
}
