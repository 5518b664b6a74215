// Original file: synod/v1/job_service.proto

import type { LogLine as _synod_v1_LogLine, LogLine__Output as _synod_v1_LogLine__Output } from '../../synod/v1/LogLine.js';
import type { LogSpan as _synod_v1_LogSpan, LogSpan__Output as _synod_v1_LogSpan__Output } from '../../synod/v1/LogSpan.js';

export interface GetJobLinesResponse {
  'attempt'?: (number) | undefined;
  'lines'?: readonly (_synod_v1_LogLine)[] | undefined;
  'stdout'?: (_synod_v1_LogSpan | null) | undefined;
  'stderr'?: (_synod_v1_LogSpan | null) | undefined;
  'ended'?: (boolean) | undefined;
  'more'?: (boolean) | undefined;
  'fromCursor'?: (string) | undefined;
  'toCursor'?: (string) | undefined;
  '_fromCursor'?: "fromCursor" | undefined;
  '_toCursor'?: "toCursor" | undefined;
}

export interface GetJobLinesResponse__Output {
  'attempt': (number);
  'lines': (_synod_v1_LogLine__Output)[];
  'stdout': (_synod_v1_LogSpan__Output | null);
  'stderr': (_synod_v1_LogSpan__Output | null);
  'ended': (boolean);
  'more': (boolean);
  'fromCursor'?: (string);
  'toCursor'?: (string);
  '_fromCursor'?: "fromCursor";
  '_toCursor'?: "toCursor";
}
