// Original file: synod/v1/paxos_service.proto

import type { GroupMember as _synod_v1_GroupMember, GroupMember__Output as _synod_v1_GroupMember__Output } from '../../synod/v1/GroupMember.js';

export interface GreetRequest {
  'clusterName'?: (string) | undefined;
  'members'?: readonly (_synod_v1_GroupMember)[] | undefined;
  'nodeId'?: (string) | undefined;
  'storageId'?: (string) | undefined;
  'needsTokens'?: (boolean) | undefined;
}

export interface GreetRequest__Output {
  'clusterName': (string);
  'members': (_synod_v1_GroupMember__Output)[];
  'nodeId': (string);
  'storageId': (string);
  'needsTokens': (boolean);
}
