// Original file: synod/v1/secret_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { DeleteSecretRequest as _synod_v1_DeleteSecretRequest, DeleteSecretRequest__Output as _synod_v1_DeleteSecretRequest__Output } from '../../synod/v1/DeleteSecretRequest.js';
import type { DeleteSecretResponse as _synod_v1_DeleteSecretResponse, DeleteSecretResponse__Output as _synod_v1_DeleteSecretResponse__Output } from '../../synod/v1/DeleteSecretResponse.js';
import type { ListSecretsRequest as _synod_v1_ListSecretsRequest, ListSecretsRequest__Output as _synod_v1_ListSecretsRequest__Output } from '../../synod/v1/ListSecretsRequest.js';
import type { ListSecretsResponse as _synod_v1_ListSecretsResponse, ListSecretsResponse__Output as _synod_v1_ListSecretsResponse__Output } from '../../synod/v1/ListSecretsResponse.js';
import type { RekeySecretsRequest as _synod_v1_RekeySecretsRequest, RekeySecretsRequest__Output as _synod_v1_RekeySecretsRequest__Output } from '../../synod/v1/RekeySecretsRequest.js';
import type { RekeySecretsResponse as _synod_v1_RekeySecretsResponse, RekeySecretsResponse__Output as _synod_v1_RekeySecretsResponse__Output } from '../../synod/v1/RekeySecretsResponse.js';
import type { SetSecretRequest as _synod_v1_SetSecretRequest, SetSecretRequest__Output as _synod_v1_SetSecretRequest__Output } from '../../synod/v1/SetSecretRequest.js';
import type { SetSecretResponse as _synod_v1_SetSecretResponse, SetSecretResponse__Output as _synod_v1_SetSecretResponse__Output } from '../../synod/v1/SetSecretResponse.js';

export interface SecretServiceClient extends grpc.Client {
  DeleteSecret(argument: _synod_v1_DeleteSecretRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteSecretResponse__Output>): grpc.ClientUnaryCall;
  DeleteSecret(argument: _synod_v1_DeleteSecretRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DeleteSecretResponse__Output>): grpc.ClientUnaryCall;
  DeleteSecret(argument: _synod_v1_DeleteSecretRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteSecretResponse__Output>): grpc.ClientUnaryCall;
  DeleteSecret(argument: _synod_v1_DeleteSecretRequest, callback: grpc.requestCallback<_synod_v1_DeleteSecretResponse__Output>): grpc.ClientUnaryCall;
  deleteSecret(argument: _synod_v1_DeleteSecretRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteSecretResponse__Output>): grpc.ClientUnaryCall;
  deleteSecret(argument: _synod_v1_DeleteSecretRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DeleteSecretResponse__Output>): grpc.ClientUnaryCall;
  deleteSecret(argument: _synod_v1_DeleteSecretRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteSecretResponse__Output>): grpc.ClientUnaryCall;
  deleteSecret(argument: _synod_v1_DeleteSecretRequest, callback: grpc.requestCallback<_synod_v1_DeleteSecretResponse__Output>): grpc.ClientUnaryCall;
  
  ListSecrets(argument: _synod_v1_ListSecretsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  ListSecrets(argument: _synod_v1_ListSecretsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  ListSecrets(argument: _synod_v1_ListSecretsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  ListSecrets(argument: _synod_v1_ListSecretsRequest, callback: grpc.requestCallback<_synod_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  listSecrets(argument: _synod_v1_ListSecretsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  listSecrets(argument: _synod_v1_ListSecretsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  listSecrets(argument: _synod_v1_ListSecretsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  listSecrets(argument: _synod_v1_ListSecretsRequest, callback: grpc.requestCallback<_synod_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  
  RekeySecrets(argument: _synod_v1_RekeySecretsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RekeySecretsResponse__Output>): grpc.ClientUnaryCall;
  RekeySecrets(argument: _synod_v1_RekeySecretsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RekeySecretsResponse__Output>): grpc.ClientUnaryCall;
  RekeySecrets(argument: _synod_v1_RekeySecretsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RekeySecretsResponse__Output>): grpc.ClientUnaryCall;
  RekeySecrets(argument: _synod_v1_RekeySecretsRequest, callback: grpc.requestCallback<_synod_v1_RekeySecretsResponse__Output>): grpc.ClientUnaryCall;
  rekeySecrets(argument: _synod_v1_RekeySecretsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RekeySecretsResponse__Output>): grpc.ClientUnaryCall;
  rekeySecrets(argument: _synod_v1_RekeySecretsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RekeySecretsResponse__Output>): grpc.ClientUnaryCall;
  rekeySecrets(argument: _synod_v1_RekeySecretsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RekeySecretsResponse__Output>): grpc.ClientUnaryCall;
  rekeySecrets(argument: _synod_v1_RekeySecretsRequest, callback: grpc.requestCallback<_synod_v1_RekeySecretsResponse__Output>): grpc.ClientUnaryCall;
  
  SetSecret(argument: _synod_v1_SetSecretRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetSecretResponse__Output>): grpc.ClientUnaryCall;
  SetSecret(argument: _synod_v1_SetSecretRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetSecretResponse__Output>): grpc.ClientUnaryCall;
  SetSecret(argument: _synod_v1_SetSecretRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetSecretResponse__Output>): grpc.ClientUnaryCall;
  SetSecret(argument: _synod_v1_SetSecretRequest, callback: grpc.requestCallback<_synod_v1_SetSecretResponse__Output>): grpc.ClientUnaryCall;
  setSecret(argument: _synod_v1_SetSecretRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetSecretResponse__Output>): grpc.ClientUnaryCall;
  setSecret(argument: _synod_v1_SetSecretRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetSecretResponse__Output>): grpc.ClientUnaryCall;
  setSecret(argument: _synod_v1_SetSecretRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetSecretResponse__Output>): grpc.ClientUnaryCall;
  setSecret(argument: _synod_v1_SetSecretRequest, callback: grpc.requestCallback<_synod_v1_SetSecretResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface SecretServiceHandlers extends grpc.UntypedServiceImplementation {
  DeleteSecret: grpc.handleUnaryCall<_synod_v1_DeleteSecretRequest__Output, _synod_v1_DeleteSecretResponse>;
  
  ListSecrets: grpc.handleUnaryCall<_synod_v1_ListSecretsRequest__Output, _synod_v1_ListSecretsResponse>;
  
  RekeySecrets: grpc.handleUnaryCall<_synod_v1_RekeySecretsRequest__Output, _synod_v1_RekeySecretsResponse>;
  
  SetSecret: grpc.handleUnaryCall<_synod_v1_SetSecretRequest__Output, _synod_v1_SetSecretResponse>;
  
}

export interface SecretServiceDefinition extends grpc.ServiceDefinition {
  DeleteSecret: MethodDefinition<_synod_v1_DeleteSecretRequest, _synod_v1_DeleteSecretResponse, _synod_v1_DeleteSecretRequest__Output, _synod_v1_DeleteSecretResponse__Output>
  ListSecrets: MethodDefinition<_synod_v1_ListSecretsRequest, _synod_v1_ListSecretsResponse, _synod_v1_ListSecretsRequest__Output, _synod_v1_ListSecretsResponse__Output>
  RekeySecrets: MethodDefinition<_synod_v1_RekeySecretsRequest, _synod_v1_RekeySecretsResponse, _synod_v1_RekeySecretsRequest__Output, _synod_v1_RekeySecretsResponse__Output>
  SetSecret: MethodDefinition<_synod_v1_SetSecretRequest, _synod_v1_SetSecretResponse, _synod_v1_SetSecretRequest__Output, _synod_v1_SetSecretResponse__Output>
}
