// Original file: synod/v1/limit_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { DeleteLimitRequest as _synod_v1_DeleteLimitRequest, DeleteLimitRequest__Output as _synod_v1_DeleteLimitRequest__Output } from '../../synod/v1/DeleteLimitRequest.js';
import type { DeleteLimitResponse as _synod_v1_DeleteLimitResponse, DeleteLimitResponse__Output as _synod_v1_DeleteLimitResponse__Output } from '../../synod/v1/DeleteLimitResponse.js';
import type { GetLimitKeyRequest as _synod_v1_GetLimitKeyRequest, GetLimitKeyRequest__Output as _synod_v1_GetLimitKeyRequest__Output } from '../../synod/v1/GetLimitKeyRequest.js';
import type { GetLimitKeyResponse as _synod_v1_GetLimitKeyResponse, GetLimitKeyResponse__Output as _synod_v1_GetLimitKeyResponse__Output } from '../../synod/v1/GetLimitKeyResponse.js';
import type { GetLimitRequest as _synod_v1_GetLimitRequest, GetLimitRequest__Output as _synod_v1_GetLimitRequest__Output } from '../../synod/v1/GetLimitRequest.js';
import type { GetLimitResponse as _synod_v1_GetLimitResponse, GetLimitResponse__Output as _synod_v1_GetLimitResponse__Output } from '../../synod/v1/GetLimitResponse.js';
import type { ListLimitKeysRequest as _synod_v1_ListLimitKeysRequest, ListLimitKeysRequest__Output as _synod_v1_ListLimitKeysRequest__Output } from '../../synod/v1/ListLimitKeysRequest.js';
import type { ListLimitKeysResponse as _synod_v1_ListLimitKeysResponse, ListLimitKeysResponse__Output as _synod_v1_ListLimitKeysResponse__Output } from '../../synod/v1/ListLimitKeysResponse.js';
import type { ListLimitsRequest as _synod_v1_ListLimitsRequest, ListLimitsRequest__Output as _synod_v1_ListLimitsRequest__Output } from '../../synod/v1/ListLimitsRequest.js';
import type { ListLimitsResponse as _synod_v1_ListLimitsResponse, ListLimitsResponse__Output as _synod_v1_ListLimitsResponse__Output } from '../../synod/v1/ListLimitsResponse.js';
import type { PauseLimitKeyRequest as _synod_v1_PauseLimitKeyRequest, PauseLimitKeyRequest__Output as _synod_v1_PauseLimitKeyRequest__Output } from '../../synod/v1/PauseLimitKeyRequest.js';
import type { PauseLimitKeyResponse as _synod_v1_PauseLimitKeyResponse, PauseLimitKeyResponse__Output as _synod_v1_PauseLimitKeyResponse__Output } from '../../synod/v1/PauseLimitKeyResponse.js';
import type { PauseLimitRequest as _synod_v1_PauseLimitRequest, PauseLimitRequest__Output as _synod_v1_PauseLimitRequest__Output } from '../../synod/v1/PauseLimitRequest.js';
import type { PauseLimitResponse as _synod_v1_PauseLimitResponse, PauseLimitResponse__Output as _synod_v1_PauseLimitResponse__Output } from '../../synod/v1/PauseLimitResponse.js';
import type { ResetLimitKeyRequest as _synod_v1_ResetLimitKeyRequest, ResetLimitKeyRequest__Output as _synod_v1_ResetLimitKeyRequest__Output } from '../../synod/v1/ResetLimitKeyRequest.js';
import type { ResetLimitKeyResponse as _synod_v1_ResetLimitKeyResponse, ResetLimitKeyResponse__Output as _synod_v1_ResetLimitKeyResponse__Output } from '../../synod/v1/ResetLimitKeyResponse.js';
import type { ResetLimitRequest as _synod_v1_ResetLimitRequest, ResetLimitRequest__Output as _synod_v1_ResetLimitRequest__Output } from '../../synod/v1/ResetLimitRequest.js';
import type { ResetLimitResponse as _synod_v1_ResetLimitResponse, ResetLimitResponse__Output as _synod_v1_ResetLimitResponse__Output } from '../../synod/v1/ResetLimitResponse.js';
import type { ResumeLimitKeyRequest as _synod_v1_ResumeLimitKeyRequest, ResumeLimitKeyRequest__Output as _synod_v1_ResumeLimitKeyRequest__Output } from '../../synod/v1/ResumeLimitKeyRequest.js';
import type { ResumeLimitKeyResponse as _synod_v1_ResumeLimitKeyResponse, ResumeLimitKeyResponse__Output as _synod_v1_ResumeLimitKeyResponse__Output } from '../../synod/v1/ResumeLimitKeyResponse.js';
import type { ResumeLimitRequest as _synod_v1_ResumeLimitRequest, ResumeLimitRequest__Output as _synod_v1_ResumeLimitRequest__Output } from '../../synod/v1/ResumeLimitRequest.js';
import type { ResumeLimitResponse as _synod_v1_ResumeLimitResponse, ResumeLimitResponse__Output as _synod_v1_ResumeLimitResponse__Output } from '../../synod/v1/ResumeLimitResponse.js';
import type { SetLimitKeyRequest as _synod_v1_SetLimitKeyRequest, SetLimitKeyRequest__Output as _synod_v1_SetLimitKeyRequest__Output } from '../../synod/v1/SetLimitKeyRequest.js';
import type { SetLimitKeyResponse as _synod_v1_SetLimitKeyResponse, SetLimitKeyResponse__Output as _synod_v1_SetLimitKeyResponse__Output } from '../../synod/v1/SetLimitKeyResponse.js';
import type { SetLimitRequest as _synod_v1_SetLimitRequest, SetLimitRequest__Output as _synod_v1_SetLimitRequest__Output } from '../../synod/v1/SetLimitRequest.js';
import type { SetLimitResponse as _synod_v1_SetLimitResponse, SetLimitResponse__Output as _synod_v1_SetLimitResponse__Output } from '../../synod/v1/SetLimitResponse.js';

export interface LimitServiceClient extends grpc.Client {
  DeleteLimit(argument: _synod_v1_DeleteLimitRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteLimitResponse__Output>): grpc.ClientUnaryCall;
  DeleteLimit(argument: _synod_v1_DeleteLimitRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DeleteLimitResponse__Output>): grpc.ClientUnaryCall;
  DeleteLimit(argument: _synod_v1_DeleteLimitRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteLimitResponse__Output>): grpc.ClientUnaryCall;
  DeleteLimit(argument: _synod_v1_DeleteLimitRequest, callback: grpc.requestCallback<_synod_v1_DeleteLimitResponse__Output>): grpc.ClientUnaryCall;
  deleteLimit(argument: _synod_v1_DeleteLimitRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteLimitResponse__Output>): grpc.ClientUnaryCall;
  deleteLimit(argument: _synod_v1_DeleteLimitRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DeleteLimitResponse__Output>): grpc.ClientUnaryCall;
  deleteLimit(argument: _synod_v1_DeleteLimitRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteLimitResponse__Output>): grpc.ClientUnaryCall;
  deleteLimit(argument: _synod_v1_DeleteLimitRequest, callback: grpc.requestCallback<_synod_v1_DeleteLimitResponse__Output>): grpc.ClientUnaryCall;
  
  GetLimit(argument: _synod_v1_GetLimitRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetLimitResponse__Output>): grpc.ClientUnaryCall;
  GetLimit(argument: _synod_v1_GetLimitRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetLimitResponse__Output>): grpc.ClientUnaryCall;
  GetLimit(argument: _synod_v1_GetLimitRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetLimitResponse__Output>): grpc.ClientUnaryCall;
  GetLimit(argument: _synod_v1_GetLimitRequest, callback: grpc.requestCallback<_synod_v1_GetLimitResponse__Output>): grpc.ClientUnaryCall;
  getLimit(argument: _synod_v1_GetLimitRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetLimitResponse__Output>): grpc.ClientUnaryCall;
  getLimit(argument: _synod_v1_GetLimitRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetLimitResponse__Output>): grpc.ClientUnaryCall;
  getLimit(argument: _synod_v1_GetLimitRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetLimitResponse__Output>): grpc.ClientUnaryCall;
  getLimit(argument: _synod_v1_GetLimitRequest, callback: grpc.requestCallback<_synod_v1_GetLimitResponse__Output>): grpc.ClientUnaryCall;
  
  GetLimitKey(argument: _synod_v1_GetLimitKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  GetLimitKey(argument: _synod_v1_GetLimitKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  GetLimitKey(argument: _synod_v1_GetLimitKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  GetLimitKey(argument: _synod_v1_GetLimitKeyRequest, callback: grpc.requestCallback<_synod_v1_GetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  getLimitKey(argument: _synod_v1_GetLimitKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  getLimitKey(argument: _synod_v1_GetLimitKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  getLimitKey(argument: _synod_v1_GetLimitKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  getLimitKey(argument: _synod_v1_GetLimitKeyRequest, callback: grpc.requestCallback<_synod_v1_GetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  
  ListLimitKeys(argument: _synod_v1_ListLimitKeysRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListLimitKeysResponse__Output>): grpc.ClientUnaryCall;
  ListLimitKeys(argument: _synod_v1_ListLimitKeysRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListLimitKeysResponse__Output>): grpc.ClientUnaryCall;
  ListLimitKeys(argument: _synod_v1_ListLimitKeysRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListLimitKeysResponse__Output>): grpc.ClientUnaryCall;
  ListLimitKeys(argument: _synod_v1_ListLimitKeysRequest, callback: grpc.requestCallback<_synod_v1_ListLimitKeysResponse__Output>): grpc.ClientUnaryCall;
  listLimitKeys(argument: _synod_v1_ListLimitKeysRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListLimitKeysResponse__Output>): grpc.ClientUnaryCall;
  listLimitKeys(argument: _synod_v1_ListLimitKeysRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListLimitKeysResponse__Output>): grpc.ClientUnaryCall;
  listLimitKeys(argument: _synod_v1_ListLimitKeysRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListLimitKeysResponse__Output>): grpc.ClientUnaryCall;
  listLimitKeys(argument: _synod_v1_ListLimitKeysRequest, callback: grpc.requestCallback<_synod_v1_ListLimitKeysResponse__Output>): grpc.ClientUnaryCall;
  
  ListLimits(argument: _synod_v1_ListLimitsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListLimitsResponse__Output>): grpc.ClientUnaryCall;
  ListLimits(argument: _synod_v1_ListLimitsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListLimitsResponse__Output>): grpc.ClientUnaryCall;
  ListLimits(argument: _synod_v1_ListLimitsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListLimitsResponse__Output>): grpc.ClientUnaryCall;
  ListLimits(argument: _synod_v1_ListLimitsRequest, callback: grpc.requestCallback<_synod_v1_ListLimitsResponse__Output>): grpc.ClientUnaryCall;
  listLimits(argument: _synod_v1_ListLimitsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListLimitsResponse__Output>): grpc.ClientUnaryCall;
  listLimits(argument: _synod_v1_ListLimitsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListLimitsResponse__Output>): grpc.ClientUnaryCall;
  listLimits(argument: _synod_v1_ListLimitsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListLimitsResponse__Output>): grpc.ClientUnaryCall;
  listLimits(argument: _synod_v1_ListLimitsRequest, callback: grpc.requestCallback<_synod_v1_ListLimitsResponse__Output>): grpc.ClientUnaryCall;
  
  PauseLimit(argument: _synod_v1_PauseLimitRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PauseLimitResponse__Output>): grpc.ClientUnaryCall;
  PauseLimit(argument: _synod_v1_PauseLimitRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_PauseLimitResponse__Output>): grpc.ClientUnaryCall;
  PauseLimit(argument: _synod_v1_PauseLimitRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PauseLimitResponse__Output>): grpc.ClientUnaryCall;
  PauseLimit(argument: _synod_v1_PauseLimitRequest, callback: grpc.requestCallback<_synod_v1_PauseLimitResponse__Output>): grpc.ClientUnaryCall;
  pauseLimit(argument: _synod_v1_PauseLimitRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PauseLimitResponse__Output>): grpc.ClientUnaryCall;
  pauseLimit(argument: _synod_v1_PauseLimitRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_PauseLimitResponse__Output>): grpc.ClientUnaryCall;
  pauseLimit(argument: _synod_v1_PauseLimitRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PauseLimitResponse__Output>): grpc.ClientUnaryCall;
  pauseLimit(argument: _synod_v1_PauseLimitRequest, callback: grpc.requestCallback<_synod_v1_PauseLimitResponse__Output>): grpc.ClientUnaryCall;
  
  PauseLimitKey(argument: _synod_v1_PauseLimitKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PauseLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  PauseLimitKey(argument: _synod_v1_PauseLimitKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_PauseLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  PauseLimitKey(argument: _synod_v1_PauseLimitKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PauseLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  PauseLimitKey(argument: _synod_v1_PauseLimitKeyRequest, callback: grpc.requestCallback<_synod_v1_PauseLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  pauseLimitKey(argument: _synod_v1_PauseLimitKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PauseLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  pauseLimitKey(argument: _synod_v1_PauseLimitKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_PauseLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  pauseLimitKey(argument: _synod_v1_PauseLimitKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PauseLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  pauseLimitKey(argument: _synod_v1_PauseLimitKeyRequest, callback: grpc.requestCallback<_synod_v1_PauseLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  
  ResetLimit(argument: _synod_v1_ResetLimitRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResetLimitResponse__Output>): grpc.ClientUnaryCall;
  ResetLimit(argument: _synod_v1_ResetLimitRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ResetLimitResponse__Output>): grpc.ClientUnaryCall;
  ResetLimit(argument: _synod_v1_ResetLimitRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResetLimitResponse__Output>): grpc.ClientUnaryCall;
  ResetLimit(argument: _synod_v1_ResetLimitRequest, callback: grpc.requestCallback<_synod_v1_ResetLimitResponse__Output>): grpc.ClientUnaryCall;
  resetLimit(argument: _synod_v1_ResetLimitRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResetLimitResponse__Output>): grpc.ClientUnaryCall;
  resetLimit(argument: _synod_v1_ResetLimitRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ResetLimitResponse__Output>): grpc.ClientUnaryCall;
  resetLimit(argument: _synod_v1_ResetLimitRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResetLimitResponse__Output>): grpc.ClientUnaryCall;
  resetLimit(argument: _synod_v1_ResetLimitRequest, callback: grpc.requestCallback<_synod_v1_ResetLimitResponse__Output>): grpc.ClientUnaryCall;
  
  ResetLimitKey(argument: _synod_v1_ResetLimitKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  ResetLimitKey(argument: _synod_v1_ResetLimitKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ResetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  ResetLimitKey(argument: _synod_v1_ResetLimitKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  ResetLimitKey(argument: _synod_v1_ResetLimitKeyRequest, callback: grpc.requestCallback<_synod_v1_ResetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  resetLimitKey(argument: _synod_v1_ResetLimitKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  resetLimitKey(argument: _synod_v1_ResetLimitKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ResetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  resetLimitKey(argument: _synod_v1_ResetLimitKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  resetLimitKey(argument: _synod_v1_ResetLimitKeyRequest, callback: grpc.requestCallback<_synod_v1_ResetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  
  ResumeLimit(argument: _synod_v1_ResumeLimitRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResumeLimitResponse__Output>): grpc.ClientUnaryCall;
  ResumeLimit(argument: _synod_v1_ResumeLimitRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ResumeLimitResponse__Output>): grpc.ClientUnaryCall;
  ResumeLimit(argument: _synod_v1_ResumeLimitRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResumeLimitResponse__Output>): grpc.ClientUnaryCall;
  ResumeLimit(argument: _synod_v1_ResumeLimitRequest, callback: grpc.requestCallback<_synod_v1_ResumeLimitResponse__Output>): grpc.ClientUnaryCall;
  resumeLimit(argument: _synod_v1_ResumeLimitRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResumeLimitResponse__Output>): grpc.ClientUnaryCall;
  resumeLimit(argument: _synod_v1_ResumeLimitRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ResumeLimitResponse__Output>): grpc.ClientUnaryCall;
  resumeLimit(argument: _synod_v1_ResumeLimitRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResumeLimitResponse__Output>): grpc.ClientUnaryCall;
  resumeLimit(argument: _synod_v1_ResumeLimitRequest, callback: grpc.requestCallback<_synod_v1_ResumeLimitResponse__Output>): grpc.ClientUnaryCall;
  
  ResumeLimitKey(argument: _synod_v1_ResumeLimitKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResumeLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  ResumeLimitKey(argument: _synod_v1_ResumeLimitKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ResumeLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  ResumeLimitKey(argument: _synod_v1_ResumeLimitKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResumeLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  ResumeLimitKey(argument: _synod_v1_ResumeLimitKeyRequest, callback: grpc.requestCallback<_synod_v1_ResumeLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  resumeLimitKey(argument: _synod_v1_ResumeLimitKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResumeLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  resumeLimitKey(argument: _synod_v1_ResumeLimitKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ResumeLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  resumeLimitKey(argument: _synod_v1_ResumeLimitKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResumeLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  resumeLimitKey(argument: _synod_v1_ResumeLimitKeyRequest, callback: grpc.requestCallback<_synod_v1_ResumeLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  
  SetLimit(argument: _synod_v1_SetLimitRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetLimitResponse__Output>): grpc.ClientUnaryCall;
  SetLimit(argument: _synod_v1_SetLimitRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetLimitResponse__Output>): grpc.ClientUnaryCall;
  SetLimit(argument: _synod_v1_SetLimitRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetLimitResponse__Output>): grpc.ClientUnaryCall;
  SetLimit(argument: _synod_v1_SetLimitRequest, callback: grpc.requestCallback<_synod_v1_SetLimitResponse__Output>): grpc.ClientUnaryCall;
  setLimit(argument: _synod_v1_SetLimitRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetLimitResponse__Output>): grpc.ClientUnaryCall;
  setLimit(argument: _synod_v1_SetLimitRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetLimitResponse__Output>): grpc.ClientUnaryCall;
  setLimit(argument: _synod_v1_SetLimitRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetLimitResponse__Output>): grpc.ClientUnaryCall;
  setLimit(argument: _synod_v1_SetLimitRequest, callback: grpc.requestCallback<_synod_v1_SetLimitResponse__Output>): grpc.ClientUnaryCall;
  
  SetLimitKey(argument: _synod_v1_SetLimitKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  SetLimitKey(argument: _synod_v1_SetLimitKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  SetLimitKey(argument: _synod_v1_SetLimitKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  SetLimitKey(argument: _synod_v1_SetLimitKeyRequest, callback: grpc.requestCallback<_synod_v1_SetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  setLimitKey(argument: _synod_v1_SetLimitKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  setLimitKey(argument: _synod_v1_SetLimitKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  setLimitKey(argument: _synod_v1_SetLimitKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  setLimitKey(argument: _synod_v1_SetLimitKeyRequest, callback: grpc.requestCallback<_synod_v1_SetLimitKeyResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface LimitServiceHandlers extends grpc.UntypedServiceImplementation {
  DeleteLimit: grpc.handleUnaryCall<_synod_v1_DeleteLimitRequest__Output, _synod_v1_DeleteLimitResponse>;
  
  GetLimit: grpc.handleUnaryCall<_synod_v1_GetLimitRequest__Output, _synod_v1_GetLimitResponse>;
  
  GetLimitKey: grpc.handleUnaryCall<_synod_v1_GetLimitKeyRequest__Output, _synod_v1_GetLimitKeyResponse>;
  
  ListLimitKeys: grpc.handleUnaryCall<_synod_v1_ListLimitKeysRequest__Output, _synod_v1_ListLimitKeysResponse>;
  
  ListLimits: grpc.handleUnaryCall<_synod_v1_ListLimitsRequest__Output, _synod_v1_ListLimitsResponse>;
  
  PauseLimit: grpc.handleUnaryCall<_synod_v1_PauseLimitRequest__Output, _synod_v1_PauseLimitResponse>;
  
  PauseLimitKey: grpc.handleUnaryCall<_synod_v1_PauseLimitKeyRequest__Output, _synod_v1_PauseLimitKeyResponse>;
  
  ResetLimit: grpc.handleUnaryCall<_synod_v1_ResetLimitRequest__Output, _synod_v1_ResetLimitResponse>;
  
  ResetLimitKey: grpc.handleUnaryCall<_synod_v1_ResetLimitKeyRequest__Output, _synod_v1_ResetLimitKeyResponse>;
  
  ResumeLimit: grpc.handleUnaryCall<_synod_v1_ResumeLimitRequest__Output, _synod_v1_ResumeLimitResponse>;
  
  ResumeLimitKey: grpc.handleUnaryCall<_synod_v1_ResumeLimitKeyRequest__Output, _synod_v1_ResumeLimitKeyResponse>;
  
  SetLimit: grpc.handleUnaryCall<_synod_v1_SetLimitRequest__Output, _synod_v1_SetLimitResponse>;
  
  SetLimitKey: grpc.handleUnaryCall<_synod_v1_SetLimitKeyRequest__Output, _synod_v1_SetLimitKeyResponse>;
  
}

export interface LimitServiceDefinition extends grpc.ServiceDefinition {
  DeleteLimit: MethodDefinition<_synod_v1_DeleteLimitRequest, _synod_v1_DeleteLimitResponse, _synod_v1_DeleteLimitRequest__Output, _synod_v1_DeleteLimitResponse__Output>
  GetLimit: MethodDefinition<_synod_v1_GetLimitRequest, _synod_v1_GetLimitResponse, _synod_v1_GetLimitRequest__Output, _synod_v1_GetLimitResponse__Output>
  GetLimitKey: MethodDefinition<_synod_v1_GetLimitKeyRequest, _synod_v1_GetLimitKeyResponse, _synod_v1_GetLimitKeyRequest__Output, _synod_v1_GetLimitKeyResponse__Output>
  ListLimitKeys: MethodDefinition<_synod_v1_ListLimitKeysRequest, _synod_v1_ListLimitKeysResponse, _synod_v1_ListLimitKeysRequest__Output, _synod_v1_ListLimitKeysResponse__Output>
  ListLimits: MethodDefinition<_synod_v1_ListLimitsRequest, _synod_v1_ListLimitsResponse, _synod_v1_ListLimitsRequest__Output, _synod_v1_ListLimitsResponse__Output>
  PauseLimit: MethodDefinition<_synod_v1_PauseLimitRequest, _synod_v1_PauseLimitResponse, _synod_v1_PauseLimitRequest__Output, _synod_v1_PauseLimitResponse__Output>
  PauseLimitKey: MethodDefinition<_synod_v1_PauseLimitKeyRequest, _synod_v1_PauseLimitKeyResponse, _synod_v1_PauseLimitKeyRequest__Output, _synod_v1_PauseLimitKeyResponse__Output>
  ResetLimit: MethodDefinition<_synod_v1_ResetLimitRequest, _synod_v1_ResetLimitResponse, _synod_v1_ResetLimitRequest__Output, _synod_v1_ResetLimitResponse__Output>
  ResetLimitKey: MethodDefinition<_synod_v1_ResetLimitKeyRequest, _synod_v1_ResetLimitKeyResponse, _synod_v1_ResetLimitKeyRequest__Output, _synod_v1_ResetLimitKeyResponse__Output>
  ResumeLimit: MethodDefinition<_synod_v1_ResumeLimitRequest, _synod_v1_ResumeLimitResponse, _synod_v1_ResumeLimitRequest__Output, _synod_v1_ResumeLimitResponse__Output>
  ResumeLimitKey: MethodDefinition<_synod_v1_ResumeLimitKeyRequest, _synod_v1_ResumeLimitKeyResponse, _synod_v1_ResumeLimitKeyRequest__Output, _synod_v1_ResumeLimitKeyResponse__Output>
  SetLimit: MethodDefinition<_synod_v1_SetLimitRequest, _synod_v1_SetLimitResponse, _synod_v1_SetLimitRequest__Output, _synod_v1_SetLimitResponse__Output>
  SetLimitKey: MethodDefinition<_synod_v1_SetLimitKeyRequest, _synod_v1_SetLimitKeyResponse, _synod_v1_SetLimitKeyRequest__Output, _synod_v1_SetLimitKeyResponse__Output>
}
