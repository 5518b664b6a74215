// Original file: synod/v1/cluster_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { GetClusterStatusRequest as _synod_v1_GetClusterStatusRequest, GetClusterStatusRequest__Output as _synod_v1_GetClusterStatusRequest__Output } from '../../synod/v1/GetClusterStatusRequest.js';
import type { GetClusterStatusResponse as _synod_v1_GetClusterStatusResponse, GetClusterStatusResponse__Output as _synod_v1_GetClusterStatusResponse__Output } from '../../synod/v1/GetClusterStatusResponse.js';
import type { GetMemberStatusRequest as _synod_v1_GetMemberStatusRequest, GetMemberStatusRequest__Output as _synod_v1_GetMemberStatusRequest__Output } from '../../synod/v1/GetMemberStatusRequest.js';
import type { GetMemberStatusResponse as _synod_v1_GetMemberStatusResponse, GetMemberStatusResponse__Output as _synod_v1_GetMemberStatusResponse__Output } from '../../synod/v1/GetMemberStatusResponse.js';
import type { GetStampRequest as _synod_v1_GetStampRequest, GetStampRequest__Output as _synod_v1_GetStampRequest__Output } from '../../synod/v1/GetStampRequest.js';
import type { GetStampResponse as _synod_v1_GetStampResponse, GetStampResponse__Output as _synod_v1_GetStampResponse__Output } from '../../synod/v1/GetStampResponse.js';
import type { InviteMemberRequest as _synod_v1_InviteMemberRequest, InviteMemberRequest__Output as _synod_v1_InviteMemberRequest__Output } from '../../synod/v1/InviteMemberRequest.js';
import type { InviteMemberResponse as _synod_v1_InviteMemberResponse, InviteMemberResponse__Output as _synod_v1_InviteMemberResponse__Output } from '../../synod/v1/InviteMemberResponse.js';
import type { MakeBackupRequest as _synod_v1_MakeBackupRequest, MakeBackupRequest__Output as _synod_v1_MakeBackupRequest__Output } from '../../synod/v1/MakeBackupRequest.js';
import type { MakeBackupResponse as _synod_v1_MakeBackupResponse, MakeBackupResponse__Output as _synod_v1_MakeBackupResponse__Output } from '../../synod/v1/MakeBackupResponse.js';
import type { ReleaseClusterRequest as _synod_v1_ReleaseClusterRequest, ReleaseClusterRequest__Output as _synod_v1_ReleaseClusterRequest__Output } from '../../synod/v1/ReleaseClusterRequest.js';
import type { ReleaseClusterResponse as _synod_v1_ReleaseClusterResponse, ReleaseClusterResponse__Output as _synod_v1_ReleaseClusterResponse__Output } from '../../synod/v1/ReleaseClusterResponse.js';
import type { RemoveMemberRequest as _synod_v1_RemoveMemberRequest, RemoveMemberRequest__Output as _synod_v1_RemoveMemberRequest__Output } from '../../synod/v1/RemoveMemberRequest.js';
import type { RemoveMemberResponse as _synod_v1_RemoveMemberResponse, RemoveMemberResponse__Output as _synod_v1_RemoveMemberResponse__Output } from '../../synod/v1/RemoveMemberResponse.js';
import type { ResetTimeRequest as _synod_v1_ResetTimeRequest, ResetTimeRequest__Output as _synod_v1_ResetTimeRequest__Output } from '../../synod/v1/ResetTimeRequest.js';
import type { ResetTimeResponse as _synod_v1_ResetTimeResponse, ResetTimeResponse__Output as _synod_v1_ResetTimeResponse__Output } from '../../synod/v1/ResetTimeResponse.js';
import type { SetBacklogBudgetRequest as _synod_v1_SetBacklogBudgetRequest, SetBacklogBudgetRequest__Output as _synod_v1_SetBacklogBudgetRequest__Output } from '../../synod/v1/SetBacklogBudgetRequest.js';
import type { SetBacklogBudgetResponse as _synod_v1_SetBacklogBudgetResponse, SetBacklogBudgetResponse__Output as _synod_v1_SetBacklogBudgetResponse__Output } from '../../synod/v1/SetBacklogBudgetResponse.js';
import type { TransferLeadershipRequest as _synod_v1_TransferLeadershipRequest, TransferLeadershipRequest__Output as _synod_v1_TransferLeadershipRequest__Output } from '../../synod/v1/TransferLeadershipRequest.js';
import type { TransferLeadershipResponse as _synod_v1_TransferLeadershipResponse, TransferLeadershipResponse__Output as _synod_v1_TransferLeadershipResponse__Output } from '../../synod/v1/TransferLeadershipResponse.js';

export interface ClusterServiceClient extends grpc.Client {
  GetClusterStatus(argument: _synod_v1_GetClusterStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetClusterStatusResponse__Output>): grpc.ClientUnaryCall;
  GetClusterStatus(argument: _synod_v1_GetClusterStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetClusterStatusResponse__Output>): grpc.ClientUnaryCall;
  GetClusterStatus(argument: _synod_v1_GetClusterStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetClusterStatusResponse__Output>): grpc.ClientUnaryCall;
  GetClusterStatus(argument: _synod_v1_GetClusterStatusRequest, callback: grpc.requestCallback<_synod_v1_GetClusterStatusResponse__Output>): grpc.ClientUnaryCall;
  getClusterStatus(argument: _synod_v1_GetClusterStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetClusterStatusResponse__Output>): grpc.ClientUnaryCall;
  getClusterStatus(argument: _synod_v1_GetClusterStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetClusterStatusResponse__Output>): grpc.ClientUnaryCall;
  getClusterStatus(argument: _synod_v1_GetClusterStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetClusterStatusResponse__Output>): grpc.ClientUnaryCall;
  getClusterStatus(argument: _synod_v1_GetClusterStatusRequest, callback: grpc.requestCallback<_synod_v1_GetClusterStatusResponse__Output>): grpc.ClientUnaryCall;
  
  GetMemberStatus(argument: _synod_v1_GetMemberStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetMemberStatusResponse__Output>): grpc.ClientUnaryCall;
  GetMemberStatus(argument: _synod_v1_GetMemberStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetMemberStatusResponse__Output>): grpc.ClientUnaryCall;
  GetMemberStatus(argument: _synod_v1_GetMemberStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetMemberStatusResponse__Output>): grpc.ClientUnaryCall;
  GetMemberStatus(argument: _synod_v1_GetMemberStatusRequest, callback: grpc.requestCallback<_synod_v1_GetMemberStatusResponse__Output>): grpc.ClientUnaryCall;
  getMemberStatus(argument: _synod_v1_GetMemberStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetMemberStatusResponse__Output>): grpc.ClientUnaryCall;
  getMemberStatus(argument: _synod_v1_GetMemberStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetMemberStatusResponse__Output>): grpc.ClientUnaryCall;
  getMemberStatus(argument: _synod_v1_GetMemberStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetMemberStatusResponse__Output>): grpc.ClientUnaryCall;
  getMemberStatus(argument: _synod_v1_GetMemberStatusRequest, callback: grpc.requestCallback<_synod_v1_GetMemberStatusResponse__Output>): grpc.ClientUnaryCall;
  
  GetStamp(argument: _synod_v1_GetStampRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetStampResponse__Output>): grpc.ClientUnaryCall;
  GetStamp(argument: _synod_v1_GetStampRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetStampResponse__Output>): grpc.ClientUnaryCall;
  GetStamp(argument: _synod_v1_GetStampRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetStampResponse__Output>): grpc.ClientUnaryCall;
  GetStamp(argument: _synod_v1_GetStampRequest, callback: grpc.requestCallback<_synod_v1_GetStampResponse__Output>): grpc.ClientUnaryCall;
  getStamp(argument: _synod_v1_GetStampRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetStampResponse__Output>): grpc.ClientUnaryCall;
  getStamp(argument: _synod_v1_GetStampRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetStampResponse__Output>): grpc.ClientUnaryCall;
  getStamp(argument: _synod_v1_GetStampRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetStampResponse__Output>): grpc.ClientUnaryCall;
  getStamp(argument: _synod_v1_GetStampRequest, callback: grpc.requestCallback<_synod_v1_GetStampResponse__Output>): grpc.ClientUnaryCall;
  
  InviteMember(argument: _synod_v1_InviteMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_InviteMemberResponse__Output>): grpc.ClientUnaryCall;
  InviteMember(argument: _synod_v1_InviteMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_InviteMemberResponse__Output>): grpc.ClientUnaryCall;
  InviteMember(argument: _synod_v1_InviteMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_InviteMemberResponse__Output>): grpc.ClientUnaryCall;
  InviteMember(argument: _synod_v1_InviteMemberRequest, callback: grpc.requestCallback<_synod_v1_InviteMemberResponse__Output>): grpc.ClientUnaryCall;
  inviteMember(argument: _synod_v1_InviteMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_InviteMemberResponse__Output>): grpc.ClientUnaryCall;
  inviteMember(argument: _synod_v1_InviteMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_InviteMemberResponse__Output>): grpc.ClientUnaryCall;
  inviteMember(argument: _synod_v1_InviteMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_InviteMemberResponse__Output>): grpc.ClientUnaryCall;
  inviteMember(argument: _synod_v1_InviteMemberRequest, callback: grpc.requestCallback<_synod_v1_InviteMemberResponse__Output>): grpc.ClientUnaryCall;
  
  MakeBackup(argument: _synod_v1_MakeBackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_MakeBackupResponse__Output>;
  MakeBackup(argument: _synod_v1_MakeBackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_MakeBackupResponse__Output>;
  makeBackup(argument: _synod_v1_MakeBackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_MakeBackupResponse__Output>;
  makeBackup(argument: _synod_v1_MakeBackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_MakeBackupResponse__Output>;
  
  ReleaseCluster(argument: _synod_v1_ReleaseClusterRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ReleaseClusterResponse__Output>): grpc.ClientUnaryCall;
  ReleaseCluster(argument: _synod_v1_ReleaseClusterRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ReleaseClusterResponse__Output>): grpc.ClientUnaryCall;
  ReleaseCluster(argument: _synod_v1_ReleaseClusterRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ReleaseClusterResponse__Output>): grpc.ClientUnaryCall;
  ReleaseCluster(argument: _synod_v1_ReleaseClusterRequest, callback: grpc.requestCallback<_synod_v1_ReleaseClusterResponse__Output>): grpc.ClientUnaryCall;
  releaseCluster(argument: _synod_v1_ReleaseClusterRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ReleaseClusterResponse__Output>): grpc.ClientUnaryCall;
  releaseCluster(argument: _synod_v1_ReleaseClusterRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ReleaseClusterResponse__Output>): grpc.ClientUnaryCall;
  releaseCluster(argument: _synod_v1_ReleaseClusterRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ReleaseClusterResponse__Output>): grpc.ClientUnaryCall;
  releaseCluster(argument: _synod_v1_ReleaseClusterRequest, callback: grpc.requestCallback<_synod_v1_ReleaseClusterResponse__Output>): grpc.ClientUnaryCall;
  
  RemoveMember(argument: _synod_v1_RemoveMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  RemoveMember(argument: _synod_v1_RemoveMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  RemoveMember(argument: _synod_v1_RemoveMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  RemoveMember(argument: _synod_v1_RemoveMemberRequest, callback: grpc.requestCallback<_synod_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  removeMember(argument: _synod_v1_RemoveMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  removeMember(argument: _synod_v1_RemoveMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  removeMember(argument: _synod_v1_RemoveMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  removeMember(argument: _synod_v1_RemoveMemberRequest, callback: grpc.requestCallback<_synod_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  
  ResetTime(argument: _synod_v1_ResetTimeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResetTimeResponse__Output>): grpc.ClientUnaryCall;
  ResetTime(argument: _synod_v1_ResetTimeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ResetTimeResponse__Output>): grpc.ClientUnaryCall;
  ResetTime(argument: _synod_v1_ResetTimeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResetTimeResponse__Output>): grpc.ClientUnaryCall;
  ResetTime(argument: _synod_v1_ResetTimeRequest, callback: grpc.requestCallback<_synod_v1_ResetTimeResponse__Output>): grpc.ClientUnaryCall;
  resetTime(argument: _synod_v1_ResetTimeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResetTimeResponse__Output>): grpc.ClientUnaryCall;
  resetTime(argument: _synod_v1_ResetTimeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ResetTimeResponse__Output>): grpc.ClientUnaryCall;
  resetTime(argument: _synod_v1_ResetTimeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResetTimeResponse__Output>): grpc.ClientUnaryCall;
  resetTime(argument: _synod_v1_ResetTimeRequest, callback: grpc.requestCallback<_synod_v1_ResetTimeResponse__Output>): grpc.ClientUnaryCall;
  
  SetBacklogBudget(argument: _synod_v1_SetBacklogBudgetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetBacklogBudgetResponse__Output>): grpc.ClientUnaryCall;
  SetBacklogBudget(argument: _synod_v1_SetBacklogBudgetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetBacklogBudgetResponse__Output>): grpc.ClientUnaryCall;
  SetBacklogBudget(argument: _synod_v1_SetBacklogBudgetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetBacklogBudgetResponse__Output>): grpc.ClientUnaryCall;
  SetBacklogBudget(argument: _synod_v1_SetBacklogBudgetRequest, callback: grpc.requestCallback<_synod_v1_SetBacklogBudgetResponse__Output>): grpc.ClientUnaryCall;
  setBacklogBudget(argument: _synod_v1_SetBacklogBudgetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetBacklogBudgetResponse__Output>): grpc.ClientUnaryCall;
  setBacklogBudget(argument: _synod_v1_SetBacklogBudgetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetBacklogBudgetResponse__Output>): grpc.ClientUnaryCall;
  setBacklogBudget(argument: _synod_v1_SetBacklogBudgetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetBacklogBudgetResponse__Output>): grpc.ClientUnaryCall;
  setBacklogBudget(argument: _synod_v1_SetBacklogBudgetRequest, callback: grpc.requestCallback<_synod_v1_SetBacklogBudgetResponse__Output>): grpc.ClientUnaryCall;
  
  TransferLeadership(argument: _synod_v1_TransferLeadershipRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  TransferLeadership(argument: _synod_v1_TransferLeadershipRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  TransferLeadership(argument: _synod_v1_TransferLeadershipRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  TransferLeadership(argument: _synod_v1_TransferLeadershipRequest, callback: grpc.requestCallback<_synod_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  transferLeadership(argument: _synod_v1_TransferLeadershipRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  transferLeadership(argument: _synod_v1_TransferLeadershipRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  transferLeadership(argument: _synod_v1_TransferLeadershipRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  transferLeadership(argument: _synod_v1_TransferLeadershipRequest, callback: grpc.requestCallback<_synod_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface ClusterServiceHandlers extends grpc.UntypedServiceImplementation {
  GetClusterStatus: grpc.handleUnaryCall<_synod_v1_GetClusterStatusRequest__Output, _synod_v1_GetClusterStatusResponse>;
  
  GetMemberStatus: grpc.handleUnaryCall<_synod_v1_GetMemberStatusRequest__Output, _synod_v1_GetMemberStatusResponse>;
  
  GetStamp: grpc.handleUnaryCall<_synod_v1_GetStampRequest__Output, _synod_v1_GetStampResponse>;
  
  InviteMember: grpc.handleUnaryCall<_synod_v1_InviteMemberRequest__Output, _synod_v1_InviteMemberResponse>;
  
  MakeBackup: grpc.handleServerStreamingCall<_synod_v1_MakeBackupRequest__Output, _synod_v1_MakeBackupResponse>;
  
  ReleaseCluster: grpc.handleUnaryCall<_synod_v1_ReleaseClusterRequest__Output, _synod_v1_ReleaseClusterResponse>;
  
  RemoveMember: grpc.handleUnaryCall<_synod_v1_RemoveMemberRequest__Output, _synod_v1_RemoveMemberResponse>;
  
  ResetTime: grpc.handleUnaryCall<_synod_v1_ResetTimeRequest__Output, _synod_v1_ResetTimeResponse>;
  
  SetBacklogBudget: grpc.handleUnaryCall<_synod_v1_SetBacklogBudgetRequest__Output, _synod_v1_SetBacklogBudgetResponse>;
  
  TransferLeadership: grpc.handleUnaryCall<_synod_v1_TransferLeadershipRequest__Output, _synod_v1_TransferLeadershipResponse>;
  
}

export interface ClusterServiceDefinition extends grpc.ServiceDefinition {
  GetClusterStatus: MethodDefinition<_synod_v1_GetClusterStatusRequest, _synod_v1_GetClusterStatusResponse, _synod_v1_GetClusterStatusRequest__Output, _synod_v1_GetClusterStatusResponse__Output>
  GetMemberStatus: MethodDefinition<_synod_v1_GetMemberStatusRequest, _synod_v1_GetMemberStatusResponse, _synod_v1_GetMemberStatusRequest__Output, _synod_v1_GetMemberStatusResponse__Output>
  GetStamp: MethodDefinition<_synod_v1_GetStampRequest, _synod_v1_GetStampResponse, _synod_v1_GetStampRequest__Output, _synod_v1_GetStampResponse__Output>
  InviteMember: MethodDefinition<_synod_v1_InviteMemberRequest, _synod_v1_InviteMemberResponse, _synod_v1_InviteMemberRequest__Output, _synod_v1_InviteMemberResponse__Output>
  MakeBackup: MethodDefinition<_synod_v1_MakeBackupRequest, _synod_v1_MakeBackupResponse, _synod_v1_MakeBackupRequest__Output, _synod_v1_MakeBackupResponse__Output>
  ReleaseCluster: MethodDefinition<_synod_v1_ReleaseClusterRequest, _synod_v1_ReleaseClusterResponse, _synod_v1_ReleaseClusterRequest__Output, _synod_v1_ReleaseClusterResponse__Output>
  RemoveMember: MethodDefinition<_synod_v1_RemoveMemberRequest, _synod_v1_RemoveMemberResponse, _synod_v1_RemoveMemberRequest__Output, _synod_v1_RemoveMemberResponse__Output>
  ResetTime: MethodDefinition<_synod_v1_ResetTimeRequest, _synod_v1_ResetTimeResponse, _synod_v1_ResetTimeRequest__Output, _synod_v1_ResetTimeResponse__Output>
  SetBacklogBudget: MethodDefinition<_synod_v1_SetBacklogBudgetRequest, _synod_v1_SetBacklogBudgetResponse, _synod_v1_SetBacklogBudgetRequest__Output, _synod_v1_SetBacklogBudgetResponse__Output>
  TransferLeadership: MethodDefinition<_synod_v1_TransferLeadershipRequest, _synod_v1_TransferLeadershipResponse, _synod_v1_TransferLeadershipRequest__Output, _synod_v1_TransferLeadershipResponse__Output>
}
