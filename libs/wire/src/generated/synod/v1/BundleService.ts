// Original file: synod/v1/bundle_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { DownloadAttemptBundleRequest as _synod_v1_DownloadAttemptBundleRequest, DownloadAttemptBundleRequest__Output as _synod_v1_DownloadAttemptBundleRequest__Output } from '../../synod/v1/DownloadAttemptBundleRequest.js';
import type { DownloadAttemptBundleResponse as _synod_v1_DownloadAttemptBundleResponse, DownloadAttemptBundleResponse__Output as _synod_v1_DownloadAttemptBundleResponse__Output } from '../../synod/v1/DownloadAttemptBundleResponse.js';
import type { DownloadBundleRequest as _synod_v1_DownloadBundleRequest, DownloadBundleRequest__Output as _synod_v1_DownloadBundleRequest__Output } from '../../synod/v1/DownloadBundleRequest.js';
import type { DownloadBundleResponse as _synod_v1_DownloadBundleResponse, DownloadBundleResponse__Output as _synod_v1_DownloadBundleResponse__Output } from '../../synod/v1/DownloadBundleResponse.js';
import type { UploadBundleRequest as _synod_v1_UploadBundleRequest, UploadBundleRequest__Output as _synod_v1_UploadBundleRequest__Output } from '../../synod/v1/UploadBundleRequest.js';
import type { UploadBundleResponse as _synod_v1_UploadBundleResponse, UploadBundleResponse__Output as _synod_v1_UploadBundleResponse__Output } from '../../synod/v1/UploadBundleResponse.js';

export interface BundleServiceClient extends grpc.Client {
  DownloadAttemptBundle(argument: _synod_v1_DownloadAttemptBundleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DownloadAttemptBundleResponse__Output>): grpc.ClientUnaryCall;
  DownloadAttemptBundle(argument: _synod_v1_DownloadAttemptBundleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DownloadAttemptBundleResponse__Output>): grpc.ClientUnaryCall;
  DownloadAttemptBundle(argument: _synod_v1_DownloadAttemptBundleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DownloadAttemptBundleResponse__Output>): grpc.ClientUnaryCall;
  DownloadAttemptBundle(argument: _synod_v1_DownloadAttemptBundleRequest, callback: grpc.requestCallback<_synod_v1_DownloadAttemptBundleResponse__Output>): grpc.ClientUnaryCall;
  downloadAttemptBundle(argument: _synod_v1_DownloadAttemptBundleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DownloadAttemptBundleResponse__Output>): grpc.ClientUnaryCall;
  downloadAttemptBundle(argument: _synod_v1_DownloadAttemptBundleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DownloadAttemptBundleResponse__Output>): grpc.ClientUnaryCall;
  downloadAttemptBundle(argument: _synod_v1_DownloadAttemptBundleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DownloadAttemptBundleResponse__Output>): grpc.ClientUnaryCall;
  downloadAttemptBundle(argument: _synod_v1_DownloadAttemptBundleRequest, callback: grpc.requestCallback<_synod_v1_DownloadAttemptBundleResponse__Output>): grpc.ClientUnaryCall;
  
  DownloadBundle(argument: _synod_v1_DownloadBundleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DownloadBundleResponse__Output>): grpc.ClientUnaryCall;
  DownloadBundle(argument: _synod_v1_DownloadBundleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DownloadBundleResponse__Output>): grpc.ClientUnaryCall;
  DownloadBundle(argument: _synod_v1_DownloadBundleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DownloadBundleResponse__Output>): grpc.ClientUnaryCall;
  DownloadBundle(argument: _synod_v1_DownloadBundleRequest, callback: grpc.requestCallback<_synod_v1_DownloadBundleResponse__Output>): grpc.ClientUnaryCall;
  downloadBundle(argument: _synod_v1_DownloadBundleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DownloadBundleResponse__Output>): grpc.ClientUnaryCall;
  downloadBundle(argument: _synod_v1_DownloadBundleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DownloadBundleResponse__Output>): grpc.ClientUnaryCall;
  downloadBundle(argument: _synod_v1_DownloadBundleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DownloadBundleResponse__Output>): grpc.ClientUnaryCall;
  downloadBundle(argument: _synod_v1_DownloadBundleRequest, callback: grpc.requestCallback<_synod_v1_DownloadBundleResponse__Output>): grpc.ClientUnaryCall;
  
  UploadBundle(argument: _synod_v1_UploadBundleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadBundleResponse__Output>): grpc.ClientUnaryCall;
  UploadBundle(argument: _synod_v1_UploadBundleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_UploadBundleResponse__Output>): grpc.ClientUnaryCall;
  UploadBundle(argument: _synod_v1_UploadBundleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadBundleResponse__Output>): grpc.ClientUnaryCall;
  UploadBundle(argument: _synod_v1_UploadBundleRequest, callback: grpc.requestCallback<_synod_v1_UploadBundleResponse__Output>): grpc.ClientUnaryCall;
  uploadBundle(argument: _synod_v1_UploadBundleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadBundleResponse__Output>): grpc.ClientUnaryCall;
  uploadBundle(argument: _synod_v1_UploadBundleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_UploadBundleResponse__Output>): grpc.ClientUnaryCall;
  uploadBundle(argument: _synod_v1_UploadBundleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_UploadBundleResponse__Output>): grpc.ClientUnaryCall;
  uploadBundle(argument: _synod_v1_UploadBundleRequest, callback: grpc.requestCallback<_synod_v1_UploadBundleResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface BundleServiceHandlers extends grpc.UntypedServiceImplementation {
  DownloadAttemptBundle: grpc.handleUnaryCall<_synod_v1_DownloadAttemptBundleRequest__Output, _synod_v1_DownloadAttemptBundleResponse>;
  
  DownloadBundle: grpc.handleUnaryCall<_synod_v1_DownloadBundleRequest__Output, _synod_v1_DownloadBundleResponse>;
  
  UploadBundle: grpc.handleUnaryCall<_synod_v1_UploadBundleRequest__Output, _synod_v1_UploadBundleResponse>;
  
}

export interface BundleServiceDefinition extends grpc.ServiceDefinition {
  DownloadAttemptBundle: MethodDefinition<_synod_v1_DownloadAttemptBundleRequest, _synod_v1_DownloadAttemptBundleResponse, _synod_v1_DownloadAttemptBundleRequest__Output, _synod_v1_DownloadAttemptBundleResponse__Output>
  DownloadBundle: MethodDefinition<_synod_v1_DownloadBundleRequest, _synod_v1_DownloadBundleResponse, _synod_v1_DownloadBundleRequest__Output, _synod_v1_DownloadBundleResponse__Output>
  UploadBundle: MethodDefinition<_synod_v1_UploadBundleRequest, _synod_v1_UploadBundleResponse, _synod_v1_UploadBundleRequest__Output, _synod_v1_UploadBundleResponse__Output>
}
