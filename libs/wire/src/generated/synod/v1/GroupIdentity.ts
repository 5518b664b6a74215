// Original file: synod/v1/paxos_service.proto

import type { MemberSet as _synod_v1_MemberSet, MemberSet__Output as _synod_v1_MemberSet__Output } from '../../synod/v1/MemberSet.js';
import type { Long } from '@grpc/proto-loader';

export interface GroupIdentity {
  'clusterId'?: (string) | undefined;
  'groupId'?: (number) | undefined;
  'base'?: (number | string | Long) | undefined;
  'members'?: (_synod_v1_MemberSet | null) | undefined;
  'formerClusterIds'?: readonly (string)[] | undefined;
  'needsTokens'?: (boolean) | undefined;
}

export interface GroupIdentity__Output {
  'clusterId': (string);
  'groupId': (number);
  'base': (string);
  'members': (_synod_v1_MemberSet__Output | null);
  'formerClusterIds': (string)[];
  'needsTokens': (boolean);
}
