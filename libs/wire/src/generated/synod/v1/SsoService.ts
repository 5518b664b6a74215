// Original file: synod/v1/sso_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { BeginSignInRequest as _synod_v1_BeginSignInRequest, BeginSignInRequest__Output as _synod_v1_BeginSignInRequest__Output } from '../../synod/v1/BeginSignInRequest.js';
import type { BeginSignInResponse as _synod_v1_BeginSignInResponse, BeginSignInResponse__Output as _synod_v1_BeginSignInResponse__Output } from '../../synod/v1/BeginSignInResponse.js';
import type { ExchangeTokenRequest as _synod_v1_ExchangeTokenRequest, ExchangeTokenRequest__Output as _synod_v1_ExchangeTokenRequest__Output } from '../../synod/v1/ExchangeTokenRequest.js';
import type { ExchangeTokenResponse as _synod_v1_ExchangeTokenResponse, ExchangeTokenResponse__Output as _synod_v1_ExchangeTokenResponse__Output } from '../../synod/v1/ExchangeTokenResponse.js';
import type { FinishSignInRequest as _synod_v1_FinishSignInRequest, FinishSignInRequest__Output as _synod_v1_FinishSignInRequest__Output } from '../../synod/v1/FinishSignInRequest.js';
import type { FinishSignInResponse as _synod_v1_FinishSignInResponse, FinishSignInResponse__Output as _synod_v1_FinishSignInResponse__Output } from '../../synod/v1/FinishSignInResponse.js';
import type { GetSsoRequest as _synod_v1_GetSsoRequest, GetSsoRequest__Output as _synod_v1_GetSsoRequest__Output } from '../../synod/v1/GetSsoRequest.js';
import type { GetSsoResponse as _synod_v1_GetSsoResponse, GetSsoResponse__Output as _synod_v1_GetSsoResponse__Output } from '../../synod/v1/GetSsoResponse.js';
import type { ListSessionsRequest as _synod_v1_ListSessionsRequest, ListSessionsRequest__Output as _synod_v1_ListSessionsRequest__Output } from '../../synod/v1/ListSessionsRequest.js';
import type { ListSessionsResponse as _synod_v1_ListSessionsResponse, ListSessionsResponse__Output as _synod_v1_ListSessionsResponse__Output } from '../../synod/v1/ListSessionsResponse.js';
import type { ListSignInProvidersRequest as _synod_v1_ListSignInProvidersRequest, ListSignInProvidersRequest__Output as _synod_v1_ListSignInProvidersRequest__Output } from '../../synod/v1/ListSignInProvidersRequest.js';
import type { ListSignInProvidersResponse as _synod_v1_ListSignInProvidersResponse, ListSignInProvidersResponse__Output as _synod_v1_ListSignInProvidersResponse__Output } from '../../synod/v1/ListSignInProvidersResponse.js';
import type { RevokeSessionsRequest as _synod_v1_RevokeSessionsRequest, RevokeSessionsRequest__Output as _synod_v1_RevokeSessionsRequest__Output } from '../../synod/v1/RevokeSessionsRequest.js';
import type { RevokeSessionsResponse as _synod_v1_RevokeSessionsResponse, RevokeSessionsResponse__Output as _synod_v1_RevokeSessionsResponse__Output } from '../../synod/v1/RevokeSessionsResponse.js';
import type { SetSsoRequest as _synod_v1_SetSsoRequest, SetSsoRequest__Output as _synod_v1_SetSsoRequest__Output } from '../../synod/v1/SetSsoRequest.js';
import type { SetSsoResponse as _synod_v1_SetSsoResponse, SetSsoResponse__Output as _synod_v1_SetSsoResponse__Output } from '../../synod/v1/SetSsoResponse.js';
import type { SignOutRequest as _synod_v1_SignOutRequest, SignOutRequest__Output as _synod_v1_SignOutRequest__Output } from '../../synod/v1/SignOutRequest.js';
import type { SignOutResponse as _synod_v1_SignOutResponse, SignOutResponse__Output as _synod_v1_SignOutResponse__Output } from '../../synod/v1/SignOutResponse.js';

export interface SsoServiceClient extends grpc.Client {
  BeginSignIn(argument: _synod_v1_BeginSignInRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_BeginSignInResponse__Output>): grpc.ClientUnaryCall;
  BeginSignIn(argument: _synod_v1_BeginSignInRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_BeginSignInResponse__Output>): grpc.ClientUnaryCall;
  BeginSignIn(argument: _synod_v1_BeginSignInRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_BeginSignInResponse__Output>): grpc.ClientUnaryCall;
  BeginSignIn(argument: _synod_v1_BeginSignInRequest, callback: grpc.requestCallback<_synod_v1_BeginSignInResponse__Output>): grpc.ClientUnaryCall;
  beginSignIn(argument: _synod_v1_BeginSignInRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_BeginSignInResponse__Output>): grpc.ClientUnaryCall;
  beginSignIn(argument: _synod_v1_BeginSignInRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_BeginSignInResponse__Output>): grpc.ClientUnaryCall;
  beginSignIn(argument: _synod_v1_BeginSignInRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_BeginSignInResponse__Output>): grpc.ClientUnaryCall;
  beginSignIn(argument: _synod_v1_BeginSignInRequest, callback: grpc.requestCallback<_synod_v1_BeginSignInResponse__Output>): grpc.ClientUnaryCall;
  
  ExchangeToken(argument: _synod_v1_ExchangeTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ExchangeTokenResponse__Output>): grpc.ClientUnaryCall;
  ExchangeToken(argument: _synod_v1_ExchangeTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ExchangeTokenResponse__Output>): grpc.ClientUnaryCall;
  ExchangeToken(argument: _synod_v1_ExchangeTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ExchangeTokenResponse__Output>): grpc.ClientUnaryCall;
  ExchangeToken(argument: _synod_v1_ExchangeTokenRequest, callback: grpc.requestCallback<_synod_v1_ExchangeTokenResponse__Output>): grpc.ClientUnaryCall;
  exchangeToken(argument: _synod_v1_ExchangeTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ExchangeTokenResponse__Output>): grpc.ClientUnaryCall;
  exchangeToken(argument: _synod_v1_ExchangeTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ExchangeTokenResponse__Output>): grpc.ClientUnaryCall;
  exchangeToken(argument: _synod_v1_ExchangeTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ExchangeTokenResponse__Output>): grpc.ClientUnaryCall;
  exchangeToken(argument: _synod_v1_ExchangeTokenRequest, callback: grpc.requestCallback<_synod_v1_ExchangeTokenResponse__Output>): grpc.ClientUnaryCall;
  
  FinishSignIn(argument: _synod_v1_FinishSignInRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_FinishSignInResponse__Output>): grpc.ClientUnaryCall;
  FinishSignIn(argument: _synod_v1_FinishSignInRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_FinishSignInResponse__Output>): grpc.ClientUnaryCall;
  FinishSignIn(argument: _synod_v1_FinishSignInRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_FinishSignInResponse__Output>): grpc.ClientUnaryCall;
  FinishSignIn(argument: _synod_v1_FinishSignInRequest, callback: grpc.requestCallback<_synod_v1_FinishSignInResponse__Output>): grpc.ClientUnaryCall;
  finishSignIn(argument: _synod_v1_FinishSignInRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_FinishSignInResponse__Output>): grpc.ClientUnaryCall;
  finishSignIn(argument: _synod_v1_FinishSignInRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_FinishSignInResponse__Output>): grpc.ClientUnaryCall;
  finishSignIn(argument: _synod_v1_FinishSignInRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_FinishSignInResponse__Output>): grpc.ClientUnaryCall;
  finishSignIn(argument: _synod_v1_FinishSignInRequest, callback: grpc.requestCallback<_synod_v1_FinishSignInResponse__Output>): grpc.ClientUnaryCall;
  
  GetSso(argument: _synod_v1_GetSsoRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetSsoResponse__Output>): grpc.ClientUnaryCall;
  GetSso(argument: _synod_v1_GetSsoRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetSsoResponse__Output>): grpc.ClientUnaryCall;
  GetSso(argument: _synod_v1_GetSsoRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetSsoResponse__Output>): grpc.ClientUnaryCall;
  GetSso(argument: _synod_v1_GetSsoRequest, callback: grpc.requestCallback<_synod_v1_GetSsoResponse__Output>): grpc.ClientUnaryCall;
  getSso(argument: _synod_v1_GetSsoRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetSsoResponse__Output>): grpc.ClientUnaryCall;
  getSso(argument: _synod_v1_GetSsoRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetSsoResponse__Output>): grpc.ClientUnaryCall;
  getSso(argument: _synod_v1_GetSsoRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetSsoResponse__Output>): grpc.ClientUnaryCall;
  getSso(argument: _synod_v1_GetSsoRequest, callback: grpc.requestCallback<_synod_v1_GetSsoResponse__Output>): grpc.ClientUnaryCall;
  
  ListSessions(argument: _synod_v1_ListSessionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  ListSessions(argument: _synod_v1_ListSessionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  ListSessions(argument: _synod_v1_ListSessionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  ListSessions(argument: _synod_v1_ListSessionsRequest, callback: grpc.requestCallback<_synod_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  listSessions(argument: _synod_v1_ListSessionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  listSessions(argument: _synod_v1_ListSessionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  listSessions(argument: _synod_v1_ListSessionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  listSessions(argument: _synod_v1_ListSessionsRequest, callback: grpc.requestCallback<_synod_v1_ListSessionsResponse__Output>): grpc.ClientUnaryCall;
  
  ListSignInProviders(argument: _synod_v1_ListSignInProvidersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListSignInProvidersResponse__Output>): grpc.ClientUnaryCall;
  ListSignInProviders(argument: _synod_v1_ListSignInProvidersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListSignInProvidersResponse__Output>): grpc.ClientUnaryCall;
  ListSignInProviders(argument: _synod_v1_ListSignInProvidersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListSignInProvidersResponse__Output>): grpc.ClientUnaryCall;
  ListSignInProviders(argument: _synod_v1_ListSignInProvidersRequest, callback: grpc.requestCallback<_synod_v1_ListSignInProvidersResponse__Output>): grpc.ClientUnaryCall;
  listSignInProviders(argument: _synod_v1_ListSignInProvidersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListSignInProvidersResponse__Output>): grpc.ClientUnaryCall;
  listSignInProviders(argument: _synod_v1_ListSignInProvidersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListSignInProvidersResponse__Output>): grpc.ClientUnaryCall;
  listSignInProviders(argument: _synod_v1_ListSignInProvidersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListSignInProvidersResponse__Output>): grpc.ClientUnaryCall;
  listSignInProviders(argument: _synod_v1_ListSignInProvidersRequest, callback: grpc.requestCallback<_synod_v1_ListSignInProvidersResponse__Output>): grpc.ClientUnaryCall;
  
  RevokeSessions(argument: _synod_v1_RevokeSessionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RevokeSessionsResponse__Output>): grpc.ClientUnaryCall;
  RevokeSessions(argument: _synod_v1_RevokeSessionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RevokeSessionsResponse__Output>): grpc.ClientUnaryCall;
  RevokeSessions(argument: _synod_v1_RevokeSessionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RevokeSessionsResponse__Output>): grpc.ClientUnaryCall;
  RevokeSessions(argument: _synod_v1_RevokeSessionsRequest, callback: grpc.requestCallback<_synod_v1_RevokeSessionsResponse__Output>): grpc.ClientUnaryCall;
  revokeSessions(argument: _synod_v1_RevokeSessionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RevokeSessionsResponse__Output>): grpc.ClientUnaryCall;
  revokeSessions(argument: _synod_v1_RevokeSessionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RevokeSessionsResponse__Output>): grpc.ClientUnaryCall;
  revokeSessions(argument: _synod_v1_RevokeSessionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RevokeSessionsResponse__Output>): grpc.ClientUnaryCall;
  revokeSessions(argument: _synod_v1_RevokeSessionsRequest, callback: grpc.requestCallback<_synod_v1_RevokeSessionsResponse__Output>): grpc.ClientUnaryCall;
  
  SetSso(argument: _synod_v1_SetSsoRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetSsoResponse__Output>): grpc.ClientUnaryCall;
  SetSso(argument: _synod_v1_SetSsoRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetSsoResponse__Output>): grpc.ClientUnaryCall;
  SetSso(argument: _synod_v1_SetSsoRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetSsoResponse__Output>): grpc.ClientUnaryCall;
  SetSso(argument: _synod_v1_SetSsoRequest, callback: grpc.requestCallback<_synod_v1_SetSsoResponse__Output>): grpc.ClientUnaryCall;
  setSso(argument: _synod_v1_SetSsoRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetSsoResponse__Output>): grpc.ClientUnaryCall;
  setSso(argument: _synod_v1_SetSsoRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetSsoResponse__Output>): grpc.ClientUnaryCall;
  setSso(argument: _synod_v1_SetSsoRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetSsoResponse__Output>): grpc.ClientUnaryCall;
  setSso(argument: _synod_v1_SetSsoRequest, callback: grpc.requestCallback<_synod_v1_SetSsoResponse__Output>): grpc.ClientUnaryCall;
  
  SignOut(argument: _synod_v1_SignOutRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SignOutResponse__Output>): grpc.ClientUnaryCall;
  SignOut(argument: _synod_v1_SignOutRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SignOutResponse__Output>): grpc.ClientUnaryCall;
  SignOut(argument: _synod_v1_SignOutRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SignOutResponse__Output>): grpc.ClientUnaryCall;
  SignOut(argument: _synod_v1_SignOutRequest, callback: grpc.requestCallback<_synod_v1_SignOutResponse__Output>): grpc.ClientUnaryCall;
  signOut(argument: _synod_v1_SignOutRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SignOutResponse__Output>): grpc.ClientUnaryCall;
  signOut(argument: _synod_v1_SignOutRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SignOutResponse__Output>): grpc.ClientUnaryCall;
  signOut(argument: _synod_v1_SignOutRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SignOutResponse__Output>): grpc.ClientUnaryCall;
  signOut(argument: _synod_v1_SignOutRequest, callback: grpc.requestCallback<_synod_v1_SignOutResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface SsoServiceHandlers extends grpc.UntypedServiceImplementation {
  BeginSignIn: grpc.handleUnaryCall<_synod_v1_BeginSignInRequest__Output, _synod_v1_BeginSignInResponse>;
  
  ExchangeToken: grpc.handleUnaryCall<_synod_v1_ExchangeTokenRequest__Output, _synod_v1_ExchangeTokenResponse>;
  
  FinishSignIn: grpc.handleUnaryCall<_synod_v1_FinishSignInRequest__Output, _synod_v1_FinishSignInResponse>;
  
  GetSso: grpc.handleUnaryCall<_synod_v1_GetSsoRequest__Output, _synod_v1_GetSsoResponse>;
  
  ListSessions: grpc.handleUnaryCall<_synod_v1_ListSessionsRequest__Output, _synod_v1_ListSessionsResponse>;
  
  ListSignInProviders: grpc.handleUnaryCall<_synod_v1_ListSignInProvidersRequest__Output, _synod_v1_ListSignInProvidersResponse>;
  
  RevokeSessions: grpc.handleUnaryCall<_synod_v1_RevokeSessionsRequest__Output, _synod_v1_RevokeSessionsResponse>;
  
  SetSso: grpc.handleUnaryCall<_synod_v1_SetSsoRequest__Output, _synod_v1_SetSsoResponse>;
  
  SignOut: grpc.handleUnaryCall<_synod_v1_SignOutRequest__Output, _synod_v1_SignOutResponse>;
  
}

export interface SsoServiceDefinition extends grpc.ServiceDefinition {
  BeginSignIn: MethodDefinition<_synod_v1_BeginSignInRequest, _synod_v1_BeginSignInResponse, _synod_v1_BeginSignInRequest__Output, _synod_v1_BeginSignInResponse__Output>
  ExchangeToken: MethodDefinition<_synod_v1_ExchangeTokenRequest, _synod_v1_ExchangeTokenResponse, _synod_v1_ExchangeTokenRequest__Output, _synod_v1_ExchangeTokenResponse__Output>
  FinishSignIn: MethodDefinition<_synod_v1_FinishSignInRequest, _synod_v1_FinishSignInResponse, _synod_v1_FinishSignInRequest__Output, _synod_v1_FinishSignInResponse__Output>
  GetSso: MethodDefinition<_synod_v1_GetSsoRequest, _synod_v1_GetSsoResponse, _synod_v1_GetSsoRequest__Output, _synod_v1_GetSsoResponse__Output>
  ListSessions: MethodDefinition<_synod_v1_ListSessionsRequest, _synod_v1_ListSessionsResponse, _synod_v1_ListSessionsRequest__Output, _synod_v1_ListSessionsResponse__Output>
  ListSignInProviders: MethodDefinition<_synod_v1_ListSignInProvidersRequest, _synod_v1_ListSignInProvidersResponse, _synod_v1_ListSignInProvidersRequest__Output, _synod_v1_ListSignInProvidersResponse__Output>
  RevokeSessions: MethodDefinition<_synod_v1_RevokeSessionsRequest, _synod_v1_RevokeSessionsResponse, _synod_v1_RevokeSessionsRequest__Output, _synod_v1_RevokeSessionsResponse__Output>
  SetSso: MethodDefinition<_synod_v1_SetSsoRequest, _synod_v1_SetSsoResponse, _synod_v1_SetSsoRequest__Output, _synod_v1_SetSsoResponse__Output>
  SignOut: MethodDefinition<_synod_v1_SignOutRequest, _synod_v1_SignOutResponse, _synod_v1_SignOutRequest__Output, _synod_v1_SignOutResponse__Output>
}
