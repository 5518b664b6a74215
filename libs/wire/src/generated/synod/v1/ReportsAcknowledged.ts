// Original file: synod/v1/agent_service.proto

import type { LeaderHint as _synod_v1_LeaderHint, LeaderHint__Output as _synod_v1_LeaderHint__Output } from '../../synod/v1/LeaderHint.js';
import type { RecordedOutcome as _synod_v1_RecordedOutcome, RecordedOutcome__Output as _synod_v1_RecordedOutcome__Output } from '../../synod/v1/RecordedOutcome.js';
import type { Long } from '@grpc/proto-loader';

export interface ReportsAcknowledged {
  'sequences'?: readonly (number | string | Long)[] | undefined;
  'leaderHint'?: (_synod_v1_LeaderHint) | undefined;
  'outcomes'?: readonly (_synod_v1_RecordedOutcome)[] | undefined;
}

export interface ReportsAcknowledged__Output {
  'sequences': (string)[];
  'leaderHint': (_synod_v1_LeaderHint__Output);
  'outcomes': (_synod_v1_RecordedOutcome__Output)[];
}
