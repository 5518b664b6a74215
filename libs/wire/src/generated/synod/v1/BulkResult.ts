// Original file: synod/v1/job_sets.proto

import type { SkippedJob as _synod_v1_SkippedJob, SkippedJob__Output as _synod_v1_SkippedJob__Output } from '../../synod/v1/SkippedJob.js';

export interface BulkResult {
  'jobIds'?: readonly (string)[] | undefined;
  'skipped'?: readonly (_synod_v1_SkippedJob)[] | undefined;
  'more'?: (boolean) | undefined;
  'nextCursor'?: (string) | undefined;
  '_nextCursor'?: "nextCursor" | undefined;
}

export interface BulkResult__Output {
  'jobIds': (string)[];
  'skipped': (_synod_v1_SkippedJob__Output)[];
  'more': (boolean);
  'nextCursor'?: (string);
  '_nextCursor'?: "nextCursor";
}
