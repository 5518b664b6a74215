// Original file: synod/v1/paxos_service.proto

import type { Ballot as _synod_v1_Ballot, Ballot__Output as _synod_v1_Ballot__Output } from '../../synod/v1/Ballot.js';
import type { Long } from '@grpc/proto-loader';

export interface PollReply {
  'pollRound'?: (number | string | Long) | undefined;
  'ballot'?: (_synod_v1_Ballot | null) | undefined;
  'leader'?: (_synod_v1_Ballot | null) | undefined;
  'happy'?: (boolean) | undefined;
  'wallMs'?: (number | string | Long) | undefined;
  'chosenThroughSlot'?: (number | string | Long) | undefined;
  'featureLevel'?: (number) | undefined;
  'unfitReason'?: (string) | undefined;
  'membersVersion'?: (number | string | Long) | undefined;
  'flushes'?: (number | string | Long) | undefined;
  'heardFlushes'?: (number | string | Long) | undefined;
  'lagMs'?: (number) | undefined;
}

export interface PollReply__Output {
  'pollRound': (string);
  'ballot': (_synod_v1_Ballot__Output | null);
  'leader': (_synod_v1_Ballot__Output | null);
  'happy': (boolean);
  'wallMs': (string);
  'chosenThroughSlot': (string);
  'featureLevel': (number);
  'unfitReason': (string);
  'membersVersion': (string);
  'flushes': (string);
  'heardFlushes': (string);
  'lagMs': (number);
}
