// Original file: synod/v1/definition_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { ApplyDefinitionRequest as _synod_v1_ApplyDefinitionRequest, ApplyDefinitionRequest__Output as _synod_v1_ApplyDefinitionRequest__Output } from '../../synod/v1/ApplyDefinitionRequest.js';
import type { ApplyDefinitionResponse as _synod_v1_ApplyDefinitionResponse, ApplyDefinitionResponse__Output as _synod_v1_ApplyDefinitionResponse__Output } from '../../synod/v1/ApplyDefinitionResponse.js';
import type { CheckJobFileRequest as _synod_v1_CheckJobFileRequest, CheckJobFileRequest__Output as _synod_v1_CheckJobFileRequest__Output } from '../../synod/v1/CheckJobFileRequest.js';
import type { CheckJobFileResponse as _synod_v1_CheckJobFileResponse, CheckJobFileResponse__Output as _synod_v1_CheckJobFileResponse__Output } from '../../synod/v1/CheckJobFileResponse.js';
import type { PlanDefinitionsRequest as _synod_v1_PlanDefinitionsRequest, PlanDefinitionsRequest__Output as _synod_v1_PlanDefinitionsRequest__Output } from '../../synod/v1/PlanDefinitionsRequest.js';
import type { PlanDefinitionsResponse as _synod_v1_PlanDefinitionsResponse, PlanDefinitionsResponse__Output as _synod_v1_PlanDefinitionsResponse__Output } from '../../synod/v1/PlanDefinitionsResponse.js';
import type { PruneDefinitionRequest as _synod_v1_PruneDefinitionRequest, PruneDefinitionRequest__Output as _synod_v1_PruneDefinitionRequest__Output } from '../../synod/v1/PruneDefinitionRequest.js';
import type { PruneDefinitionResponse as _synod_v1_PruneDefinitionResponse, PruneDefinitionResponse__Output as _synod_v1_PruneDefinitionResponse__Output } from '../../synod/v1/PruneDefinitionResponse.js';

export interface DefinitionServiceClient extends grpc.Client {
  ApplyDefinition(argument: _synod_v1_ApplyDefinitionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ApplyDefinitionResponse__Output>): grpc.ClientUnaryCall;
  ApplyDefinition(argument: _synod_v1_ApplyDefinitionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ApplyDefinitionResponse__Output>): grpc.ClientUnaryCall;
  ApplyDefinition(argument: _synod_v1_ApplyDefinitionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ApplyDefinitionResponse__Output>): grpc.ClientUnaryCall;
  ApplyDefinition(argument: _synod_v1_ApplyDefinitionRequest, callback: grpc.requestCallback<_synod_v1_ApplyDefinitionResponse__Output>): grpc.ClientUnaryCall;
  applyDefinition(argument: _synod_v1_ApplyDefinitionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ApplyDefinitionResponse__Output>): grpc.ClientUnaryCall;
  applyDefinition(argument: _synod_v1_ApplyDefinitionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ApplyDefinitionResponse__Output>): grpc.ClientUnaryCall;
  applyDefinition(argument: _synod_v1_ApplyDefinitionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ApplyDefinitionResponse__Output>): grpc.ClientUnaryCall;
  applyDefinition(argument: _synod_v1_ApplyDefinitionRequest, callback: grpc.requestCallback<_synod_v1_ApplyDefinitionResponse__Output>): grpc.ClientUnaryCall;
  
  CheckJobFile(argument: _synod_v1_CheckJobFileRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CheckJobFileResponse__Output>): grpc.ClientUnaryCall;
  CheckJobFile(argument: _synod_v1_CheckJobFileRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CheckJobFileResponse__Output>): grpc.ClientUnaryCall;
  CheckJobFile(argument: _synod_v1_CheckJobFileRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CheckJobFileResponse__Output>): grpc.ClientUnaryCall;
  CheckJobFile(argument: _synod_v1_CheckJobFileRequest, callback: grpc.requestCallback<_synod_v1_CheckJobFileResponse__Output>): grpc.ClientUnaryCall;
  checkJobFile(argument: _synod_v1_CheckJobFileRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CheckJobFileResponse__Output>): grpc.ClientUnaryCall;
  checkJobFile(argument: _synod_v1_CheckJobFileRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CheckJobFileResponse__Output>): grpc.ClientUnaryCall;
  checkJobFile(argument: _synod_v1_CheckJobFileRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CheckJobFileResponse__Output>): grpc.ClientUnaryCall;
  checkJobFile(argument: _synod_v1_CheckJobFileRequest, callback: grpc.requestCallback<_synod_v1_CheckJobFileResponse__Output>): grpc.ClientUnaryCall;
  
  PlanDefinitions(argument: _synod_v1_PlanDefinitionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PlanDefinitionsResponse__Output>): grpc.ClientUnaryCall;
  PlanDefinitions(argument: _synod_v1_PlanDefinitionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_PlanDefinitionsResponse__Output>): grpc.ClientUnaryCall;
  PlanDefinitions(argument: _synod_v1_PlanDefinitionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PlanDefinitionsResponse__Output>): grpc.ClientUnaryCall;
  PlanDefinitions(argument: _synod_v1_PlanDefinitionsRequest, callback: grpc.requestCallback<_synod_v1_PlanDefinitionsResponse__Output>): grpc.ClientUnaryCall;
  planDefinitions(argument: _synod_v1_PlanDefinitionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PlanDefinitionsResponse__Output>): grpc.ClientUnaryCall;
  planDefinitions(argument: _synod_v1_PlanDefinitionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_PlanDefinitionsResponse__Output>): grpc.ClientUnaryCall;
  planDefinitions(argument: _synod_v1_PlanDefinitionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PlanDefinitionsResponse__Output>): grpc.ClientUnaryCall;
  planDefinitions(argument: _synod_v1_PlanDefinitionsRequest, callback: grpc.requestCallback<_synod_v1_PlanDefinitionsResponse__Output>): grpc.ClientUnaryCall;
  
  PruneDefinition(argument: _synod_v1_PruneDefinitionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PruneDefinitionResponse__Output>): grpc.ClientUnaryCall;
  PruneDefinition(argument: _synod_v1_PruneDefinitionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_PruneDefinitionResponse__Output>): grpc.ClientUnaryCall;
  PruneDefinition(argument: _synod_v1_PruneDefinitionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PruneDefinitionResponse__Output>): grpc.ClientUnaryCall;
  PruneDefinition(argument: _synod_v1_PruneDefinitionRequest, callback: grpc.requestCallback<_synod_v1_PruneDefinitionResponse__Output>): grpc.ClientUnaryCall;
  pruneDefinition(argument: _synod_v1_PruneDefinitionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PruneDefinitionResponse__Output>): grpc.ClientUnaryCall;
  pruneDefinition(argument: _synod_v1_PruneDefinitionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_PruneDefinitionResponse__Output>): grpc.ClientUnaryCall;
  pruneDefinition(argument: _synod_v1_PruneDefinitionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PruneDefinitionResponse__Output>): grpc.ClientUnaryCall;
  pruneDefinition(argument: _synod_v1_PruneDefinitionRequest, callback: grpc.requestCallback<_synod_v1_PruneDefinitionResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface DefinitionServiceHandlers extends grpc.UntypedServiceImplementation {
  ApplyDefinition: grpc.handleUnaryCall<_synod_v1_ApplyDefinitionRequest__Output, _synod_v1_ApplyDefinitionResponse>;
  
  CheckJobFile: grpc.handleUnaryCall<_synod_v1_CheckJobFileRequest__Output, _synod_v1_CheckJobFileResponse>;
  
  PlanDefinitions: grpc.handleUnaryCall<_synod_v1_PlanDefinitionsRequest__Output, _synod_v1_PlanDefinitionsResponse>;
  
  PruneDefinition: grpc.handleUnaryCall<_synod_v1_PruneDefinitionRequest__Output, _synod_v1_PruneDefinitionResponse>;
  
}

export interface DefinitionServiceDefinition extends grpc.ServiceDefinition {
  ApplyDefinition: MethodDefinition<_synod_v1_ApplyDefinitionRequest, _synod_v1_ApplyDefinitionResponse, _synod_v1_ApplyDefinitionRequest__Output, _synod_v1_ApplyDefinitionResponse__Output>
  CheckJobFile: MethodDefinition<_synod_v1_CheckJobFileRequest, _synod_v1_CheckJobFileResponse, _synod_v1_CheckJobFileRequest__Output, _synod_v1_CheckJobFileResponse__Output>
  PlanDefinitions: MethodDefinition<_synod_v1_PlanDefinitionsRequest, _synod_v1_PlanDefinitionsResponse, _synod_v1_PlanDefinitionsRequest__Output, _synod_v1_PlanDefinitionsResponse__Output>
  PruneDefinition: MethodDefinition<_synod_v1_PruneDefinitionRequest, _synod_v1_PruneDefinitionResponse, _synod_v1_PruneDefinitionRequest__Output, _synod_v1_PruneDefinitionResponse__Output>
}
