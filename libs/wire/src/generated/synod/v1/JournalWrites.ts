// Original file: synod/v1/agent_service.proto

import type { JournalWrite as _synod_v1_JournalWrite, JournalWrite__Output as _synod_v1_JournalWrite__Output } from '../../synod/v1/JournalWrite.js';

export interface JournalWrites {
  'writes'?: readonly (_synod_v1_JournalWrite)[] | undefined;
}

export interface JournalWrites__Output {
  'writes': (_synod_v1_JournalWrite__Output)[];
}
