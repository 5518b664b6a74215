// Original file: synod/v1/paxos_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { ExchangeRequest as _synod_v1_ExchangeRequest, ExchangeRequest__Output as _synod_v1_ExchangeRequest__Output } from '../../synod/v1/ExchangeRequest.js';
import type { ExchangeResponse as _synod_v1_ExchangeResponse, ExchangeResponse__Output as _synod_v1_ExchangeResponse__Output } from '../../synod/v1/ExchangeResponse.js';
import type { FetchArchivedLogRequest as _synod_v1_FetchArchivedLogRequest, FetchArchivedLogRequest__Output as _synod_v1_FetchArchivedLogRequest__Output } from '../../synod/v1/FetchArchivedLogRequest.js';
import type { FetchArchivedLogResponse as _synod_v1_FetchArchivedLogResponse, FetchArchivedLogResponse__Output as _synod_v1_FetchArchivedLogResponse__Output } from '../../synod/v1/FetchArchivedLogResponse.js';
import type { FetchBackupRequest as _synod_v1_FetchBackupRequest, FetchBackupRequest__Output as _synod_v1_FetchBackupRequest__Output } from '../../synod/v1/FetchBackupRequest.js';
import type { FetchBackupResponse as _synod_v1_FetchBackupResponse, FetchBackupResponse__Output as _synod_v1_FetchBackupResponse__Output } from '../../synod/v1/FetchBackupResponse.js';
import type { FetchHistoryRequest as _synod_v1_FetchHistoryRequest, FetchHistoryRequest__Output as _synod_v1_FetchHistoryRequest__Output } from '../../synod/v1/FetchHistoryRequest.js';
import type { FetchHistoryResponse as _synod_v1_FetchHistoryResponse, FetchHistoryResponse__Output as _synod_v1_FetchHistoryResponse__Output } from '../../synod/v1/FetchHistoryResponse.js';
import type { FetchSnapshotRequest as _synod_v1_FetchSnapshotRequest, FetchSnapshotRequest__Output as _synod_v1_FetchSnapshotRequest__Output } from '../../synod/v1/FetchSnapshotRequest.js';
import type { FetchSnapshotResponse as _synod_v1_FetchSnapshotResponse, FetchSnapshotResponse__Output as _synod_v1_FetchSnapshotResponse__Output } from '../../synod/v1/FetchSnapshotResponse.js';
import type { FetchWebhookRefusalsRequest as _synod_v1_FetchWebhookRefusalsRequest, FetchWebhookRefusalsRequest__Output as _synod_v1_FetchWebhookRefusalsRequest__Output } from '../../synod/v1/FetchWebhookRefusalsRequest.js';
import type { FetchWebhookRefusalsResponse as _synod_v1_FetchWebhookRefusalsResponse, FetchWebhookRefusalsResponse__Output as _synod_v1_FetchWebhookRefusalsResponse__Output } from '../../synod/v1/FetchWebhookRefusalsResponse.js';
import type { FindStoreProbeRequest as _synod_v1_FindStoreProbeRequest, FindStoreProbeRequest__Output as _synod_v1_FindStoreProbeRequest__Output } from '../../synod/v1/FindStoreProbeRequest.js';
import type { FindStoreProbeResponse as _synod_v1_FindStoreProbeResponse, FindStoreProbeResponse__Output as _synod_v1_FindStoreProbeResponse__Output } from '../../synod/v1/FindStoreProbeResponse.js';
import type { ForwardRequest as _synod_v1_ForwardRequest, ForwardRequest__Output as _synod_v1_ForwardRequest__Output } from '../../synod/v1/ForwardRequest.js';
import type { ForwardResponse as _synod_v1_ForwardResponse, ForwardResponse__Output as _synod_v1_ForwardResponse__Output } from '../../synod/v1/ForwardResponse.js';
import type { GreetRequest as _synod_v1_GreetRequest, GreetRequest__Output as _synod_v1_GreetRequest__Output } from '../../synod/v1/GreetRequest.js';
import type { GreetResponse as _synod_v1_GreetResponse, GreetResponse__Output as _synod_v1_GreetResponse__Output } from '../../synod/v1/GreetResponse.js';
import type { JoinGroupRequest as _synod_v1_JoinGroupRequest, JoinGroupRequest__Output as _synod_v1_JoinGroupRequest__Output } from '../../synod/v1/JoinGroupRequest.js';
import type { JoinGroupResponse as _synod_v1_JoinGroupResponse, JoinGroupResponse__Output as _synod_v1_JoinGroupResponse__Output } from '../../synod/v1/JoinGroupResponse.js';
import type { WatchArchivedLogsRequest as _synod_v1_WatchArchivedLogsRequest, WatchArchivedLogsRequest__Output as _synod_v1_WatchArchivedLogsRequest__Output } from '../../synod/v1/WatchArchivedLogsRequest.js';
import type { WatchArchivedLogsResponse as _synod_v1_WatchArchivedLogsResponse, WatchArchivedLogsResponse__Output as _synod_v1_WatchArchivedLogsResponse__Output } from '../../synod/v1/WatchArchivedLogsResponse.js';

export interface PaxosServiceClient extends grpc.Client {
  Exchange(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_synod_v1_ExchangeRequest, _synod_v1_ExchangeResponse__Output>;
  Exchange(options?: grpc.CallOptions): grpc.ClientDuplexStream<_synod_v1_ExchangeRequest, _synod_v1_ExchangeResponse__Output>;
  exchange(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_synod_v1_ExchangeRequest, _synod_v1_ExchangeResponse__Output>;
  exchange(options?: grpc.CallOptions): grpc.ClientDuplexStream<_synod_v1_ExchangeRequest, _synod_v1_ExchangeResponse__Output>;
  
  FetchArchivedLog(argument: _synod_v1_FetchArchivedLogRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchArchivedLogResponse__Output>;
  FetchArchivedLog(argument: _synod_v1_FetchArchivedLogRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchArchivedLogResponse__Output>;
  fetchArchivedLog(argument: _synod_v1_FetchArchivedLogRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchArchivedLogResponse__Output>;
  fetchArchivedLog(argument: _synod_v1_FetchArchivedLogRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchArchivedLogResponse__Output>;
  
  FetchBackup(argument: _synod_v1_FetchBackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchBackupResponse__Output>;
  FetchBackup(argument: _synod_v1_FetchBackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchBackupResponse__Output>;
  fetchBackup(argument: _synod_v1_FetchBackupRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchBackupResponse__Output>;
  fetchBackup(argument: _synod_v1_FetchBackupRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchBackupResponse__Output>;
  
  FetchHistory(argument: _synod_v1_FetchHistoryRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchHistoryResponse__Output>;
  FetchHistory(argument: _synod_v1_FetchHistoryRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchHistoryResponse__Output>;
  fetchHistory(argument: _synod_v1_FetchHistoryRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchHistoryResponse__Output>;
  fetchHistory(argument: _synod_v1_FetchHistoryRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchHistoryResponse__Output>;
  
  FetchSnapshot(argument: _synod_v1_FetchSnapshotRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchSnapshotResponse__Output>;
  FetchSnapshot(argument: _synod_v1_FetchSnapshotRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchSnapshotResponse__Output>;
  fetchSnapshot(argument: _synod_v1_FetchSnapshotRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchSnapshotResponse__Output>;
  fetchSnapshot(argument: _synod_v1_FetchSnapshotRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_FetchSnapshotResponse__Output>;
  
  FetchWebhookRefusals(argument: _synod_v1_FetchWebhookRefusalsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_FetchWebhookRefusalsResponse__Output>): grpc.ClientUnaryCall;
  FetchWebhookRefusals(argument: _synod_v1_FetchWebhookRefusalsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_FetchWebhookRefusalsResponse__Output>): grpc.ClientUnaryCall;
  FetchWebhookRefusals(argument: _synod_v1_FetchWebhookRefusalsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_FetchWebhookRefusalsResponse__Output>): grpc.ClientUnaryCall;
  FetchWebhookRefusals(argument: _synod_v1_FetchWebhookRefusalsRequest, callback: grpc.requestCallback<_synod_v1_FetchWebhookRefusalsResponse__Output>): grpc.ClientUnaryCall;
  fetchWebhookRefusals(argument: _synod_v1_FetchWebhookRefusalsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_FetchWebhookRefusalsResponse__Output>): grpc.ClientUnaryCall;
  fetchWebhookRefusals(argument: _synod_v1_FetchWebhookRefusalsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_FetchWebhookRefusalsResponse__Output>): grpc.ClientUnaryCall;
  fetchWebhookRefusals(argument: _synod_v1_FetchWebhookRefusalsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_FetchWebhookRefusalsResponse__Output>): grpc.ClientUnaryCall;
  fetchWebhookRefusals(argument: _synod_v1_FetchWebhookRefusalsRequest, callback: grpc.requestCallback<_synod_v1_FetchWebhookRefusalsResponse__Output>): grpc.ClientUnaryCall;
  
  FindStoreProbe(argument: _synod_v1_FindStoreProbeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_FindStoreProbeResponse__Output>): grpc.ClientUnaryCall;
  FindStoreProbe(argument: _synod_v1_FindStoreProbeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_FindStoreProbeResponse__Output>): grpc.ClientUnaryCall;
  FindStoreProbe(argument: _synod_v1_FindStoreProbeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_FindStoreProbeResponse__Output>): grpc.ClientUnaryCall;
  FindStoreProbe(argument: _synod_v1_FindStoreProbeRequest, callback: grpc.requestCallback<_synod_v1_FindStoreProbeResponse__Output>): grpc.ClientUnaryCall;
  findStoreProbe(argument: _synod_v1_FindStoreProbeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_FindStoreProbeResponse__Output>): grpc.ClientUnaryCall;
  findStoreProbe(argument: _synod_v1_FindStoreProbeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_FindStoreProbeResponse__Output>): grpc.ClientUnaryCall;
  findStoreProbe(argument: _synod_v1_FindStoreProbeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_FindStoreProbeResponse__Output>): grpc.ClientUnaryCall;
  findStoreProbe(argument: _synod_v1_FindStoreProbeRequest, callback: grpc.requestCallback<_synod_v1_FindStoreProbeResponse__Output>): grpc.ClientUnaryCall;
  
  Forward(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_synod_v1_ForwardRequest, _synod_v1_ForwardResponse__Output>;
  Forward(options?: grpc.CallOptions): grpc.ClientDuplexStream<_synod_v1_ForwardRequest, _synod_v1_ForwardResponse__Output>;
  forward(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_synod_v1_ForwardRequest, _synod_v1_ForwardResponse__Output>;
  forward(options?: grpc.CallOptions): grpc.ClientDuplexStream<_synod_v1_ForwardRequest, _synod_v1_ForwardResponse__Output>;
  
  Greet(argument: _synod_v1_GreetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GreetResponse__Output>): grpc.ClientUnaryCall;
  Greet(argument: _synod_v1_GreetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GreetResponse__Output>): grpc.ClientUnaryCall;
  Greet(argument: _synod_v1_GreetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GreetResponse__Output>): grpc.ClientUnaryCall;
  Greet(argument: _synod_v1_GreetRequest, callback: grpc.requestCallback<_synod_v1_GreetResponse__Output>): grpc.ClientUnaryCall;
  greet(argument: _synod_v1_GreetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GreetResponse__Output>): grpc.ClientUnaryCall;
  greet(argument: _synod_v1_GreetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GreetResponse__Output>): grpc.ClientUnaryCall;
  greet(argument: _synod_v1_GreetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GreetResponse__Output>): grpc.ClientUnaryCall;
  greet(argument: _synod_v1_GreetRequest, callback: grpc.requestCallback<_synod_v1_GreetResponse__Output>): grpc.ClientUnaryCall;
  
  JoinGroup(argument: _synod_v1_JoinGroupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_JoinGroupResponse__Output>): grpc.ClientUnaryCall;
  JoinGroup(argument: _synod_v1_JoinGroupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_JoinGroupResponse__Output>): grpc.ClientUnaryCall;
  JoinGroup(argument: _synod_v1_JoinGroupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_JoinGroupResponse__Output>): grpc.ClientUnaryCall;
  JoinGroup(argument: _synod_v1_JoinGroupRequest, callback: grpc.requestCallback<_synod_v1_JoinGroupResponse__Output>): grpc.ClientUnaryCall;
  joinGroup(argument: _synod_v1_JoinGroupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_JoinGroupResponse__Output>): grpc.ClientUnaryCall;
  joinGroup(argument: _synod_v1_JoinGroupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_JoinGroupResponse__Output>): grpc.ClientUnaryCall;
  joinGroup(argument: _synod_v1_JoinGroupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_JoinGroupResponse__Output>): grpc.ClientUnaryCall;
  joinGroup(argument: _synod_v1_JoinGroupRequest, callback: grpc.requestCallback<_synod_v1_JoinGroupResponse__Output>): grpc.ClientUnaryCall;
  
  WatchArchivedLogs(argument: _synod_v1_WatchArchivedLogsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_WatchArchivedLogsResponse__Output>;
  WatchArchivedLogs(argument: _synod_v1_WatchArchivedLogsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_WatchArchivedLogsResponse__Output>;
  watchArchivedLogs(argument: _synod_v1_WatchArchivedLogsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_WatchArchivedLogsResponse__Output>;
  watchArchivedLogs(argument: _synod_v1_WatchArchivedLogsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_WatchArchivedLogsResponse__Output>;
  
}

export interface PaxosServiceHandlers extends grpc.UntypedServiceImplementation {
  Exchange: grpc.handleBidiStreamingCall<_synod_v1_ExchangeRequest__Output, _synod_v1_ExchangeResponse>;
  
  FetchArchivedLog: grpc.handleServerStreamingCall<_synod_v1_FetchArchivedLogRequest__Output, _synod_v1_FetchArchivedLogResponse>;
  
  FetchBackup: grpc.handleServerStreamingCall<_synod_v1_FetchBackupRequest__Output, _synod_v1_FetchBackupResponse>;
  
  FetchHistory: grpc.handleServerStreamingCall<_synod_v1_FetchHistoryRequest__Output, _synod_v1_FetchHistoryResponse>;
  
  FetchSnapshot: grpc.handleServerStreamingCall<_synod_v1_FetchSnapshotRequest__Output, _synod_v1_FetchSnapshotResponse>;
  
  FetchWebhookRefusals: grpc.handleUnaryCall<_synod_v1_FetchWebhookRefusalsRequest__Output, _synod_v1_FetchWebhookRefusalsResponse>;
  
  FindStoreProbe: grpc.handleUnaryCall<_synod_v1_FindStoreProbeRequest__Output, _synod_v1_FindStoreProbeResponse>;
  
  Forward: grpc.handleBidiStreamingCall<_synod_v1_ForwardRequest__Output, _synod_v1_ForwardResponse>;
  
  Greet: grpc.handleUnaryCall<_synod_v1_GreetRequest__Output, _synod_v1_GreetResponse>;
  
  JoinGroup: grpc.handleUnaryCall<_synod_v1_JoinGroupRequest__Output, _synod_v1_JoinGroupResponse>;
  
  WatchArchivedLogs: grpc.handleServerStreamingCall<_synod_v1_WatchArchivedLogsRequest__Output, _synod_v1_WatchArchivedLogsResponse>;
  
}

export interface PaxosServiceDefinition extends grpc.ServiceDefinition {
  Exchange: MethodDefinition<_synod_v1_ExchangeRequest, _synod_v1_ExchangeResponse, _synod_v1_ExchangeRequest__Output, _synod_v1_ExchangeResponse__Output>
  FetchArchivedLog: MethodDefinition<_synod_v1_FetchArchivedLogRequest, _synod_v1_FetchArchivedLogResponse, _synod_v1_FetchArchivedLogRequest__Output, _synod_v1_FetchArchivedLogResponse__Output>
  FetchBackup: MethodDefinition<_synod_v1_FetchBackupRequest, _synod_v1_FetchBackupResponse, _synod_v1_FetchBackupRequest__Output, _synod_v1_FetchBackupResponse__Output>
  FetchHistory: MethodDefinition<_synod_v1_FetchHistoryRequest, _synod_v1_FetchHistoryResponse, _synod_v1_FetchHistoryRequest__Output, _synod_v1_FetchHistoryResponse__Output>
  FetchSnapshot: MethodDefinition<_synod_v1_FetchSnapshotRequest, _synod_v1_FetchSnapshotResponse, _synod_v1_FetchSnapshotRequest__Output, _synod_v1_FetchSnapshotResponse__Output>
  FetchWebhookRefusals: MethodDefinition<_synod_v1_FetchWebhookRefusalsRequest, _synod_v1_FetchWebhookRefusalsResponse, _synod_v1_FetchWebhookRefusalsRequest__Output, _synod_v1_FetchWebhookRefusalsResponse__Output>
  FindStoreProbe: MethodDefinition<_synod_v1_FindStoreProbeRequest, _synod_v1_FindStoreProbeResponse, _synod_v1_FindStoreProbeRequest__Output, _synod_v1_FindStoreProbeResponse__Output>
  Forward: MethodDefinition<_synod_v1_ForwardRequest, _synod_v1_ForwardResponse, _synod_v1_ForwardRequest__Output, _synod_v1_ForwardResponse__Output>
  Greet: MethodDefinition<_synod_v1_GreetRequest, _synod_v1_GreetResponse, _synod_v1_GreetRequest__Output, _synod_v1_GreetResponse__Output>
  JoinGroup: MethodDefinition<_synod_v1_JoinGroupRequest, _synod_v1_JoinGroupResponse, _synod_v1_JoinGroupRequest__Output, _synod_v1_JoinGroupResponse__Output>
  WatchArchivedLogs: MethodDefinition<_synod_v1_WatchArchivedLogsRequest, _synod_v1_WatchArchivedLogsResponse, _synod_v1_WatchArchivedLogsRequest__Output, _synod_v1_WatchArchivedLogsResponse__Output>
}
