// Original file: synod/v1/cluster_service.proto

import type { MemberRole as _synod_v1_MemberRole, MemberRole__Output as _synod_v1_MemberRole__Output } from '../../synod/v1/MemberRole.js';
import type { Ballot as _synod_v1_Ballot, Ballot__Output as _synod_v1_Ballot__Output } from '../../synod/v1/Ballot.js';
import type { DiskState as _synod_v1_DiskState, DiskState__Output as _synod_v1_DiskState__Output } from '../../synod/v1/DiskState.js';
import type { SnapshotProgress as _synod_v1_SnapshotProgress, SnapshotProgress__Output as _synod_v1_SnapshotProgress__Output } from '../../synod/v1/SnapshotProgress.js';
import type { StoreStatus as _synod_v1_StoreStatus, StoreStatus__Output as _synod_v1_StoreStatus__Output } from '../../synod/v1/StoreStatus.js';
import type { DegradedComponent as _synod_v1_DegradedComponent, DegradedComponent__Output as _synod_v1_DegradedComponent__Output } from '../../synod/v1/DegradedComponent.js';
import type { Long } from '@grpc/proto-loader';

export interface Member {
  'id'?: (string) | undefined;
  'address'?: (string) | undefined;
  'role'?: (_synod_v1_MemberRole) | undefined;
  'appliedSlot'?: (number | string | Long) | undefined;
  'chosenThroughSlot'?: (number | string | Long) | undefined;
  'stateHash'?: (string) | undefined;
  'ballot'?: (_synod_v1_Ballot | null) | undefined;
  'happy'?: (boolean) | undefined;
  'problem'?: (string) | undefined;
  'incarnation'?: (number | string | Long) | undefined;
  'version'?: (string) | undefined;
  'unfitReason'?: (string) | undefined;
  'imageSlot'?: (number | string | Long) | undefined;
  'trimmedThroughSlot'?: (number | string | Long) | undefined;
  'logBytes'?: (number | string | Long) | undefined;
  'needsSnapshot'?: (boolean) | undefined;
  'featureLevel'?: (number) | undefined;
  'maxFeatureLevel'?: (number) | undefined;
  'damagedSlots'?: (number) | undefined;
  'diskState'?: (_synod_v1_DiskState) | undefined;
  'diskFreeBytes'?: (number | string | Long) | undefined;
  'clockOffsetMs'?: (number | string | Long) | undefined;
  'snapshot'?: (_synod_v1_SnapshotProgress | null) | undefined;
  'learner'?: (boolean) | undefined;
  'certificateExpiresAtMs'?: (number | string | Long) | undefined;
  'stores'?: readonly (_synod_v1_StoreStatus)[] | undefined;
  'httpAddress'?: (string) | undefined;
  'memoryBytes'?: (number | string | Long) | undefined;
  'heapLimitBytes'?: (number | string | Long) | undefined;
  'degraded'?: readonly (_synod_v1_DegradedComponent)[] | undefined;
  'lostJobRecords'?: (number | string | Long) | undefined;
  'secretsKeys'?: readonly (string)[] | undefined;
  '_clockOffsetMs'?: "clockOffsetMs" | undefined;
  '_certificateExpiresAtMs'?: "certificateExpiresAtMs" | undefined;
  '_memoryBytes'?: "memoryBytes" | undefined;
  '_heapLimitBytes'?: "heapLimitBytes" | undefined;
  '_lostJobRecords'?: "lostJobRecords" | undefined;
}

export interface Member__Output {
  'id': (string);
  'address': (string);
  'role': (_synod_v1_MemberRole__Output);
  'appliedSlot': (string);
  'chosenThroughSlot': (string);
  'stateHash': (string);
  'ballot': (_synod_v1_Ballot__Output | null);
  'happy': (boolean);
  'problem': (string);
  'incarnation': (string);
  'version': (string);
  'unfitReason': (string);
  'imageSlot': (string);
  'trimmedThroughSlot': (string);
  'logBytes': (string);
  'needsSnapshot': (boolean);
  'featureLevel': (number);
  'maxFeatureLevel': (number);
  'damagedSlots': (number);
  'diskState': (_synod_v1_DiskState__Output);
  'diskFreeBytes': (string);
  'clockOffsetMs'?: (string);
  'snapshot': (_synod_v1_SnapshotProgress__Output | null);
  'learner': (boolean);
  'certificateExpiresAtMs'?: (string);
  'stores': (_synod_v1_StoreStatus__Output)[];
  'httpAddress': (string);
  'memoryBytes'?: (string);
  'heapLimitBytes'?: (string);
  'degraded': (_synod_v1_DegradedComponent__Output)[];
  'lostJobRecords'?: (string);
  'secretsKeys': (string)[];
  '_clockOffsetMs'?: "clockOffsetMs";
  '_certificateExpiresAtMs'?: "certificateExpiresAtMs";
  '_memoryBytes'?: "memoryBytes";
  '_heapLimitBytes'?: "heapLimitBytes";
  '_lostJobRecords'?: "lostJobRecords";
}
