// Original file: synod/v1/value_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AdoptValueStoreRequest as _synod_v1_AdoptValueStoreRequest, AdoptValueStoreRequest__Output as _synod_v1_AdoptValueStoreRequest__Output } from '../../synod/v1/AdoptValueStoreRequest.js';
import type { AdoptValueStoreResponse as _synod_v1_AdoptValueStoreResponse, AdoptValueStoreResponse__Output as _synod_v1_AdoptValueStoreResponse__Output } from '../../synod/v1/AdoptValueStoreResponse.js';
import type { DownloadAttemptValueRequest as _synod_v1_DownloadAttemptValueRequest, DownloadAttemptValueRequest__Output as _synod_v1_DownloadAttemptValueRequest__Output } from '../../synod/v1/DownloadAttemptValueRequest.js';
import type { DownloadAttemptValueResponse as _synod_v1_DownloadAttemptValueResponse, DownloadAttemptValueResponse__Output as _synod_v1_DownloadAttemptValueResponse__Output } from '../../synod/v1/DownloadAttemptValueResponse.js';
import type { DownloadValueRequest as _synod_v1_DownloadValueRequest, DownloadValueRequest__Output as _synod_v1_DownloadValueRequest__Output } from '../../synod/v1/DownloadValueRequest.js';
import type { DownloadValueResponse as _synod_v1_DownloadValueResponse, DownloadValueResponse__Output as _synod_v1_DownloadValueResponse__Output } from '../../synod/v1/DownloadValueResponse.js';
import type { UploadAttemptValueRequest as _synod_v1_UploadAttemptValueRequest, UploadAttemptValueRequest__Output as _synod_v1_UploadAttemptValueRequest__Output } from '../../synod/v1/UploadAttemptValueRequest.js';
import type { UploadAttemptValueResponse as _synod_v1_UploadAttemptValueResponse, UploadAttemptValueResponse__Output as _synod_v1_UploadAttemptValueResponse__Output } from '../../synod/v1/UploadAttemptValueResponse.js';
import type { UploadValueRequest as _synod_v1_UploadValueRequest, UploadValueRequest__Output as _synod_v1_UploadValueRequest__Output } from '../../synod/v1/UploadValueRequest.js';
import type { UploadValueResponse as _synod_v1_UploadValueResponse, UploadValueResponse__Output as _synod_v1_UploadValueResponse__Output } from '../../synod/v1/UploadValueResponse.js';
import type { UploadValuesRequest as _synod_v1_UploadValuesRequest, UploadValuesRequest__Output as _synod_v1_UploadValuesRequest__Output } from '../../synod/v1/UploadValuesRequest.js';
import type { UploadValuesResponse as _synod_v1_UploadValuesResponse, UploadValuesResponse__Output as _synod_v1_UploadValuesResponse__Output } from '../../synod/v1/UploadValuesResponse.js';

export interface ValueServiceClient extends grpc.Client {
  AdoptValueStore(argument: _synod_v1_AdoptValueStoreRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_AdoptValueStoreResponse__Output>): grpc.ClientUnaryCall;
  AdoptValueStore(argument: _synod_v1_AdoptValueStoreRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_AdoptValueStoreResponse__Output>): grpc.ClientUnaryCall;
  AdoptValueStore(argument: _synod_v1_AdoptValueStoreRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_AdoptValueStoreResponse__Output>): grpc.ClientUnaryCall;
  AdoptValueStore(argument: _synod_v1_AdoptValueStoreRequest, callback: grpc.requestCallback<_synod_v1_AdoptValueStoreResponse__Output>): grpc.ClientUnaryCall;
  adoptValueStore(argument: _synod_v1_AdoptValueStoreRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_AdoptValueStoreResponse__Output>): grpc.ClientUnaryCall;
  adoptValueStore(argument: _synod_v1_AdoptValueStoreRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_AdoptValueStoreResponse__Output>): grpc.ClientUnaryCall;
  adoptValueStore(argument: _synod_v1_AdoptValueStoreRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_AdoptValueStoreResponse__Output>): grpc.ClientUnaryCall;
  adoptValueStore(argument: _synod_v1_AdoptValueStoreRequest, callback: grpc.requestCallback<_synod_v1_AdoptValueStoreResponse__Output>): grpc.ClientUnaryCall;
  
  DownloadAttemptValue(argument: _synod_v1_DownloadAttemptValueRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_DownloadAttemptValueResponse__Output>;
  DownloadAttemptValue(argument: _synod_v1_DownloadAttemptValueRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_DownloadAttemptValueResponse__Output>;
  downloadAttemptValue(argument: _synod_v1_DownloadAttemptValueRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_DownloadAttemptValueResponse__Output>;
  downloadAttemptValue(argument: _synod_v1_DownloadAttemptValueRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_DownloadAttemptValueResponse__Output>;
  
  DownloadValue(argument: _synod_v1_DownloadValueRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_DownloadValueResponse__Output>;
  DownloadValue(argument: _synod_v1_DownloadValueRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_DownloadValueResponse__Output>;
  downloadValue(argument: _synod_v1_DownloadValueRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_DownloadValueResponse__Output>;
  downloadValue(argument: _synod_v1_DownloadValueRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_DownloadValueResponse__Output>;
  
  UploadAttemptValue(metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadAttemptValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadAttemptValueRequest>;
  UploadAttemptValue(metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_UploadAttemptValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadAttemptValueRequest>;
  UploadAttemptValue(options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadAttemptValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadAttemptValueRequest>;
  UploadAttemptValue(callback: grpc.requestCallback<_synod_v1_UploadAttemptValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadAttemptValueRequest>;
  uploadAttemptValue(metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadAttemptValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadAttemptValueRequest>;
  uploadAttemptValue(metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_UploadAttemptValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadAttemptValueRequest>;
  uploadAttemptValue(options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadAttemptValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadAttemptValueRequest>;
  uploadAttemptValue(callback: grpc.requestCallback<_synod_v1_UploadAttemptValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadAttemptValueRequest>;
  
  UploadValue(metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadValueRequest>;
  UploadValue(metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_UploadValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadValueRequest>;
  UploadValue(options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadValueRequest>;
  UploadValue(callback: grpc.requestCallback<_synod_v1_UploadValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadValueRequest>;
  uploadValue(metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadValueRequest>;
  uploadValue(metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_UploadValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadValueRequest>;
  uploadValue(options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadValueRequest>;
  uploadValue(callback: grpc.requestCallback<_synod_v1_UploadValueResponse__Output>): grpc.ClientWritableStream<_synod_v1_UploadValueRequest>;
  
  UploadValues(argument: _synod_v1_UploadValuesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadValuesResponse__Output>): grpc.ClientUnaryCall;
  UploadValues(argument: _synod_v1_UploadValuesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_UploadValuesResponse__Output>): grpc.ClientUnaryCall;
  UploadValues(argument: _synod_v1_UploadValuesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadValuesResponse__Output>): grpc.ClientUnaryCall;
  UploadValues(argument: _synod_v1_UploadValuesRequest, callback: grpc.requestCallback<_synod_v1_UploadValuesResponse__Output>): grpc.ClientUnaryCall;
  uploadValues(argument: _synod_v1_UploadValuesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadValuesResponse__Output>): grpc.ClientUnaryCall;
  uploadValues(argument: _synod_v1_UploadValuesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_UploadValuesResponse__Output>): grpc.ClientUnaryCall;
  uploadValues(argument: _synod_v1_UploadValuesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadValuesResponse__Output>): grpc.ClientUnaryCall;
  uploadValues(argument: _synod_v1_UploadValuesRequest, callback: grpc.requestCallback<_synod_v1_UploadValuesResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface ValueServiceHandlers extends grpc.UntypedServiceImplementation {
  AdoptValueStore: grpc.handleUnaryCall<_synod_v1_AdoptValueStoreRequest__Output, _synod_v1_AdoptValueStoreResponse>;
  
  DownloadAttemptValue: grpc.handleServerStreamingCall<_synod_v1_DownloadAttemptValueRequest__Output, _synod_v1_DownloadAttemptValueResponse>;
  
  DownloadValue: grpc.handleServerStreamingCall<_synod_v1_DownloadValueRequest__Output, _synod_v1_DownloadValueResponse>;
  
  UploadAttemptValue: grpc.handleClientStreamingCall<_synod_v1_UploadAttemptValueRequest__Output, _synod_v1_UploadAttemptValueResponse>;
  
  UploadValue: grpc.handleClientStreamingCall<_synod_v1_UploadValueRequest__Output, _synod_v1_UploadValueResponse>;
  
  UploadValues: grpc.handleUnaryCall<_synod_v1_UploadValuesRequest__Output, _synod_v1_UploadValuesResponse>;
  
}

export interface ValueServiceDefinition extends grpc.ServiceDefinition {
  AdoptValueStore: MethodDefinition<_synod_v1_AdoptValueStoreRequest, _synod_v1_AdoptValueStoreResponse, _synod_v1_AdoptValueStoreRequest__Output, _synod_v1_AdoptValueStoreResponse__Output>
  DownloadAttemptValue: MethodDefinition<_synod_v1_DownloadAttemptValueRequest, _synod_v1_DownloadAttemptValueResponse, _synod_v1_DownloadAttemptValueRequest__Output, _synod_v1_DownloadAttemptValueResponse__Output>
  DownloadValue: MethodDefinition<_synod_v1_DownloadValueRequest, _synod_v1_DownloadValueResponse, _synod_v1_DownloadValueRequest__Output, _synod_v1_DownloadValueResponse__Output>
  UploadAttemptValue: MethodDefinition<_synod_v1_UploadAttemptValueRequest, _synod_v1_UploadAttemptValueResponse, _synod_v1_UploadAttemptValueRequest__Output, _synod_v1_UploadAttemptValueResponse__Output>
  UploadValue: MethodDefinition<_synod_v1_UploadValueRequest, _synod_v1_UploadValueResponse, _synod_v1_UploadValueRequest__Output, _synod_v1_UploadValueResponse__Output>
  UploadValues: MethodDefinition<_synod_v1_UploadValuesRequest, _synod_v1_UploadValuesResponse, _synod_v1_UploadValuesRequest__Output, _synod_v1_UploadValuesResponse__Output>
}
