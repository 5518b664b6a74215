// Original file: synod/v1/cluster_service.proto

import type { Member as _synod_v1_Member, Member__Output as _synod_v1_Member__Output } from '../../synod/v1/Member.js';
import type { Hold as _synod_v1_Hold, Hold__Output as _synod_v1_Hold__Output } from '../../synod/v1/Hold.js';
import type { BackupStatus as _synod_v1_BackupStatus, BackupStatus__Output as _synod_v1_BackupStatus__Output } from '../../synod/v1/BackupStatus.js';
import type { HealthAlert as _synod_v1_HealthAlert, HealthAlert__Output as _synod_v1_HealthAlert__Output } from '../../synod/v1/HealthAlert.js';
import type { Backlog as _synod_v1_Backlog, Backlog__Output as _synod_v1_Backlog__Output } from '../../synod/v1/Backlog.js';
import type { HistoryStatus as _synod_v1_HistoryStatus, HistoryStatus__Output as _synod_v1_HistoryStatus__Output } from '../../synod/v1/HistoryStatus.js';
import type { ValueStoreStatus as _synod_v1_ValueStoreStatus, ValueStoreStatus__Output as _synod_v1_ValueStoreStatus__Output } from '../../synod/v1/ValueStoreStatus.js';
import type { Long } from '@grpc/proto-loader';

export interface GetClusterStatusResponse {
  'clusterId'?: (string) | undefined;
  'leaderId'?: (string) | undefined;
  'members'?: readonly (_synod_v1_Member)[] | undefined;
  'jobsByState'?: ({[key: string]: number | string | Long}) | undefined;
  'base'?: (number | string | Long) | undefined;
  'hold'?: (_synod_v1_Hold | null) | undefined;
  'verdict'?: (string) | undefined;
  'backup'?: (_synod_v1_BackupStatus | null) | undefined;
  'alerts'?: readonly (_synod_v1_HealthAlert)[] | undefined;
  'backlog'?: (_synod_v1_Backlog | null) | undefined;
  'history'?: (_synod_v1_HistoryStatus | null) | undefined;
  'valueStore'?: (_synod_v1_ValueStoreStatus | null) | undefined;
}

export interface GetClusterStatusResponse__Output {
  'clusterId': (string);
  'leaderId': (string);
  'members': (_synod_v1_Member__Output)[];
  'jobsByState': ({[key: string]: string});
  'base': (string);
  'hold': (_synod_v1_Hold__Output | null);
  'verdict': (string);
  'backup': (_synod_v1_BackupStatus__Output | null);
  'alerts': (_synod_v1_HealthAlert__Output)[];
  'backlog': (_synod_v1_Backlog__Output | null);
  'history': (_synod_v1_HistoryStatus__Output | null);
  'valueStore': (_synod_v1_ValueStoreStatus__Output | null);
}
