// Original file: synod/v1/agent_service.proto

import type { JournalWrite as _synod_v1_JournalWrite, JournalWrite__Output as _synod_v1_JournalWrite__Output } from '../../synod/v1/JournalWrite.js';
import type { Reports as _synod_v1_Reports, Reports__Output as _synod_v1_Reports__Output } from '../../synod/v1/Reports.js';

export interface JournalWrites {
  'writes'?: readonly (_synod_v1_JournalWrite)[] | undefined;
  'reports'?: (_synod_v1_Reports | null) | undefined;
}

export interface JournalWrites__Output {
  'writes': (_synod_v1_JournalWrite__Output)[];
  'reports': (_synod_v1_Reports__Output | null);
}
