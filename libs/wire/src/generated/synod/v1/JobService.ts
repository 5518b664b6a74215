// Original file: synod/v1/job_service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CancelJobRequest as _synod_v1_CancelJobRequest, CancelJobRequest__Output as _synod_v1_CancelJobRequest__Output } from '../../synod/v1/CancelJobRequest.js';
import type { CancelJobResponse as _synod_v1_CancelJobResponse, CancelJobResponse__Output as _synod_v1_CancelJobResponse__Output } from '../../synod/v1/CancelJobResponse.js';
import type { CancelJobsRequest as _synod_v1_CancelJobsRequest, CancelJobsRequest__Output as _synod_v1_CancelJobsRequest__Output } from '../../synod/v1/CancelJobsRequest.js';
import type { CancelJobsResponse as _synod_v1_CancelJobsResponse, CancelJobsResponse__Output as _synod_v1_CancelJobsResponse__Output } from '../../synod/v1/CancelJobsResponse.js';
import type { ChangeJobRequest as _synod_v1_ChangeJobRequest, ChangeJobRequest__Output as _synod_v1_ChangeJobRequest__Output } from '../../synod/v1/ChangeJobRequest.js';
import type { ChangeJobResponse as _synod_v1_ChangeJobResponse, ChangeJobResponse__Output as _synod_v1_ChangeJobResponse__Output } from '../../synod/v1/ChangeJobResponse.js';
import type { ChangeJobsRequest as _synod_v1_ChangeJobsRequest, ChangeJobsRequest__Output as _synod_v1_ChangeJobsRequest__Output } from '../../synod/v1/ChangeJobsRequest.js';
import type { ChangeJobsResponse as _synod_v1_ChangeJobsResponse, ChangeJobsResponse__Output as _synod_v1_ChangeJobsResponse__Output } from '../../synod/v1/ChangeJobsResponse.js';
import type { CheckFenceRequest as _synod_v1_CheckFenceRequest, CheckFenceRequest__Output as _synod_v1_CheckFenceRequest__Output } from '../../synod/v1/CheckFenceRequest.js';
import type { CheckFenceResponse as _synod_v1_CheckFenceResponse, CheckFenceResponse__Output as _synod_v1_CheckFenceResponse__Output } from '../../synod/v1/CheckFenceResponse.js';
import type { CountJobsRequest as _synod_v1_CountJobsRequest, CountJobsRequest__Output as _synod_v1_CountJobsRequest__Output } from '../../synod/v1/CountJobsRequest.js';
import type { CountJobsResponse as _synod_v1_CountJobsResponse, CountJobsResponse__Output as _synod_v1_CountJobsResponse__Output } from '../../synod/v1/CountJobsResponse.js';
import type { CountQueuedJobsRequest as _synod_v1_CountQueuedJobsRequest, CountQueuedJobsRequest__Output as _synod_v1_CountQueuedJobsRequest__Output } from '../../synod/v1/CountQueuedJobsRequest.js';
import type { CountQueuedJobsResponse as _synod_v1_CountQueuedJobsResponse, CountQueuedJobsResponse__Output as _synod_v1_CountQueuedJobsResponse__Output } from '../../synod/v1/CountQueuedJobsResponse.js';
import type { CountWaitingStepsRequest as _synod_v1_CountWaitingStepsRequest, CountWaitingStepsRequest__Output as _synod_v1_CountWaitingStepsRequest__Output } from '../../synod/v1/CountWaitingStepsRequest.js';
import type { CountWaitingStepsResponse as _synod_v1_CountWaitingStepsResponse, CountWaitingStepsResponse__Output as _synod_v1_CountWaitingStepsResponse__Output } from '../../synod/v1/CountWaitingStepsResponse.js';
import type { DeleteJobRequest as _synod_v1_DeleteJobRequest, DeleteJobRequest__Output as _synod_v1_DeleteJobRequest__Output } from '../../synod/v1/DeleteJobRequest.js';
import type { DeleteJobResponse as _synod_v1_DeleteJobResponse, DeleteJobResponse__Output as _synod_v1_DeleteJobResponse__Output } from '../../synod/v1/DeleteJobResponse.js';
import type { DeleteJobsRequest as _synod_v1_DeleteJobsRequest, DeleteJobsRequest__Output as _synod_v1_DeleteJobsRequest__Output } from '../../synod/v1/DeleteJobsRequest.js';
import type { DeleteJobsResponse as _synod_v1_DeleteJobsResponse, DeleteJobsResponse__Output as _synod_v1_DeleteJobsResponse__Output } from '../../synod/v1/DeleteJobsResponse.js';
import type { ExplainJobRequest as _synod_v1_ExplainJobRequest, ExplainJobRequest__Output as _synod_v1_ExplainJobRequest__Output } from '../../synod/v1/ExplainJobRequest.js';
import type { ExplainJobResponse as _synod_v1_ExplainJobResponse, ExplainJobResponse__Output as _synod_v1_ExplainJobResponse__Output } from '../../synod/v1/ExplainJobResponse.js';
import type { GetJobLinesRequest as _synod_v1_GetJobLinesRequest, GetJobLinesRequest__Output as _synod_v1_GetJobLinesRequest__Output } from '../../synod/v1/GetJobLinesRequest.js';
import type { GetJobLinesResponse as _synod_v1_GetJobLinesResponse, GetJobLinesResponse__Output as _synod_v1_GetJobLinesResponse__Output } from '../../synod/v1/GetJobLinesResponse.js';
import type { GetJobLogsRequest as _synod_v1_GetJobLogsRequest, GetJobLogsRequest__Output as _synod_v1_GetJobLogsRequest__Output } from '../../synod/v1/GetJobLogsRequest.js';
import type { GetJobLogsResponse as _synod_v1_GetJobLogsResponse, GetJobLogsResponse__Output as _synod_v1_GetJobLogsResponse__Output } from '../../synod/v1/GetJobLogsResponse.js';
import type { GetJobRequest as _synod_v1_GetJobRequest, GetJobRequest__Output as _synod_v1_GetJobRequest__Output } from '../../synod/v1/GetJobRequest.js';
import type { GetJobResponse as _synod_v1_GetJobResponse, GetJobResponse__Output as _synod_v1_GetJobResponse__Output } from '../../synod/v1/GetJobResponse.js';
import type { GetJobTimelineRequest as _synod_v1_GetJobTimelineRequest, GetJobTimelineRequest__Output as _synod_v1_GetJobTimelineRequest__Output } from '../../synod/v1/GetJobTimelineRequest.js';
import type { GetJobTimelineResponse as _synod_v1_GetJobTimelineResponse, GetJobTimelineResponse__Output as _synod_v1_GetJobTimelineResponse__Output } from '../../synod/v1/GetJobTimelineResponse.js';
import type { GetStatsRequest as _synod_v1_GetStatsRequest, GetStatsRequest__Output as _synod_v1_GetStatsRequest__Output } from '../../synod/v1/GetStatsRequest.js';
import type { GetStatsResponse as _synod_v1_GetStatsResponse, GetStatsResponse__Output as _synod_v1_GetStatsResponse__Output } from '../../synod/v1/GetStatsResponse.js';
import type { GetStepNeedsRequest as _synod_v1_GetStepNeedsRequest, GetStepNeedsRequest__Output as _synod_v1_GetStepNeedsRequest__Output } from '../../synod/v1/GetStepNeedsRequest.js';
import type { GetStepNeedsResponse as _synod_v1_GetStepNeedsResponse, GetStepNeedsResponse__Output as _synod_v1_GetStepNeedsResponse__Output } from '../../synod/v1/GetStepNeedsResponse.js';
import type { GetTaskMapRequest as _synod_v1_GetTaskMapRequest, GetTaskMapRequest__Output as _synod_v1_GetTaskMapRequest__Output } from '../../synod/v1/GetTaskMapRequest.js';
import type { GetTaskMapResponse as _synod_v1_GetTaskMapResponse, GetTaskMapResponse__Output as _synod_v1_GetTaskMapResponse__Output } from '../../synod/v1/GetTaskMapResponse.js';
import type { ListJobsRequest as _synod_v1_ListJobsRequest, ListJobsRequest__Output as _synod_v1_ListJobsRequest__Output } from '../../synod/v1/ListJobsRequest.js';
import type { ListJobsResponse as _synod_v1_ListJobsResponse, ListJobsResponse__Output as _synod_v1_ListJobsResponse__Output } from '../../synod/v1/ListJobsResponse.js';
import type { ListStuckJobsRequest as _synod_v1_ListStuckJobsRequest, ListStuckJobsRequest__Output as _synod_v1_ListStuckJobsRequest__Output } from '../../synod/v1/ListStuckJobsRequest.js';
import type { ListStuckJobsResponse as _synod_v1_ListStuckJobsResponse, ListStuckJobsResponse__Output as _synod_v1_ListStuckJobsResponse__Output } from '../../synod/v1/ListStuckJobsResponse.js';
import type { ListWaitingStepsRequest as _synod_v1_ListWaitingStepsRequest, ListWaitingStepsRequest__Output as _synod_v1_ListWaitingStepsRequest__Output } from '../../synod/v1/ListWaitingStepsRequest.js';
import type { ListWaitingStepsResponse as _synod_v1_ListWaitingStepsResponse, ListWaitingStepsResponse__Output as _synod_v1_ListWaitingStepsResponse__Output } from '../../synod/v1/ListWaitingStepsResponse.js';
import type { PlanJobsRequest as _synod_v1_PlanJobsRequest, PlanJobsRequest__Output as _synod_v1_PlanJobsRequest__Output } from '../../synod/v1/PlanJobsRequest.js';
import type { PlanJobsResponse as _synod_v1_PlanJobsResponse, PlanJobsResponse__Output as _synod_v1_PlanJobsResponse__Output } from '../../synod/v1/PlanJobsResponse.js';
import type { ResubmitJobRequest as _synod_v1_ResubmitJobRequest, ResubmitJobRequest__Output as _synod_v1_ResubmitJobRequest__Output } from '../../synod/v1/ResubmitJobRequest.js';
import type { ResubmitJobResponse as _synod_v1_ResubmitJobResponse, ResubmitJobResponse__Output as _synod_v1_ResubmitJobResponse__Output } from '../../synod/v1/ResubmitJobResponse.js';
import type { RetryJobRequest as _synod_v1_RetryJobRequest, RetryJobRequest__Output as _synod_v1_RetryJobRequest__Output } from '../../synod/v1/RetryJobRequest.js';
import type { RetryJobResponse as _synod_v1_RetryJobResponse, RetryJobResponse__Output as _synod_v1_RetryJobResponse__Output } from '../../synod/v1/RetryJobResponse.js';
import type { RetryJobsRequest as _synod_v1_RetryJobsRequest, RetryJobsRequest__Output as _synod_v1_RetryJobsRequest__Output } from '../../synod/v1/RetryJobsRequest.js';
import type { RetryJobsResponse as _synod_v1_RetryJobsResponse, RetryJobsResponse__Output as _synod_v1_RetryJobsResponse__Output } from '../../synod/v1/RetryJobsResponse.js';
import type { SendMessageRequest as _synod_v1_SendMessageRequest, SendMessageRequest__Output as _synod_v1_SendMessageRequest__Output } from '../../synod/v1/SendMessageRequest.js';
import type { SendMessageResponse as _synod_v1_SendMessageResponse, SendMessageResponse__Output as _synod_v1_SendMessageResponse__Output } from '../../synod/v1/SendMessageResponse.js';
import type { SignalJobRequest as _synod_v1_SignalJobRequest, SignalJobRequest__Output as _synod_v1_SignalJobRequest__Output } from '../../synod/v1/SignalJobRequest.js';
import type { SignalJobResponse as _synod_v1_SignalJobResponse, SignalJobResponse__Output as _synod_v1_SignalJobResponse__Output } from '../../synod/v1/SignalJobResponse.js';
import type { SubmitJobRequest as _synod_v1_SubmitJobRequest, SubmitJobRequest__Output as _synod_v1_SubmitJobRequest__Output } from '../../synod/v1/SubmitJobRequest.js';
import type { SubmitJobResponse as _synod_v1_SubmitJobResponse, SubmitJobResponse__Output as _synod_v1_SubmitJobResponse__Output } from '../../synod/v1/SubmitJobResponse.js';
import type { SubmitJobsRequest as _synod_v1_SubmitJobsRequest, SubmitJobsRequest__Output as _synod_v1_SubmitJobsRequest__Output } from '../../synod/v1/SubmitJobsRequest.js';
import type { SubmitJobsResponse as _synod_v1_SubmitJobsResponse, SubmitJobsResponse__Output as _synod_v1_SubmitJobsResponse__Output } from '../../synod/v1/SubmitJobsResponse.js';
import type { SubmitStreamRequest as _synod_v1_SubmitStreamRequest, SubmitStreamRequest__Output as _synod_v1_SubmitStreamRequest__Output } from '../../synod/v1/SubmitStreamRequest.js';
import type { SubmitStreamResponse as _synod_v1_SubmitStreamResponse, SubmitStreamResponse__Output as _synod_v1_SubmitStreamResponse__Output } from '../../synod/v1/SubmitStreamResponse.js';
import type { WatchEventsRequest as _synod_v1_WatchEventsRequest, WatchEventsRequest__Output as _synod_v1_WatchEventsRequest__Output } from '../../synod/v1/WatchEventsRequest.js';
import type { WatchEventsResponse as _synod_v1_WatchEventsResponse, WatchEventsResponse__Output as _synod_v1_WatchEventsResponse__Output } from '../../synod/v1/WatchEventsResponse.js';

export interface JobServiceClient extends grpc.Client {
  CancelJob(argument: _synod_v1_CancelJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  CancelJob(argument: _synod_v1_CancelJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  CancelJob(argument: _synod_v1_CancelJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  CancelJob(argument: _synod_v1_CancelJobRequest, callback: grpc.requestCallback<_synod_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  cancelJob(argument: _synod_v1_CancelJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  cancelJob(argument: _synod_v1_CancelJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  cancelJob(argument: _synod_v1_CancelJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  cancelJob(argument: _synod_v1_CancelJobRequest, callback: grpc.requestCallback<_synod_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  
  CancelJobs(argument: _synod_v1_CancelJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CancelJobsResponse__Output>): grpc.ClientUnaryCall;
  CancelJobs(argument: _synod_v1_CancelJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CancelJobsResponse__Output>): grpc.ClientUnaryCall;
  CancelJobs(argument: _synod_v1_CancelJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CancelJobsResponse__Output>): grpc.ClientUnaryCall;
  CancelJobs(argument: _synod_v1_CancelJobsRequest, callback: grpc.requestCallback<_synod_v1_CancelJobsResponse__Output>): grpc.ClientUnaryCall;
  cancelJobs(argument: _synod_v1_CancelJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CancelJobsResponse__Output>): grpc.ClientUnaryCall;
  cancelJobs(argument: _synod_v1_CancelJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CancelJobsResponse__Output>): grpc.ClientUnaryCall;
  cancelJobs(argument: _synod_v1_CancelJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CancelJobsResponse__Output>): grpc.ClientUnaryCall;
  cancelJobs(argument: _synod_v1_CancelJobsRequest, callback: grpc.requestCallback<_synod_v1_CancelJobsResponse__Output>): grpc.ClientUnaryCall;
  
  ChangeJob(argument: _synod_v1_ChangeJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ChangeJobResponse__Output>): grpc.ClientUnaryCall;
  ChangeJob(argument: _synod_v1_ChangeJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ChangeJobResponse__Output>): grpc.ClientUnaryCall;
  ChangeJob(argument: _synod_v1_ChangeJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ChangeJobResponse__Output>): grpc.ClientUnaryCall;
  ChangeJob(argument: _synod_v1_ChangeJobRequest, callback: grpc.requestCallback<_synod_v1_ChangeJobResponse__Output>): grpc.ClientUnaryCall;
  changeJob(argument: _synod_v1_ChangeJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ChangeJobResponse__Output>): grpc.ClientUnaryCall;
  changeJob(argument: _synod_v1_ChangeJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ChangeJobResponse__Output>): grpc.ClientUnaryCall;
  changeJob(argument: _synod_v1_ChangeJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ChangeJobResponse__Output>): grpc.ClientUnaryCall;
  changeJob(argument: _synod_v1_ChangeJobRequest, callback: grpc.requestCallback<_synod_v1_ChangeJobResponse__Output>): grpc.ClientUnaryCall;
  
  ChangeJobs(argument: _synod_v1_ChangeJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ChangeJobsResponse__Output>): grpc.ClientUnaryCall;
  ChangeJobs(argument: _synod_v1_ChangeJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ChangeJobsResponse__Output>): grpc.ClientUnaryCall;
  ChangeJobs(argument: _synod_v1_ChangeJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ChangeJobsResponse__Output>): grpc.ClientUnaryCall;
  ChangeJobs(argument: _synod_v1_ChangeJobsRequest, callback: grpc.requestCallback<_synod_v1_ChangeJobsResponse__Output>): grpc.ClientUnaryCall;
  changeJobs(argument: _synod_v1_ChangeJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ChangeJobsResponse__Output>): grpc.ClientUnaryCall;
  changeJobs(argument: _synod_v1_ChangeJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ChangeJobsResponse__Output>): grpc.ClientUnaryCall;
  changeJobs(argument: _synod_v1_ChangeJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ChangeJobsResponse__Output>): grpc.ClientUnaryCall;
  changeJobs(argument: _synod_v1_ChangeJobsRequest, callback: grpc.requestCallback<_synod_v1_ChangeJobsResponse__Output>): grpc.ClientUnaryCall;
  
  CheckFence(argument: _synod_v1_CheckFenceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CheckFenceResponse__Output>): grpc.ClientUnaryCall;
  CheckFence(argument: _synod_v1_CheckFenceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CheckFenceResponse__Output>): grpc.ClientUnaryCall;
  CheckFence(argument: _synod_v1_CheckFenceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CheckFenceResponse__Output>): grpc.ClientUnaryCall;
  CheckFence(argument: _synod_v1_CheckFenceRequest, callback: grpc.requestCallback<_synod_v1_CheckFenceResponse__Output>): grpc.ClientUnaryCall;
  checkFence(argument: _synod_v1_CheckFenceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CheckFenceResponse__Output>): grpc.ClientUnaryCall;
  checkFence(argument: _synod_v1_CheckFenceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CheckFenceResponse__Output>): grpc.ClientUnaryCall;
  checkFence(argument: _synod_v1_CheckFenceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CheckFenceResponse__Output>): grpc.ClientUnaryCall;
  checkFence(argument: _synod_v1_CheckFenceRequest, callback: grpc.requestCallback<_synod_v1_CheckFenceResponse__Output>): grpc.ClientUnaryCall;
  
  CountJobs(argument: _synod_v1_CountJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CountJobsResponse__Output>): grpc.ClientUnaryCall;
  CountJobs(argument: _synod_v1_CountJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CountJobsResponse__Output>): grpc.ClientUnaryCall;
  CountJobs(argument: _synod_v1_CountJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CountJobsResponse__Output>): grpc.ClientUnaryCall;
  CountJobs(argument: _synod_v1_CountJobsRequest, callback: grpc.requestCallback<_synod_v1_CountJobsResponse__Output>): grpc.ClientUnaryCall;
  countJobs(argument: _synod_v1_CountJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CountJobsResponse__Output>): grpc.ClientUnaryCall;
  countJobs(argument: _synod_v1_CountJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CountJobsResponse__Output>): grpc.ClientUnaryCall;
  countJobs(argument: _synod_v1_CountJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CountJobsResponse__Output>): grpc.ClientUnaryCall;
  countJobs(argument: _synod_v1_CountJobsRequest, callback: grpc.requestCallback<_synod_v1_CountJobsResponse__Output>): grpc.ClientUnaryCall;
  
  CountQueuedJobs(argument: _synod_v1_CountQueuedJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CountQueuedJobsResponse__Output>): grpc.ClientUnaryCall;
  CountQueuedJobs(argument: _synod_v1_CountQueuedJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CountQueuedJobsResponse__Output>): grpc.ClientUnaryCall;
  CountQueuedJobs(argument: _synod_v1_CountQueuedJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CountQueuedJobsResponse__Output>): grpc.ClientUnaryCall;
  CountQueuedJobs(argument: _synod_v1_CountQueuedJobsRequest, callback: grpc.requestCallback<_synod_v1_CountQueuedJobsResponse__Output>): grpc.ClientUnaryCall;
  countQueuedJobs(argument: _synod_v1_CountQueuedJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CountQueuedJobsResponse__Output>): grpc.ClientUnaryCall;
  countQueuedJobs(argument: _synod_v1_CountQueuedJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CountQueuedJobsResponse__Output>): grpc.ClientUnaryCall;
  countQueuedJobs(argument: _synod_v1_CountQueuedJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CountQueuedJobsResponse__Output>): grpc.ClientUnaryCall;
  countQueuedJobs(argument: _synod_v1_CountQueuedJobsRequest, callback: grpc.requestCallback<_synod_v1_CountQueuedJobsResponse__Output>): grpc.ClientUnaryCall;
  
  CountWaitingSteps(argument: _synod_v1_CountWaitingStepsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CountWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  CountWaitingSteps(argument: _synod_v1_CountWaitingStepsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CountWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  CountWaitingSteps(argument: _synod_v1_CountWaitingStepsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CountWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  CountWaitingSteps(argument: _synod_v1_CountWaitingStepsRequest, callback: grpc.requestCallback<_synod_v1_CountWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  countWaitingSteps(argument: _synod_v1_CountWaitingStepsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CountWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  countWaitingSteps(argument: _synod_v1_CountWaitingStepsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_CountWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  countWaitingSteps(argument: _synod_v1_CountWaitingStepsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_CountWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  countWaitingSteps(argument: _synod_v1_CountWaitingStepsRequest, callback: grpc.requestCallback<_synod_v1_CountWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  
  DeleteJob(argument: _synod_v1_DeleteJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteJobResponse__Output>): grpc.ClientUnaryCall;
  DeleteJob(argument: _synod_v1_DeleteJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DeleteJobResponse__Output>): grpc.ClientUnaryCall;
  DeleteJob(argument: _synod_v1_DeleteJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteJobResponse__Output>): grpc.ClientUnaryCall;
  DeleteJob(argument: _synod_v1_DeleteJobRequest, callback: grpc.requestCallback<_synod_v1_DeleteJobResponse__Output>): grpc.ClientUnaryCall;
  deleteJob(argument: _synod_v1_DeleteJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteJobResponse__Output>): grpc.ClientUnaryCall;
  deleteJob(argument: _synod_v1_DeleteJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DeleteJobResponse__Output>): grpc.ClientUnaryCall;
  deleteJob(argument: _synod_v1_DeleteJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteJobResponse__Output>): grpc.ClientUnaryCall;
  deleteJob(argument: _synod_v1_DeleteJobRequest, callback: grpc.requestCallback<_synod_v1_DeleteJobResponse__Output>): grpc.ClientUnaryCall;
  
  DeleteJobs(argument: _synod_v1_DeleteJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteJobsResponse__Output>): grpc.ClientUnaryCall;
  DeleteJobs(argument: _synod_v1_DeleteJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DeleteJobsResponse__Output>): grpc.ClientUnaryCall;
  DeleteJobs(argument: _synod_v1_DeleteJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteJobsResponse__Output>): grpc.ClientUnaryCall;
  DeleteJobs(argument: _synod_v1_DeleteJobsRequest, callback: grpc.requestCallback<_synod_v1_DeleteJobsResponse__Output>): grpc.ClientUnaryCall;
  deleteJobs(argument: _synod_v1_DeleteJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteJobsResponse__Output>): grpc.ClientUnaryCall;
  deleteJobs(argument: _synod_v1_DeleteJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_DeleteJobsResponse__Output>): grpc.ClientUnaryCall;
  deleteJobs(argument: _synod_v1_DeleteJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_DeleteJobsResponse__Output>): grpc.ClientUnaryCall;
  deleteJobs(argument: _synod_v1_DeleteJobsRequest, callback: grpc.requestCallback<_synod_v1_DeleteJobsResponse__Output>): grpc.ClientUnaryCall;
  
  ExplainJob(argument: _synod_v1_ExplainJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ExplainJobResponse__Output>): grpc.ClientUnaryCall;
  ExplainJob(argument: _synod_v1_ExplainJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ExplainJobResponse__Output>): grpc.ClientUnaryCall;
  ExplainJob(argument: _synod_v1_ExplainJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ExplainJobResponse__Output>): grpc.ClientUnaryCall;
  ExplainJob(argument: _synod_v1_ExplainJobRequest, callback: grpc.requestCallback<_synod_v1_ExplainJobResponse__Output>): grpc.ClientUnaryCall;
  explainJob(argument: _synod_v1_ExplainJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ExplainJobResponse__Output>): grpc.ClientUnaryCall;
  explainJob(argument: _synod_v1_ExplainJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ExplainJobResponse__Output>): grpc.ClientUnaryCall;
  explainJob(argument: _synod_v1_ExplainJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ExplainJobResponse__Output>): grpc.ClientUnaryCall;
  explainJob(argument: _synod_v1_ExplainJobRequest, callback: grpc.requestCallback<_synod_v1_ExplainJobResponse__Output>): grpc.ClientUnaryCall;
  
  GetJob(argument: _synod_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetJobResponse__Output>): grpc.ClientUnaryCall;
  GetJob(argument: _synod_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetJobResponse__Output>): grpc.ClientUnaryCall;
  GetJob(argument: _synod_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetJobResponse__Output>): grpc.ClientUnaryCall;
  GetJob(argument: _synod_v1_GetJobRequest, callback: grpc.requestCallback<_synod_v1_GetJobResponse__Output>): grpc.ClientUnaryCall;
  getJob(argument: _synod_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetJobResponse__Output>): grpc.ClientUnaryCall;
  getJob(argument: _synod_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetJobResponse__Output>): grpc.ClientUnaryCall;
  getJob(argument: _synod_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetJobResponse__Output>): grpc.ClientUnaryCall;
  getJob(argument: _synod_v1_GetJobRequest, callback: grpc.requestCallback<_synod_v1_GetJobResponse__Output>): grpc.ClientUnaryCall;
  
  GetJobLines(argument: _synod_v1_GetJobLinesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetJobLinesResponse__Output>): grpc.ClientUnaryCall;
  GetJobLines(argument: _synod_v1_GetJobLinesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetJobLinesResponse__Output>): grpc.ClientUnaryCall;
  GetJobLines(argument: _synod_v1_GetJobLinesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetJobLinesResponse__Output>): grpc.ClientUnaryCall;
  GetJobLines(argument: _synod_v1_GetJobLinesRequest, callback: grpc.requestCallback<_synod_v1_GetJobLinesResponse__Output>): grpc.ClientUnaryCall;
  getJobLines(argument: _synod_v1_GetJobLinesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetJobLinesResponse__Output>): grpc.ClientUnaryCall;
  getJobLines(argument: _synod_v1_GetJobLinesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetJobLinesResponse__Output>): grpc.ClientUnaryCall;
  getJobLines(argument: _synod_v1_GetJobLinesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetJobLinesResponse__Output>): grpc.ClientUnaryCall;
  getJobLines(argument: _synod_v1_GetJobLinesRequest, callback: grpc.requestCallback<_synod_v1_GetJobLinesResponse__Output>): grpc.ClientUnaryCall;
  
  GetJobLogs(argument: _synod_v1_GetJobLogsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_GetJobLogsResponse__Output>;
  GetJobLogs(argument: _synod_v1_GetJobLogsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_GetJobLogsResponse__Output>;
  getJobLogs(argument: _synod_v1_GetJobLogsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_GetJobLogsResponse__Output>;
  getJobLogs(argument: _synod_v1_GetJobLogsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_GetJobLogsResponse__Output>;
  
  GetJobTimeline(argument: _synod_v1_GetJobTimelineRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetJobTimelineResponse__Output>): grpc.ClientUnaryCall;
  GetJobTimeline(argument: _synod_v1_GetJobTimelineRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetJobTimelineResponse__Output>): grpc.ClientUnaryCall;
  GetJobTimeline(argument: _synod_v1_GetJobTimelineRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetJobTimelineResponse__Output>): grpc.ClientUnaryCall;
  GetJobTimeline(argument: _synod_v1_GetJobTimelineRequest, callback: grpc.requestCallback<_synod_v1_GetJobTimelineResponse__Output>): grpc.ClientUnaryCall;
  getJobTimeline(argument: _synod_v1_GetJobTimelineRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetJobTimelineResponse__Output>): grpc.ClientUnaryCall;
  getJobTimeline(argument: _synod_v1_GetJobTimelineRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetJobTimelineResponse__Output>): grpc.ClientUnaryCall;
  getJobTimeline(argument: _synod_v1_GetJobTimelineRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetJobTimelineResponse__Output>): grpc.ClientUnaryCall;
  getJobTimeline(argument: _synod_v1_GetJobTimelineRequest, callback: grpc.requestCallback<_synod_v1_GetJobTimelineResponse__Output>): grpc.ClientUnaryCall;
  
  GetStats(argument: _synod_v1_GetStatsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetStatsResponse__Output>): grpc.ClientUnaryCall;
  GetStats(argument: _synod_v1_GetStatsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetStatsResponse__Output>): grpc.ClientUnaryCall;
  GetStats(argument: _synod_v1_GetStatsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetStatsResponse__Output>): grpc.ClientUnaryCall;
  GetStats(argument: _synod_v1_GetStatsRequest, callback: grpc.requestCallback<_synod_v1_GetStatsResponse__Output>): grpc.ClientUnaryCall;
  getStats(argument: _synod_v1_GetStatsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetStatsResponse__Output>): grpc.ClientUnaryCall;
  getStats(argument: _synod_v1_GetStatsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetStatsResponse__Output>): grpc.ClientUnaryCall;
  getStats(argument: _synod_v1_GetStatsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetStatsResponse__Output>): grpc.ClientUnaryCall;
  getStats(argument: _synod_v1_GetStatsRequest, callback: grpc.requestCallback<_synod_v1_GetStatsResponse__Output>): grpc.ClientUnaryCall;
  
  GetStepNeeds(argument: _synod_v1_GetStepNeedsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetStepNeedsResponse__Output>): grpc.ClientUnaryCall;
  GetStepNeeds(argument: _synod_v1_GetStepNeedsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetStepNeedsResponse__Output>): grpc.ClientUnaryCall;
  GetStepNeeds(argument: _synod_v1_GetStepNeedsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetStepNeedsResponse__Output>): grpc.ClientUnaryCall;
  GetStepNeeds(argument: _synod_v1_GetStepNeedsRequest, callback: grpc.requestCallback<_synod_v1_GetStepNeedsResponse__Output>): grpc.ClientUnaryCall;
  getStepNeeds(argument: _synod_v1_GetStepNeedsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetStepNeedsResponse__Output>): grpc.ClientUnaryCall;
  getStepNeeds(argument: _synod_v1_GetStepNeedsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetStepNeedsResponse__Output>): grpc.ClientUnaryCall;
  getStepNeeds(argument: _synod_v1_GetStepNeedsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetStepNeedsResponse__Output>): grpc.ClientUnaryCall;
  getStepNeeds(argument: _synod_v1_GetStepNeedsRequest, callback: grpc.requestCallback<_synod_v1_GetStepNeedsResponse__Output>): grpc.ClientUnaryCall;
  
  GetTaskMap(argument: _synod_v1_GetTaskMapRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetTaskMapResponse__Output>): grpc.ClientUnaryCall;
  GetTaskMap(argument: _synod_v1_GetTaskMapRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetTaskMapResponse__Output>): grpc.ClientUnaryCall;
  GetTaskMap(argument: _synod_v1_GetTaskMapRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetTaskMapResponse__Output>): grpc.ClientUnaryCall;
  GetTaskMap(argument: _synod_v1_GetTaskMapRequest, callback: grpc.requestCallback<_synod_v1_GetTaskMapResponse__Output>): grpc.ClientUnaryCall;
  getTaskMap(argument: _synod_v1_GetTaskMapRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetTaskMapResponse__Output>): grpc.ClientUnaryCall;
  getTaskMap(argument: _synod_v1_GetTaskMapRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_GetTaskMapResponse__Output>): grpc.ClientUnaryCall;
  getTaskMap(argument: _synod_v1_GetTaskMapRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_GetTaskMapResponse__Output>): grpc.ClientUnaryCall;
  getTaskMap(argument: _synod_v1_GetTaskMapRequest, callback: grpc.requestCallback<_synod_v1_GetTaskMapResponse__Output>): grpc.ClientUnaryCall;
  
  ListJobs(argument: _synod_v1_ListJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  ListJobs(argument: _synod_v1_ListJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  ListJobs(argument: _synod_v1_ListJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  ListJobs(argument: _synod_v1_ListJobsRequest, callback: grpc.requestCallback<_synod_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  listJobs(argument: _synod_v1_ListJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  listJobs(argument: _synod_v1_ListJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  listJobs(argument: _synod_v1_ListJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  listJobs(argument: _synod_v1_ListJobsRequest, callback: grpc.requestCallback<_synod_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  
  ListStuckJobs(argument: _synod_v1_ListStuckJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListStuckJobsResponse__Output>): grpc.ClientUnaryCall;
  ListStuckJobs(argument: _synod_v1_ListStuckJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListStuckJobsResponse__Output>): grpc.ClientUnaryCall;
  ListStuckJobs(argument: _synod_v1_ListStuckJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListStuckJobsResponse__Output>): grpc.ClientUnaryCall;
  ListStuckJobs(argument: _synod_v1_ListStuckJobsRequest, callback: grpc.requestCallback<_synod_v1_ListStuckJobsResponse__Output>): grpc.ClientUnaryCall;
  listStuckJobs(argument: _synod_v1_ListStuckJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListStuckJobsResponse__Output>): grpc.ClientUnaryCall;
  listStuckJobs(argument: _synod_v1_ListStuckJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListStuckJobsResponse__Output>): grpc.ClientUnaryCall;
  listStuckJobs(argument: _synod_v1_ListStuckJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListStuckJobsResponse__Output>): grpc.ClientUnaryCall;
  listStuckJobs(argument: _synod_v1_ListStuckJobsRequest, callback: grpc.requestCallback<_synod_v1_ListStuckJobsResponse__Output>): grpc.ClientUnaryCall;
  
  ListWaitingSteps(argument: _synod_v1_ListWaitingStepsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  ListWaitingSteps(argument: _synod_v1_ListWaitingStepsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  ListWaitingSteps(argument: _synod_v1_ListWaitingStepsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  ListWaitingSteps(argument: _synod_v1_ListWaitingStepsRequest, callback: grpc.requestCallback<_synod_v1_ListWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  listWaitingSteps(argument: _synod_v1_ListWaitingStepsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  listWaitingSteps(argument: _synod_v1_ListWaitingStepsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ListWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  listWaitingSteps(argument: _synod_v1_ListWaitingStepsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ListWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  listWaitingSteps(argument: _synod_v1_ListWaitingStepsRequest, callback: grpc.requestCallback<_synod_v1_ListWaitingStepsResponse__Output>): grpc.ClientUnaryCall;
  
  PlanJobs(argument: _synod_v1_PlanJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PlanJobsResponse__Output>): grpc.ClientUnaryCall;
  PlanJobs(argument: _synod_v1_PlanJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_PlanJobsResponse__Output>): grpc.ClientUnaryCall;
  PlanJobs(argument: _synod_v1_PlanJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PlanJobsResponse__Output>): grpc.ClientUnaryCall;
  PlanJobs(argument: _synod_v1_PlanJobsRequest, callback: grpc.requestCallback<_synod_v1_PlanJobsResponse__Output>): grpc.ClientUnaryCall;
  planJobs(argument: _synod_v1_PlanJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PlanJobsResponse__Output>): grpc.ClientUnaryCall;
  planJobs(argument: _synod_v1_PlanJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_PlanJobsResponse__Output>): grpc.ClientUnaryCall;
  planJobs(argument: _synod_v1_PlanJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_PlanJobsResponse__Output>): grpc.ClientUnaryCall;
  planJobs(argument: _synod_v1_PlanJobsRequest, callback: grpc.requestCallback<_synod_v1_PlanJobsResponse__Output>): grpc.ClientUnaryCall;
  
  ResubmitJob(argument: _synod_v1_ResubmitJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResubmitJobResponse__Output>): grpc.ClientUnaryCall;
  ResubmitJob(argument: _synod_v1_ResubmitJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ResubmitJobResponse__Output>): grpc.ClientUnaryCall;
  ResubmitJob(argument: _synod_v1_ResubmitJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResubmitJobResponse__Output>): grpc.ClientUnaryCall;
  ResubmitJob(argument: _synod_v1_ResubmitJobRequest, callback: grpc.requestCallback<_synod_v1_ResubmitJobResponse__Output>): grpc.ClientUnaryCall;
  resubmitJob(argument: _synod_v1_ResubmitJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResubmitJobResponse__Output>): grpc.ClientUnaryCall;
  resubmitJob(argument: _synod_v1_ResubmitJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_ResubmitJobResponse__Output>): grpc.ClientUnaryCall;
  resubmitJob(argument: _synod_v1_ResubmitJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_ResubmitJobResponse__Output>): grpc.ClientUnaryCall;
  resubmitJob(argument: _synod_v1_ResubmitJobRequest, callback: grpc.requestCallback<_synod_v1_ResubmitJobResponse__Output>): grpc.ClientUnaryCall;
  
  RetryJob(argument: _synod_v1_RetryJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RetryJobResponse__Output>): grpc.ClientUnaryCall;
  RetryJob(argument: _synod_v1_RetryJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RetryJobResponse__Output>): grpc.ClientUnaryCall;
  RetryJob(argument: _synod_v1_RetryJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RetryJobResponse__Output>): grpc.ClientUnaryCall;
  RetryJob(argument: _synod_v1_RetryJobRequest, callback: grpc.requestCallback<_synod_v1_RetryJobResponse__Output>): grpc.ClientUnaryCall;
  retryJob(argument: _synod_v1_RetryJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RetryJobResponse__Output>): grpc.ClientUnaryCall;
  retryJob(argument: _synod_v1_RetryJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RetryJobResponse__Output>): grpc.ClientUnaryCall;
  retryJob(argument: _synod_v1_RetryJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RetryJobResponse__Output>): grpc.ClientUnaryCall;
  retryJob(argument: _synod_v1_RetryJobRequest, callback: grpc.requestCallback<_synod_v1_RetryJobResponse__Output>): grpc.ClientUnaryCall;
  
  RetryJobs(argument: _synod_v1_RetryJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RetryJobsResponse__Output>): grpc.ClientUnaryCall;
  RetryJobs(argument: _synod_v1_RetryJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RetryJobsResponse__Output>): grpc.ClientUnaryCall;
  RetryJobs(argument: _synod_v1_RetryJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RetryJobsResponse__Output>): grpc.ClientUnaryCall;
  RetryJobs(argument: _synod_v1_RetryJobsRequest, callback: grpc.requestCallback<_synod_v1_RetryJobsResponse__Output>): grpc.ClientUnaryCall;
  retryJobs(argument: _synod_v1_RetryJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RetryJobsResponse__Output>): grpc.ClientUnaryCall;
  retryJobs(argument: _synod_v1_RetryJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_RetryJobsResponse__Output>): grpc.ClientUnaryCall;
  retryJobs(argument: _synod_v1_RetryJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_RetryJobsResponse__Output>): grpc.ClientUnaryCall;
  retryJobs(argument: _synod_v1_RetryJobsRequest, callback: grpc.requestCallback<_synod_v1_RetryJobsResponse__Output>): grpc.ClientUnaryCall;
  
  SendMessage(argument: _synod_v1_SendMessageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SendMessageResponse__Output>): grpc.ClientUnaryCall;
  SendMessage(argument: _synod_v1_SendMessageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SendMessageResponse__Output>): grpc.ClientUnaryCall;
  SendMessage(argument: _synod_v1_SendMessageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SendMessageResponse__Output>): grpc.ClientUnaryCall;
  SendMessage(argument: _synod_v1_SendMessageRequest, callback: grpc.requestCallback<_synod_v1_SendMessageResponse__Output>): grpc.ClientUnaryCall;
  sendMessage(argument: _synod_v1_SendMessageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SendMessageResponse__Output>): grpc.ClientUnaryCall;
  sendMessage(argument: _synod_v1_SendMessageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SendMessageResponse__Output>): grpc.ClientUnaryCall;
  sendMessage(argument: _synod_v1_SendMessageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SendMessageResponse__Output>): grpc.ClientUnaryCall;
  sendMessage(argument: _synod_v1_SendMessageRequest, callback: grpc.requestCallback<_synod_v1_SendMessageResponse__Output>): grpc.ClientUnaryCall;
  
  SignalJob(argument: _synod_v1_SignalJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SignalJobResponse__Output>): grpc.ClientUnaryCall;
  SignalJob(argument: _synod_v1_SignalJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SignalJobResponse__Output>): grpc.ClientUnaryCall;
  SignalJob(argument: _synod_v1_SignalJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SignalJobResponse__Output>): grpc.ClientUnaryCall;
  SignalJob(argument: _synod_v1_SignalJobRequest, callback: grpc.requestCallback<_synod_v1_SignalJobResponse__Output>): grpc.ClientUnaryCall;
  signalJob(argument: _synod_v1_SignalJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SignalJobResponse__Output>): grpc.ClientUnaryCall;
  signalJob(argument: _synod_v1_SignalJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SignalJobResponse__Output>): grpc.ClientUnaryCall;
  signalJob(argument: _synod_v1_SignalJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SignalJobResponse__Output>): grpc.ClientUnaryCall;
  signalJob(argument: _synod_v1_SignalJobRequest, callback: grpc.requestCallback<_synod_v1_SignalJobResponse__Output>): grpc.ClientUnaryCall;
  
  SubmitJob(argument: _synod_v1_SubmitJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SubmitJobResponse__Output>): grpc.ClientUnaryCall;
  SubmitJob(argument: _synod_v1_SubmitJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SubmitJobResponse__Output>): grpc.ClientUnaryCall;
  SubmitJob(argument: _synod_v1_SubmitJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SubmitJobResponse__Output>): grpc.ClientUnaryCall;
  SubmitJob(argument: _synod_v1_SubmitJobRequest, callback: grpc.requestCallback<_synod_v1_SubmitJobResponse__Output>): grpc.ClientUnaryCall;
  submitJob(argument: _synod_v1_SubmitJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SubmitJobResponse__Output>): grpc.ClientUnaryCall;
  submitJob(argument: _synod_v1_SubmitJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SubmitJobResponse__Output>): grpc.ClientUnaryCall;
  submitJob(argument: _synod_v1_SubmitJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SubmitJobResponse__Output>): grpc.ClientUnaryCall;
  submitJob(argument: _synod_v1_SubmitJobRequest, callback: grpc.requestCallback<_synod_v1_SubmitJobResponse__Output>): grpc.ClientUnaryCall;
  
  SubmitJobs(argument: _synod_v1_SubmitJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SubmitJobsResponse__Output>): grpc.ClientUnaryCall;
  SubmitJobs(argument: _synod_v1_SubmitJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SubmitJobsResponse__Output>): grpc.ClientUnaryCall;
  SubmitJobs(argument: _synod_v1_SubmitJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SubmitJobsResponse__Output>): grpc.ClientUnaryCall;
  SubmitJobs(argument: _synod_v1_SubmitJobsRequest, callback: grpc.requestCallback<_synod_v1_SubmitJobsResponse__Output>): grpc.ClientUnaryCall;
  submitJobs(argument: _synod_v1_SubmitJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SubmitJobsResponse__Output>): grpc.ClientUnaryCall;
  submitJobs(argument: _synod_v1_SubmitJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_synod_v1_SubmitJobsResponse__Output>): grpc.ClientUnaryCall;
  submitJobs(argument: _synod_v1_SubmitJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_synod_v1_SubmitJobsResponse__Output>): grpc.ClientUnaryCall;
  submitJobs(argument: _synod_v1_SubmitJobsRequest, callback: grpc.requestCallback<_synod_v1_SubmitJobsResponse__Output>): grpc.ClientUnaryCall;
  
  SubmitStream(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_synod_v1_SubmitStreamRequest, _synod_v1_SubmitStreamResponse__Output>;
  SubmitStream(options?: grpc.CallOptions): grpc.ClientDuplexStream<_synod_v1_SubmitStreamRequest, _synod_v1_SubmitStreamResponse__Output>;
  submitStream(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_synod_v1_SubmitStreamRequest, _synod_v1_SubmitStreamResponse__Output>;
  submitStream(options?: grpc.CallOptions): grpc.ClientDuplexStream<_synod_v1_SubmitStreamRequest, _synod_v1_SubmitStreamResponse__Output>;
  
  WatchEvents(argument: _synod_v1_WatchEventsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_WatchEventsResponse__Output>;
  WatchEvents(argument: _synod_v1_WatchEventsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_WatchEventsResponse__Output>;
  watchEvents(argument: _synod_v1_WatchEventsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_WatchEventsResponse__Output>;
  watchEvents(argument: _synod_v1_WatchEventsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_synod_v1_WatchEventsResponse__Output>;
  
}

export interface JobServiceHandlers extends grpc.UntypedServiceImplementation {
  CancelJob: grpc.handleUnaryCall<_synod_v1_CancelJobRequest__Output, _synod_v1_CancelJobResponse>;
  
  CancelJobs: grpc.handleUnaryCall<_synod_v1_CancelJobsRequest__Output, _synod_v1_CancelJobsResponse>;
  
  ChangeJob: grpc.handleUnaryCall<_synod_v1_ChangeJobRequest__Output, _synod_v1_ChangeJobResponse>;
  
  ChangeJobs: grpc.handleUnaryCall<_synod_v1_ChangeJobsRequest__Output, _synod_v1_ChangeJobsResponse>;
  
  CheckFence: grpc.handleUnaryCall<_synod_v1_CheckFenceRequest__Output, _synod_v1_CheckFenceResponse>;
  
  CountJobs: grpc.handleUnaryCall<_synod_v1_CountJobsRequest__Output, _synod_v1_CountJobsResponse>;
  
  CountQueuedJobs: grpc.handleUnaryCall<_synod_v1_CountQueuedJobsRequest__Output, _synod_v1_CountQueuedJobsResponse>;
  
  CountWaitingSteps: grpc.handleUnaryCall<_synod_v1_CountWaitingStepsRequest__Output, _synod_v1_CountWaitingStepsResponse>;
  
  DeleteJob: grpc.handleUnaryCall<_synod_v1_DeleteJobRequest__Output, _synod_v1_DeleteJobResponse>;
  
  DeleteJobs: grpc.handleUnaryCall<_synod_v1_DeleteJobsRequest__Output, _synod_v1_DeleteJobsResponse>;
  
  ExplainJob: grpc.handleUnaryCall<_synod_v1_ExplainJobRequest__Output, _synod_v1_ExplainJobResponse>;
  
  GetJob: grpc.handleUnaryCall<_synod_v1_GetJobRequest__Output, _synod_v1_GetJobResponse>;
  
  GetJobLines: grpc.handleUnaryCall<_synod_v1_GetJobLinesRequest__Output, _synod_v1_GetJobLinesResponse>;
  
  GetJobLogs: grpc.handleServerStreamingCall<_synod_v1_GetJobLogsRequest__Output, _synod_v1_GetJobLogsResponse>;
  
  GetJobTimeline: grpc.handleUnaryCall<_synod_v1_GetJobTimelineRequest__Output, _synod_v1_GetJobTimelineResponse>;
  
  GetStats: grpc.handleUnaryCall<_synod_v1_GetStatsRequest__Output, _synod_v1_GetStatsResponse>;
  
  GetStepNeeds: grpc.handleUnaryCall<_synod_v1_GetStepNeedsRequest__Output, _synod_v1_GetStepNeedsResponse>;
  
  GetTaskMap: grpc.handleUnaryCall<_synod_v1_GetTaskMapRequest__Output, _synod_v1_GetTaskMapResponse>;
  
  ListJobs: grpc.handleUnaryCall<_synod_v1_ListJobsRequest__Output, _synod_v1_ListJobsResponse>;
  
  ListStuckJobs: grpc.handleUnaryCall<_synod_v1_ListStuckJobsRequest__Output, _synod_v1_ListStuckJobsResponse>;
  
  ListWaitingSteps: grpc.handleUnaryCall<_synod_v1_ListWaitingStepsRequest__Output, _synod_v1_ListWaitingStepsResponse>;
  
  PlanJobs: grpc.handleUnaryCall<_synod_v1_PlanJobsRequest__Output, _synod_v1_PlanJobsResponse>;
  
  ResubmitJob: grpc.handleUnaryCall<_synod_v1_ResubmitJobRequest__Output, _synod_v1_ResubmitJobResponse>;
  
  RetryJob: grpc.handleUnaryCall<_synod_v1_RetryJobRequest__Output, _synod_v1_RetryJobResponse>;
  
  RetryJobs: grpc.handleUnaryCall<_synod_v1_RetryJobsRequest__Output, _synod_v1_RetryJobsResponse>;
  
  SendMessage: grpc.handleUnaryCall<_synod_v1_SendMessageRequest__Output, _synod_v1_SendMessageResponse>;
  
  SignalJob: grpc.handleUnaryCall<_synod_v1_SignalJobRequest__Output, _synod_v1_SignalJobResponse>;
  
  SubmitJob: grpc.handleUnaryCall<_synod_v1_SubmitJobRequest__Output, _synod_v1_SubmitJobResponse>;
  
  SubmitJobs: grpc.handleUnaryCall<_synod_v1_SubmitJobsRequest__Output, _synod_v1_SubmitJobsResponse>;
  
  SubmitStream: grpc.handleBidiStreamingCall<_synod_v1_SubmitStreamRequest__Output, _synod_v1_SubmitStreamResponse>;
  
  WatchEvents: grpc.handleServerStreamingCall<_synod_v1_WatchEventsRequest__Output, _synod_v1_WatchEventsResponse>;
  
}

export interface JobServiceDefinition extends grpc.ServiceDefinition {
  CancelJob: MethodDefinition<_synod_v1_CancelJobRequest, _synod_v1_CancelJobResponse, _synod_v1_CancelJobRequest__Output, _synod_v1_CancelJobResponse__Output>
  CancelJobs: MethodDefinition<_synod_v1_CancelJobsRequest, _synod_v1_CancelJobsResponse, _synod_v1_CancelJobsRequest__Output, _synod_v1_CancelJobsResponse__Output>
  ChangeJob: MethodDefinition<_synod_v1_ChangeJobRequest, _synod_v1_ChangeJobResponse, _synod_v1_ChangeJobRequest__Output, _synod_v1_ChangeJobResponse__Output>
  ChangeJobs: MethodDefinition<_synod_v1_ChangeJobsRequest, _synod_v1_ChangeJobsResponse, _synod_v1_ChangeJobsRequest__Output, _synod_v1_ChangeJobsResponse__Output>
  CheckFence: MethodDefinition<_synod_v1_CheckFenceRequest, _synod_v1_CheckFenceResponse, _synod_v1_CheckFenceRequest__Output, _synod_v1_CheckFenceResponse__Output>
  CountJobs: MethodDefinition<_synod_v1_CountJobsRequest, _synod_v1_CountJobsResponse, _synod_v1_CountJobsRequest__Output, _synod_v1_CountJobsResponse__Output>
  CountQueuedJobs: MethodDefinition<_synod_v1_CountQueuedJobsRequest, _synod_v1_CountQueuedJobsResponse, _synod_v1_CountQueuedJobsRequest__Output, _synod_v1_CountQueuedJobsResponse__Output>
  CountWaitingSteps: MethodDefinition<_synod_v1_CountWaitingStepsRequest, _synod_v1_CountWaitingStepsResponse, _synod_v1_CountWaitingStepsRequest__Output, _synod_v1_CountWaitingStepsResponse__Output>
  DeleteJob: MethodDefinition<_synod_v1_DeleteJobRequest, _synod_v1_DeleteJobResponse, _synod_v1_DeleteJobRequest__Output, _synod_v1_DeleteJobResponse__Output>
  DeleteJobs: MethodDefinition<_synod_v1_DeleteJobsRequest, _synod_v1_DeleteJobsResponse, _synod_v1_DeleteJobsRequest__Output, _synod_v1_DeleteJobsResponse__Output>
  ExplainJob: MethodDefinition<_synod_v1_ExplainJobRequest, _synod_v1_ExplainJobResponse, _synod_v1_ExplainJobRequest__Output, _synod_v1_ExplainJobResponse__Output>
  GetJob: MethodDefinition<_synod_v1_GetJobRequest, _synod_v1_GetJobResponse, _synod_v1_GetJobRequest__Output, _synod_v1_GetJobResponse__Output>
  GetJobLines: MethodDefinition<_synod_v1_GetJobLinesRequest, _synod_v1_GetJobLinesResponse, _synod_v1_GetJobLinesRequest__Output, _synod_v1_GetJobLinesResponse__Output>
  GetJobLogs: MethodDefinition<_synod_v1_GetJobLogsRequest, _synod_v1_GetJobLogsResponse, _synod_v1_GetJobLogsRequest__Output, _synod_v1_GetJobLogsResponse__Output>
  GetJobTimeline: MethodDefinition<_synod_v1_GetJobTimelineRequest, _synod_v1_GetJobTimelineResponse, _synod_v1_GetJobTimelineRequest__Output, _synod_v1_GetJobTimelineResponse__Output>
  GetStats: MethodDefinition<_synod_v1_GetStatsRequest, _synod_v1_GetStatsResponse, _synod_v1_GetStatsRequest__Output, _synod_v1_GetStatsResponse__Output>
  GetStepNeeds: MethodDefinition<_synod_v1_GetStepNeedsRequest, _synod_v1_GetStepNeedsResponse, _synod_v1_GetStepNeedsRequest__Output, _synod_v1_GetStepNeedsResponse__Output>
  GetTaskMap: MethodDefinition<_synod_v1_GetTaskMapRequest, _synod_v1_GetTaskMapResponse, _synod_v1_GetTaskMapRequest__Output, _synod_v1_GetTaskMapResponse__Output>
  ListJobs: MethodDefinition<_synod_v1_ListJobsRequest, _synod_v1_ListJobsResponse, _synod_v1_ListJobsRequest__Output, _synod_v1_ListJobsResponse__Output>
  ListStuckJobs: MethodDefinition<_synod_v1_ListStuckJobsRequest, _synod_v1_ListStuckJobsResponse, _synod_v1_ListStuckJobsRequest__Output, _synod_v1_ListStuckJobsResponse__Output>
  ListWaitingSteps: MethodDefinition<_synod_v1_ListWaitingStepsRequest, _synod_v1_ListWaitingStepsResponse, _synod_v1_ListWaitingStepsRequest__Output, _synod_v1_ListWaitingStepsResponse__Output>
  PlanJobs: MethodDefinition<_synod_v1_PlanJobsRequest, _synod_v1_PlanJobsResponse, _synod_v1_PlanJobsRequest__Output, _synod_v1_PlanJobsResponse__Output>
  ResubmitJob: MethodDefinition<_synod_v1_ResubmitJobRequest, _synod_v1_ResubmitJobResponse, _synod_v1_ResubmitJobRequest__Output, _synod_v1_ResubmitJobResponse__Output>
  RetryJob: MethodDefinition<_synod_v1_RetryJobRequest, _synod_v1_RetryJobResponse, _synod_v1_RetryJobRequest__Output, _synod_v1_RetryJobResponse__Output>
  RetryJobs: MethodDefinition<_synod_v1_RetryJobsRequest, _synod_v1_RetryJobsResponse, _synod_v1_RetryJobsRequest__Output, _synod_v1_RetryJobsResponse__Output>
  SendMessage: MethodDefinition<_synod_v1_SendMessageRequest, _synod_v1_SendMessageResponse, _synod_v1_SendMessageRequest__Output, _synod_v1_SendMessageResponse__Output>
  SignalJob: MethodDefinition<_synod_v1_SignalJobRequest, _synod_v1_SignalJobResponse, _synod_v1_SignalJobRequest__Output, _synod_v1_SignalJobResponse__Output>
  SubmitJob: MethodDefinition<_synod_v1_SubmitJobRequest, _synod_v1_SubmitJobResponse, _synod_v1_SubmitJobRequest__Output, _synod_v1_SubmitJobResponse__Output>
  SubmitJobs: MethodDefinition<_synod_v1_SubmitJobsRequest, _synod_v1_SubmitJobsResponse, _synod_v1_SubmitJobsRequest__Output, _synod_v1_SubmitJobsResponse__Output>
  SubmitStream: MethodDefinition<_synod_v1_SubmitStreamRequest, _synod_v1_SubmitStreamResponse, _synod_v1_SubmitStreamRequest__Output, _synod_v1_SubmitStreamResponse__Output>
  WatchEvents: MethodDefinition<_synod_v1_WatchEventsRequest, _synod_v1_WatchEventsResponse, _synod_v1_WatchEventsRequest__Output, _synod_v1_WatchEventsResponse__Output>
}
