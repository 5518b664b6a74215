// Original file: synod/v1/access_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { BootstrapTokenRequest as _synod_v1_BootstrapTokenRequest, BootstrapTokenRequest__Output as _synod_v1_BootstrapTokenRequest__Output } from '../../synod/v1/BootstrapTokenRequest.js';
import type { BootstrapTokenResponse as _synod_v1_BootstrapTokenResponse, BootstrapTokenResponse__Output as _synod_v1_BootstrapTokenResponse__Output } from '../../synod/v1/BootstrapTokenResponse.js';
import type { CreateTokenRequest as _synod_v1_CreateTokenRequest, CreateTokenRequest__Output as _synod_v1_CreateTokenRequest__Output } from '../../synod/v1/CreateTokenRequest.js';
import type { CreateTokenResponse as _synod_v1_CreateTokenResponse, CreateTokenResponse__Output as _synod_v1_CreateTokenResponse__Output } from '../../synod/v1/CreateTokenResponse.js';
import type { GetAccessReportRequest as _synod_v1_GetAccessReportRequest, GetAccessReportRequest__Output as _synod_v1_GetAccessReportRequest__Output } from '../../synod/v1/GetAccessReportRequest.js';
import type { GetAccessReportResponse as _synod_v1_GetAccessReportResponse, GetAccessReportResponse__Output as _synod_v1_GetAccessReportResponse__Output } from '../../synod/v1/GetAccessReportResponse.js';
import type { GetCallerRequest as _synod_v1_GetCallerRequest, GetCallerRequest__Output as _synod_v1_GetCallerRequest__Output } from '../../synod/v1/GetCallerRequest.js';
import type { GetCallerResponse as _synod_v1_GetCallerResponse, GetCallerResponse__Output as _synod_v1_GetCallerResponse__Output } from '../../synod/v1/GetCallerResponse.js';
import type { ListAuditRequest as _synod_v1_ListAuditRequest, ListAuditRequest__Output as _synod_v1_ListAuditRequest__Output } from '../../synod/v1/ListAuditRequest.js';
import type { ListAuditResponse as _synod_v1_ListAuditResponse, ListAuditResponse__Output as _synod_v1_ListAuditResponse__Output } from '../../synod/v1/ListAuditResponse.js';
import type { ListTokensRequest as _synod_v1_ListTokensRequest, ListTokensRequest__Output as _synod_v1_ListTokensRequest__Output } from '../../synod/v1/ListTokensRequest.js';
import type { ListTokensResponse as _synod_v1_ListTokensResponse, ListTokensResponse__Output as _synod_v1_ListTokensResponse__Output } from '../../synod/v1/ListTokensResponse.js';
import type { RevokeTokenRequest as _synod_v1_RevokeTokenRequest, RevokeTokenRequest__Output as _synod_v1_RevokeTokenRequest__Output } from '../../synod/v1/RevokeTokenRequest.js';
import type { RevokeTokenResponse as _synod_v1_RevokeTokenResponse, RevokeTokenResponse__Output as _synod_v1_RevokeTokenResponse__Output } from '../../synod/v1/RevokeTokenResponse.js';
import type { SetAccessRequest as _synod_v1_SetAccessRequest, SetAccessRequest__Output as _synod_v1_SetAccessRequest__Output } from '../../synod/v1/SetAccessRequest.js';
import type { SetAccessResponse as _synod_v1_SetAccessResponse, SetAccessResponse__Output as _synod_v1_SetAccessResponse__Output } from '../../synod/v1/SetAccessResponse.js';

export interface AccessServiceClient extends grpc.Client {
  BootstrapToken(argument: _synod_v1_BootstrapTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_BootstrapTokenResponse__Output>): grpc.ClientUnaryCall;
  BootstrapToken(argument: _synod_v1_BootstrapTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_BootstrapTokenResponse__Output>): grpc.ClientUnaryCall;
  BootstrapToken(argument: _synod_v1_BootstrapTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_BootstrapTokenResponse__Output>): grpc.ClientUnaryCall;
  BootstrapToken(argument: _synod_v1_BootstrapTokenRequest, callback: grpc.requestCallback<_synod_v1_BootstrapTokenResponse__Output>): grpc.ClientUnaryCall;
  bootstrapToken(argument: _synod_v1_BootstrapTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_BootstrapTokenResponse__Output>): grpc.ClientUnaryCall;
  bootstrapToken(argument: _synod_v1_BootstrapTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_BootstrapTokenResponse__Output>): grpc.ClientUnaryCall;
  bootstrapToken(argument: _synod_v1_BootstrapTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_BootstrapTokenResponse__Output>): grpc.ClientUnaryCall;
  bootstrapToken(argument: _synod_v1_BootstrapTokenRequest, callback: grpc.requestCallback<_synod_v1_BootstrapTokenResponse__Output>): grpc.ClientUnaryCall;
  
  CreateToken(argument: _synod_v1_CreateTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CreateTokenResponse__Output>): grpc.ClientUnaryCall;
  CreateToken(argument: _synod_v1_CreateTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CreateTokenResponse__Output>): grpc.ClientUnaryCall;
  CreateToken(argument: _synod_v1_CreateTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CreateTokenResponse__Output>): grpc.ClientUnaryCall;
  CreateToken(argument: _synod_v1_CreateTokenRequest, callback: grpc.requestCallback<_synod_v1_CreateTokenResponse__Output>): grpc.ClientUnaryCall;
  createToken(argument: _synod_v1_CreateTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CreateTokenResponse__Output>): grpc.ClientUnaryCall;
  createToken(argument: _synod_v1_CreateTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CreateTokenResponse__Output>): grpc.ClientUnaryCall;
  createToken(argument: _synod_v1_CreateTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CreateTokenResponse__Output>): grpc.ClientUnaryCall;
  createToken(argument: _synod_v1_CreateTokenRequest, callback: grpc.requestCallback<_synod_v1_CreateTokenResponse__Output>): grpc.ClientUnaryCall;
  
  GetAccessReport(argument: _synod_v1_GetAccessReportRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetAccessReportResponse__Output>): grpc.ClientUnaryCall;
  GetAccessReport(argument: _synod_v1_GetAccessReportRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetAccessReportResponse__Output>): grpc.ClientUnaryCall;
  GetAccessReport(argument: _synod_v1_GetAccessReportRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetAccessReportResponse__Output>): grpc.ClientUnaryCall;
  GetAccessReport(argument: _synod_v1_GetAccessReportRequest, callback: grpc.requestCallback<_synod_v1_GetAccessReportResponse__Output>): grpc.ClientUnaryCall;
  getAccessReport(argument: _synod_v1_GetAccessReportRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetAccessReportResponse__Output>): grpc.ClientUnaryCall;
  getAccessReport(argument: _synod_v1_GetAccessReportRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetAccessReportResponse__Output>): grpc.ClientUnaryCall;
  getAccessReport(argument: _synod_v1_GetAccessReportRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetAccessReportResponse__Output>): grpc.ClientUnaryCall;
  getAccessReport(argument: _synod_v1_GetAccessReportRequest, callback: grpc.requestCallback<_synod_v1_GetAccessReportResponse__Output>): grpc.ClientUnaryCall;
  
  GetCaller(argument: _synod_v1_GetCallerRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetCallerResponse__Output>): grpc.ClientUnaryCall;
  GetCaller(argument: _synod_v1_GetCallerRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetCallerResponse__Output>): grpc.ClientUnaryCall;
  GetCaller(argument: _synod_v1_GetCallerRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetCallerResponse__Output>): grpc.ClientUnaryCall;
  GetCaller(argument: _synod_v1_GetCallerRequest, callback: grpc.requestCallback<_synod_v1_GetCallerResponse__Output>): grpc.ClientUnaryCall;
  getCaller(argument: _synod_v1_GetCallerRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetCallerResponse__Output>): grpc.ClientUnaryCall;
  getCaller(argument: _synod_v1_GetCallerRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetCallerResponse__Output>): grpc.ClientUnaryCall;
  getCaller(argument: _synod_v1_GetCallerRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetCallerResponse__Output>): grpc.ClientUnaryCall;
  getCaller(argument: _synod_v1_GetCallerRequest, callback: grpc.requestCallback<_synod_v1_GetCallerResponse__Output>): grpc.ClientUnaryCall;
  
  ListAudit(argument: _synod_v1_ListAuditRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListAuditResponse__Output>): grpc.ClientUnaryCall;
  ListAudit(argument: _synod_v1_ListAuditRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListAuditResponse__Output>): grpc.ClientUnaryCall;
  ListAudit(argument: _synod_v1_ListAuditRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListAuditResponse__Output>): grpc.ClientUnaryCall;
  ListAudit(argument: _synod_v1_ListAuditRequest, callback: grpc.requestCallback<_synod_v1_ListAuditResponse__Output>): grpc.ClientUnaryCall;
  listAudit(argument: _synod_v1_ListAuditRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListAuditResponse__Output>): grpc.ClientUnaryCall;
  listAudit(argument: _synod_v1_ListAuditRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListAuditResponse__Output>): grpc.ClientUnaryCall;
  listAudit(argument: _synod_v1_ListAuditRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListAuditResponse__Output>): grpc.ClientUnaryCall;
  listAudit(argument: _synod_v1_ListAuditRequest, callback: grpc.requestCallback<_synod_v1_ListAuditResponse__Output>): grpc.ClientUnaryCall;
  
  ListTokens(argument: _synod_v1_ListTokensRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  ListTokens(argument: _synod_v1_ListTokensRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  ListTokens(argument: _synod_v1_ListTokensRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  ListTokens(argument: _synod_v1_ListTokensRequest, callback: grpc.requestCallback<_synod_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  listTokens(argument: _synod_v1_ListTokensRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  listTokens(argument: _synod_v1_ListTokensRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  listTokens(argument: _synod_v1_ListTokensRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  listTokens(argument: _synod_v1_ListTokensRequest, callback: grpc.requestCallback<_synod_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  
  RevokeToken(argument: _synod_v1_RevokeTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RevokeTokenResponse__Output>): grpc.ClientUnaryCall;
  RevokeToken(argument: _synod_v1_RevokeTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RevokeTokenResponse__Output>): grpc.ClientUnaryCall;
  RevokeToken(argument: _synod_v1_RevokeTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RevokeTokenResponse__Output>): grpc.ClientUnaryCall;
  RevokeToken(argument: _synod_v1_RevokeTokenRequest, callback: grpc.requestCallback<_synod_v1_RevokeTokenResponse__Output>): grpc.ClientUnaryCall;
  revokeToken(argument: _synod_v1_RevokeTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RevokeTokenResponse__Output>): grpc.ClientUnaryCall;
  revokeToken(argument: _synod_v1_RevokeTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RevokeTokenResponse__Output>): grpc.ClientUnaryCall;
  revokeToken(argument: _synod_v1_RevokeTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RevokeTokenResponse__Output>): grpc.ClientUnaryCall;
  revokeToken(argument: _synod_v1_RevokeTokenRequest, callback: grpc.requestCallback<_synod_v1_RevokeTokenResponse__Output>): grpc.ClientUnaryCall;
  
  SetAccess(argument: _synod_v1_SetAccessRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetAccessResponse__Output>): grpc.ClientUnaryCall;
  SetAccess(argument: _synod_v1_SetAccessRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetAccessResponse__Output>): grpc.ClientUnaryCall;
  SetAccess(argument: _synod_v1_SetAccessRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetAccessResponse__Output>): grpc.ClientUnaryCall;
  SetAccess(argument: _synod_v1_SetAccessRequest, callback: grpc.requestCallback<_synod_v1_SetAccessResponse__Output>): grpc.ClientUnaryCall;
  setAccess(argument: _synod_v1_SetAccessRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetAccessResponse__Output>): grpc.ClientUnaryCall;
  setAccess(argument: _synod_v1_SetAccessRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetAccessResponse__Output>): grpc.ClientUnaryCall;
  setAccess(argument: _synod_v1_SetAccessRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetAccessResponse__Output>): grpc.ClientUnaryCall;
  setAccess(argument: _synod_v1_SetAccessRequest, callback: grpc.requestCallback<_synod_v1_SetAccessResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface AccessServiceHandlers extends grpc.UntypedServiceImplementation {
  BootstrapToken: grpc.handleUnaryCall<_synod_v1_BootstrapTokenRequest__Output, _synod_v1_BootstrapTokenResponse>;
  
  CreateToken: grpc.handleUnaryCall<_synod_v1_CreateTokenRequest__Output, _synod_v1_CreateTokenResponse>;
  
  GetAccessReport: grpc.handleUnaryCall<_synod_v1_GetAccessReportRequest__Output, _synod_v1_GetAccessReportResponse>;
  
  GetCaller: grpc.handleUnaryCall<_synod_v1_GetCallerRequest__Output, _synod_v1_GetCallerResponse>;
  
  ListAudit: grpc.handleUnaryCall<_synod_v1_ListAuditRequest__Output, _synod_v1_ListAuditResponse>;
  
  ListTokens: grpc.handleUnaryCall<_synod_v1_ListTokensRequest__Output, _synod_v1_ListTokensResponse>;
  
  RevokeToken: grpc.handleUnaryCall<_synod_v1_RevokeTokenRequest__Output, _synod_v1_RevokeTokenResponse>;
  
  SetAccess: grpc.handleUnaryCall<_synod_v1_SetAccessRequest__Output, _synod_v1_SetAccessResponse>;
  
}

export interface AccessServiceDefinition extends grpc.ServiceDefinition {
  BootstrapToken: MethodDefinition<_synod_v1_BootstrapTokenRequest, _synod_v1_BootstrapTokenResponse, _synod_v1_BootstrapTokenRequest__Output, _synod_v1_BootstrapTokenResponse__Output>
  CreateToken: MethodDefinition<_synod_v1_CreateTokenRequest, _synod_v1_CreateTokenResponse, _synod_v1_CreateTokenRequest__Output, _synod_v1_CreateTokenResponse__Output>
  GetAccessReport: MethodDefinition<_synod_v1_GetAccessReportRequest, _synod_v1_GetAccessReportResponse, _synod_v1_GetAccessReportRequest__Output, _synod_v1_GetAccessReportResponse__Output>
  GetCaller: MethodDefinition<_synod_v1_GetCallerRequest, _synod_v1_GetCallerResponse, _synod_v1_GetCallerRequest__Output, _synod_v1_GetCallerResponse__Output>
  ListAudit: MethodDefinition<_synod_v1_ListAuditRequest, _synod_v1_ListAuditResponse, _synod_v1_ListAuditRequest__Output, _synod_v1_ListAuditResponse__Output>
  ListTokens: MethodDefinition<_synod_v1_ListTokensRequest, _synod_v1_ListTokensResponse, _synod_v1_ListTokensRequest__Output, _synod_v1_ListTokensResponse__Output>
  RevokeToken: MethodDefinition<_synod_v1_RevokeTokenRequest, _synod_v1_RevokeTokenResponse, _synod_v1_RevokeTokenRequest__Output, _synod_v1_RevokeTokenResponse__Output>
  SetAccess: MethodDefinition<_synod_v1_SetAccessRequest, _synod_v1_SetAccessResponse, _synod_v1_SetAccessRequest__Output, _synod_v1_SetAccessResponse__Output>
}
