// Original file: synod/v1/agent_service.proto

import type { JournalAnswer as _synod_v1_JournalAnswer, JournalAnswer__Output as _synod_v1_JournalAnswer__Output } from '../../synod/v1/JournalAnswer.js';

export interface JournalAnswers {
  'answers'?: readonly (_synod_v1_JournalAnswer)[] | undefined;
}

export interface JournalAnswers__Output {
  'answers': (_synod_v1_JournalAnswer__Output)[];
}
