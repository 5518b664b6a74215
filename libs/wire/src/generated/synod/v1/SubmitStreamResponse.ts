// Original file: synod/v1/job_service.proto

import type { SubmissionAnswer as _synod_v1_SubmissionAnswer, SubmissionAnswer__Output as _synod_v1_SubmissionAnswer__Output } from '../../synod/v1/SubmissionAnswer.js';
import type { JobEnd as _synod_v1_JobEnd, JobEnd__Output as _synod_v1_JobEnd__Output } from '../../synod/v1/JobEnd.js';
import type { LeaderHint as _synod_v1_LeaderHint, LeaderHint__Output as _synod_v1_LeaderHint__Output } from '../../synod/v1/LeaderHint.js';

export interface SubmitStreamResponse {
  'answers'?: readonly (_synod_v1_SubmissionAnswer)[] | undefined;
  'ends'?: readonly (_synod_v1_JobEnd)[] | undefined;
  'leaderHint'?: (_synod_v1_LeaderHint) | undefined;
  'stamp'?: (string) | undefined;
}

export interface SubmitStreamResponse__Output {
  'answers': (_synod_v1_SubmissionAnswer__Output)[];
  'ends': (_synod_v1_JobEnd__Output)[];
  'leaderHint': (_synod_v1_LeaderHint__Output);
  'stamp': (string);
}
