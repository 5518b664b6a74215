import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { Any as _google_protobuf_Any, Any__Output as _google_protobuf_Any__Output } from './google/protobuf/Any.js';
import type { Status as _google_rpc_Status, Status__Output as _google_rpc_Status__Output } from './google/rpc/Status.js';
import type { ArraySpec as _synod_v1_ArraySpec, ArraySpec__Output as _synod_v1_ArraySpec__Output } from './synod/v1/ArraySpec.js';
import type { Attempt as _synod_v1_Attempt, Attempt__Output as _synod_v1_Attempt__Output } from './synod/v1/Attempt.js';
import type { AttemptPod as _synod_v1_AttemptPod, AttemptPod__Output as _synod_v1_AttemptPod__Output } from './synod/v1/AttemptPod.js';
import type { AttemptTimes as _synod_v1_AttemptTimes, AttemptTimes__Output as _synod_v1_AttemptTimes__Output } from './synod/v1/AttemptTimes.js';
import type { AwaitedRun as _synod_v1_AwaitedRun, AwaitedRun__Output as _synod_v1_AwaitedRun__Output } from './synod/v1/AwaitedRun.js';
import type { BulkResult as _synod_v1_BulkResult, BulkResult__Output as _synod_v1_BulkResult__Output } from './synod/v1/BulkResult.js';
import type { Bundle as _synod_v1_Bundle, Bundle__Output as _synod_v1_Bundle__Output } from './synod/v1/Bundle.js';
import type { CalledBy as _synod_v1_CalledBy, CalledBy__Output as _synod_v1_CalledBy__Output } from './synod/v1/CalledBy.js';
import type { CalledJob as _synod_v1_CalledJob, CalledJob__Output as _synod_v1_CalledJob__Output } from './synod/v1/CalledJob.js';
import type { CancelJobRequest as _synod_v1_CancelJobRequest, CancelJobRequest__Output as _synod_v1_CancelJobRequest__Output } from './synod/v1/CancelJobRequest.js';
import type { CancelJobResponse as _synod_v1_CancelJobResponse, CancelJobResponse__Output as _synod_v1_CancelJobResponse__Output } from './synod/v1/CancelJobResponse.js';
import type { CancelJobsRequest as _synod_v1_CancelJobsRequest, CancelJobsRequest__Output as _synod_v1_CancelJobsRequest__Output } from './synod/v1/CancelJobsRequest.js';
import type { CancelJobsResponse as _synod_v1_CancelJobsResponse, CancelJobsResponse__Output as _synod_v1_CancelJobsResponse__Output } from './synod/v1/CancelJobsResponse.js';
import type { ChangeJobRequest as _synod_v1_ChangeJobRequest, ChangeJobRequest__Output as _synod_v1_ChangeJobRequest__Output } from './synod/v1/ChangeJobRequest.js';
import type { ChangeJobResponse as _synod_v1_ChangeJobResponse, ChangeJobResponse__Output as _synod_v1_ChangeJobResponse__Output } from './synod/v1/ChangeJobResponse.js';
import type { ChangeJobsRequest as _synod_v1_ChangeJobsRequest, ChangeJobsRequest__Output as _synod_v1_ChangeJobsRequest__Output } from './synod/v1/ChangeJobsRequest.js';
import type { ChangeJobsResponse as _synod_v1_ChangeJobsResponse, ChangeJobsResponse__Output as _synod_v1_ChangeJobsResponse__Output } from './synod/v1/ChangeJobsResponse.js';
import type { CheckFenceRequest as _synod_v1_CheckFenceRequest, CheckFenceRequest__Output as _synod_v1_CheckFenceRequest__Output } from './synod/v1/CheckFenceRequest.js';
import type { CheckFenceResponse as _synod_v1_CheckFenceResponse, CheckFenceResponse__Output as _synod_v1_CheckFenceResponse__Output } from './synod/v1/CheckFenceResponse.js';
import type { CleanUp as _synod_v1_CleanUp, CleanUp__Output as _synod_v1_CleanUp__Output } from './synod/v1/CleanUp.js';
import type { CountJobsRequest as _synod_v1_CountJobsRequest, CountJobsRequest__Output as _synod_v1_CountJobsRequest__Output } from './synod/v1/CountJobsRequest.js';
import type { CountJobsResponse as _synod_v1_CountJobsResponse, CountJobsResponse__Output as _synod_v1_CountJobsResponse__Output } from './synod/v1/CountJobsResponse.js';
import type { CountQueuedJobsRequest as _synod_v1_CountQueuedJobsRequest, CountQueuedJobsRequest__Output as _synod_v1_CountQueuedJobsRequest__Output } from './synod/v1/CountQueuedJobsRequest.js';
import type { CountQueuedJobsResponse as _synod_v1_CountQueuedJobsResponse, CountQueuedJobsResponse__Output as _synod_v1_CountQueuedJobsResponse__Output } from './synod/v1/CountQueuedJobsResponse.js';
import type { CountWaitingStepsRequest as _synod_v1_CountWaitingStepsRequest, CountWaitingStepsRequest__Output as _synod_v1_CountWaitingStepsRequest__Output } from './synod/v1/CountWaitingStepsRequest.js';
import type { CountWaitingStepsResponse as _synod_v1_CountWaitingStepsResponse, CountWaitingStepsResponse__Output as _synod_v1_CountWaitingStepsResponse__Output } from './synod/v1/CountWaitingStepsResponse.js';
import type { DeleteJobRequest as _synod_v1_DeleteJobRequest, DeleteJobRequest__Output as _synod_v1_DeleteJobRequest__Output } from './synod/v1/DeleteJobRequest.js';
import type { DeleteJobResponse as _synod_v1_DeleteJobResponse, DeleteJobResponse__Output as _synod_v1_DeleteJobResponse__Output } from './synod/v1/DeleteJobResponse.js';
import type { DeleteJobsRequest as _synod_v1_DeleteJobsRequest, DeleteJobsRequest__Output as _synod_v1_DeleteJobsRequest__Output } from './synod/v1/DeleteJobsRequest.js';
import type { DeleteJobsResponse as _synod_v1_DeleteJobsResponse, DeleteJobsResponse__Output as _synod_v1_DeleteJobsResponse__Output } from './synod/v1/DeleteJobsResponse.js';
import type { Durations as _synod_v1_Durations, Durations__Output as _synod_v1_Durations__Output } from './synod/v1/Durations.js';
import type { Event as _synod_v1_Event, Event__Output as _synod_v1_Event__Output } from './synod/v1/Event.js';
import type { ExecLimits as _synod_v1_ExecLimits, ExecLimits__Output as _synod_v1_ExecLimits__Output } from './synod/v1/ExecLimits.js';
import type { ExecTask as _synod_v1_ExecTask, ExecTask__Output as _synod_v1_ExecTask__Output } from './synod/v1/ExecTask.js';
import type { ExplainJobRequest as _synod_v1_ExplainJobRequest, ExplainJobRequest__Output as _synod_v1_ExplainJobRequest__Output } from './synod/v1/ExplainJobRequest.js';
import type { ExplainJobResponse as _synod_v1_ExplainJobResponse, ExplainJobResponse__Output as _synod_v1_ExplainJobResponse__Output } from './synod/v1/ExplainJobResponse.js';
import type { GetJobLinesRequest as _synod_v1_GetJobLinesRequest, GetJobLinesRequest__Output as _synod_v1_GetJobLinesRequest__Output } from './synod/v1/GetJobLinesRequest.js';
import type { GetJobLinesResponse as _synod_v1_GetJobLinesResponse, GetJobLinesResponse__Output as _synod_v1_GetJobLinesResponse__Output } from './synod/v1/GetJobLinesResponse.js';
import type { GetJobLogsRequest as _synod_v1_GetJobLogsRequest, GetJobLogsRequest__Output as _synod_v1_GetJobLogsRequest__Output } from './synod/v1/GetJobLogsRequest.js';
import type { GetJobLogsResponse as _synod_v1_GetJobLogsResponse, GetJobLogsResponse__Output as _synod_v1_GetJobLogsResponse__Output } from './synod/v1/GetJobLogsResponse.js';
import type { GetJobRequest as _synod_v1_GetJobRequest, GetJobRequest__Output as _synod_v1_GetJobRequest__Output } from './synod/v1/GetJobRequest.js';
import type { GetJobResponse as _synod_v1_GetJobResponse, GetJobResponse__Output as _synod_v1_GetJobResponse__Output } from './synod/v1/GetJobResponse.js';
import type { GetJobTimelineRequest as _synod_v1_GetJobTimelineRequest, GetJobTimelineRequest__Output as _synod_v1_GetJobTimelineRequest__Output } from './synod/v1/GetJobTimelineRequest.js';
import type { GetJobTimelineResponse as _synod_v1_GetJobTimelineResponse, GetJobTimelineResponse__Output as _synod_v1_GetJobTimelineResponse__Output } from './synod/v1/GetJobTimelineResponse.js';
import type { GetStatsRequest as _synod_v1_GetStatsRequest, GetStatsRequest__Output as _synod_v1_GetStatsRequest__Output } from './synod/v1/GetStatsRequest.js';
import type { GetStatsResponse as _synod_v1_GetStatsResponse, GetStatsResponse__Output as _synod_v1_GetStatsResponse__Output } from './synod/v1/GetStatsResponse.js';
import type { GetStepNeedsRequest as _synod_v1_GetStepNeedsRequest, GetStepNeedsRequest__Output as _synod_v1_GetStepNeedsRequest__Output } from './synod/v1/GetStepNeedsRequest.js';
import type { GetStepNeedsResponse as _synod_v1_GetStepNeedsResponse, GetStepNeedsResponse__Output as _synod_v1_GetStepNeedsResponse__Output } from './synod/v1/GetStepNeedsResponse.js';
import type { GetTaskMapRequest as _synod_v1_GetTaskMapRequest, GetTaskMapRequest__Output as _synod_v1_GetTaskMapRequest__Output } from './synod/v1/GetTaskMapRequest.js';
import type { GetTaskMapResponse as _synod_v1_GetTaskMapResponse, GetTaskMapResponse__Output as _synod_v1_GetTaskMapResponse__Output } from './synod/v1/GetTaskMapResponse.js';
import type { HandlerConflict as _synod_v1_HandlerConflict, HandlerConflict__Output as _synod_v1_HandlerConflict__Output } from './synod/v1/HandlerConflict.js';
import type { HandlerTask as _synod_v1_HandlerTask, HandlerTask__Output as _synod_v1_HandlerTask__Output } from './synod/v1/HandlerTask.js';
import type { Hindrance as _synod_v1_Hindrance, Hindrance__Output as _synod_v1_Hindrance__Output } from './synod/v1/Hindrance.js';
import type { HttpTask as _synod_v1_HttpTask, HttpTask__Output as _synod_v1_HttpTask__Output } from './synod/v1/HttpTask.js';
import type { InnerSignal as _synod_v1_InnerSignal, InnerSignal__Output as _synod_v1_InnerSignal__Output } from './synod/v1/InnerSignal.js';
import type { Job as _synod_v1_Job, Job__Output as _synod_v1_Job__Output } from './synod/v1/Job.js';
import type { JobCount as _synod_v1_JobCount, JobCount__Output as _synod_v1_JobCount__Output } from './synod/v1/JobCount.js';
import type { JobEnd as _synod_v1_JobEnd, JobEnd__Output as _synod_v1_JobEnd__Output } from './synod/v1/JobEnd.js';
import type { JobFilter as _synod_v1_JobFilter, JobFilter__Output as _synod_v1_JobFilter__Output } from './synod/v1/JobFilter.js';
import type { JobServiceClient as _synod_v1_JobServiceClient, JobServiceDefinition as _synod_v1_JobServiceDefinition } from './synod/v1/JobService.js';
import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from './synod/v1/JobSpec.js';
import type { Journal as _synod_v1_Journal, Journal__Output as _synod_v1_Journal__Output } from './synod/v1/Journal.js';
import type { JournalEntry as _synod_v1_JournalEntry, JournalEntry__Output as _synod_v1_JournalEntry__Output } from './synod/v1/JournalEntry.js';
import type { JournalError as _synod_v1_JournalError, JournalError__Output as _synod_v1_JournalError__Output } from './synod/v1/JournalError.js';
import type { JournalRetry as _synod_v1_JournalRetry, JournalRetry__Output as _synod_v1_JournalRetry__Output } from './synod/v1/JournalRetry.js';
import type { KeepPolicy as _synod_v1_KeepPolicy, KeepPolicy__Output as _synod_v1_KeepPolicy__Output } from './synod/v1/KeepPolicy.js';
import type { KeepRule as _synod_v1_KeepRule, KeepRule__Output as _synod_v1_KeepRule__Output } from './synod/v1/KeepRule.js';
import type { KeptOutput as _synod_v1_KeptOutput, KeptOutput__Output as _synod_v1_KeptOutput__Output } from './synod/v1/KeptOutput.js';
import type { ListJobsRequest as _synod_v1_ListJobsRequest, ListJobsRequest__Output as _synod_v1_ListJobsRequest__Output } from './synod/v1/ListJobsRequest.js';
import type { ListJobsResponse as _synod_v1_ListJobsResponse, ListJobsResponse__Output as _synod_v1_ListJobsResponse__Output } from './synod/v1/ListJobsResponse.js';
import type { ListStuckJobsRequest as _synod_v1_ListStuckJobsRequest, ListStuckJobsRequest__Output as _synod_v1_ListStuckJobsRequest__Output } from './synod/v1/ListStuckJobsRequest.js';
import type { ListStuckJobsResponse as _synod_v1_ListStuckJobsResponse, ListStuckJobsResponse__Output as _synod_v1_ListStuckJobsResponse__Output } from './synod/v1/ListStuckJobsResponse.js';
import type { ListWaitingStepsRequest as _synod_v1_ListWaitingStepsRequest, ListWaitingStepsRequest__Output as _synod_v1_ListWaitingStepsRequest__Output } from './synod/v1/ListWaitingStepsRequest.js';
import type { ListWaitingStepsResponse as _synod_v1_ListWaitingStepsResponse, ListWaitingStepsResponse__Output as _synod_v1_ListWaitingStepsResponse__Output } from './synod/v1/ListWaitingStepsResponse.js';
import type { LogLine as _synod_v1_LogLine, LogLine__Output as _synod_v1_LogLine__Output } from './synod/v1/LogLine.js';
import type { LogSpan as _synod_v1_LogSpan, LogSpan__Output as _synod_v1_LogSpan__Output } from './synod/v1/LogSpan.js';
import type { LogTime as _synod_v1_LogTime, LogTime__Output as _synod_v1_LogTime__Output } from './synod/v1/LogTime.js';
import type { MailboxMessage as _synod_v1_MailboxMessage, MailboxMessage__Output as _synod_v1_MailboxMessage__Output } from './synod/v1/MailboxMessage.js';
import type { Mount as _synod_v1_Mount, Mount__Output as _synod_v1_Mount__Output } from './synod/v1/Mount.js';
import type { NeededSteps as _synod_v1_NeededSteps, NeededSteps__Output as _synod_v1_NeededSteps__Output } from './synod/v1/NeededSteps.js';
import type { NotKept as _synod_v1_NotKept, NotKept__Output as _synod_v1_NotKept__Output } from './synod/v1/NotKept.js';
import type { Outdated as _synod_v1_Outdated, Outdated__Output as _synod_v1_Outdated__Output } from './synod/v1/Outdated.js';
import type { OutdatedStep as _synod_v1_OutdatedStep, OutdatedStep__Output as _synod_v1_OutdatedStep__Output } from './synod/v1/OutdatedStep.js';
import type { Output as _synod_v1_Output, Output__Output as _synod_v1_Output__Output } from './synod/v1/Output.js';
import type { Parameter as _synod_v1_Parameter, Parameter__Output as _synod_v1_Parameter__Output } from './synod/v1/Parameter.js';
import type { Parts as _synod_v1_Parts, Parts__Output as _synod_v1_Parts__Output } from './synod/v1/Parts.js';
import type { PlacementOptions as _synod_v1_PlacementOptions, PlacementOptions__Output as _synod_v1_PlacementOptions__Output } from './synod/v1/PlacementOptions.js';
import type { PlanJobsRequest as _synod_v1_PlanJobsRequest, PlanJobsRequest__Output as _synod_v1_PlanJobsRequest__Output } from './synod/v1/PlanJobsRequest.js';
import type { PlanJobsResponse as _synod_v1_PlanJobsResponse, PlanJobsResponse__Output as _synod_v1_PlanJobsResponse__Output } from './synod/v1/PlanJobsResponse.js';
import type { PlannedJob as _synod_v1_PlannedJob, PlannedJob__Output as _synod_v1_PlannedJob__Output } from './synod/v1/PlannedJob.js';
import type { PollPolicy as _synod_v1_PollPolicy, PollPolicy__Output as _synod_v1_PollPolicy__Output } from './synod/v1/PollPolicy.js';
import type { Published as _synod_v1_Published, Published__Output as _synod_v1_Published__Output } from './synod/v1/Published.js';
import type { QuotaWait as _synod_v1_QuotaWait, QuotaWait__Output as _synod_v1_QuotaWait__Output } from './synod/v1/QuotaWait.js';
import type { Rejection as _synod_v1_Rejection, Rejection__Output as _synod_v1_Rejection__Output } from './synod/v1/Rejection.js';
import type { RemoteFile as _synod_v1_RemoteFile, RemoteFile__Output as _synod_v1_RemoteFile__Output } from './synod/v1/RemoteFile.js';
import type { ResubmitJobRequest as _synod_v1_ResubmitJobRequest, ResubmitJobRequest__Output as _synod_v1_ResubmitJobRequest__Output } from './synod/v1/ResubmitJobRequest.js';
import type { ResubmitJobResponse as _synod_v1_ResubmitJobResponse, ResubmitJobResponse__Output as _synod_v1_ResubmitJobResponse__Output } from './synod/v1/ResubmitJobResponse.js';
import type { RetryJobRequest as _synod_v1_RetryJobRequest, RetryJobRequest__Output as _synod_v1_RetryJobRequest__Output } from './synod/v1/RetryJobRequest.js';
import type { RetryJobResponse as _synod_v1_RetryJobResponse, RetryJobResponse__Output as _synod_v1_RetryJobResponse__Output } from './synod/v1/RetryJobResponse.js';
import type { RetryJobsRequest as _synod_v1_RetryJobsRequest, RetryJobsRequest__Output as _synod_v1_RetryJobsRequest__Output } from './synod/v1/RetryJobsRequest.js';
import type { RetryJobsResponse as _synod_v1_RetryJobsResponse, RetryJobsResponse__Output as _synod_v1_RetryJobsResponse__Output } from './synod/v1/RetryJobsResponse.js';
import type { RetryPlan as _synod_v1_RetryPlan, RetryPlan__Output as _synod_v1_RetryPlan__Output } from './synod/v1/RetryPlan.js';
import type { RetryPolicy as _synod_v1_RetryPolicy, RetryPolicy__Output as _synod_v1_RetryPolicy__Output } from './synod/v1/RetryPolicy.js';
import type { SendMessageRequest as _synod_v1_SendMessageRequest, SendMessageRequest__Output as _synod_v1_SendMessageRequest__Output } from './synod/v1/SendMessageRequest.js';
import type { SendMessageResponse as _synod_v1_SendMessageResponse, SendMessageResponse__Output as _synod_v1_SendMessageResponse__Output } from './synod/v1/SendMessageResponse.js';
import type { Signal as _synod_v1_Signal, Signal__Output as _synod_v1_Signal__Output } from './synod/v1/Signal.js';
import type { SignalJobRequest as _synod_v1_SignalJobRequest, SignalJobRequest__Output as _synod_v1_SignalJobRequest__Output } from './synod/v1/SignalJobRequest.js';
import type { SignalJobResponse as _synod_v1_SignalJobResponse, SignalJobResponse__Output as _synod_v1_SignalJobResponse__Output } from './synod/v1/SignalJobResponse.js';
import type { SkippedJob as _synod_v1_SkippedJob, SkippedJob__Output as _synod_v1_SkippedJob__Output } from './synod/v1/SkippedJob.js';
import type { StatsPoint as _synod_v1_StatsPoint, StatsPoint__Output as _synod_v1_StatsPoint__Output } from './synod/v1/StatsPoint.js';
import type { StatusRange as _synod_v1_StatusRange, StatusRange__Output as _synod_v1_StatusRange__Output } from './synod/v1/StatusRange.js';
import type { Step as _synod_v1_Step, Step__Output as _synod_v1_Step__Output } from './synod/v1/Step.js';
import type { StepStatus as _synod_v1_StepStatus, StepStatus__Output as _synod_v1_StepStatus__Output } from './synod/v1/StepStatus.js';
import type { StepTimes as _synod_v1_StepTimes, StepTimes__Output as _synod_v1_StepTimes__Output } from './synod/v1/StepTimes.js';
import type { StoppedHandler as _synod_v1_StoppedHandler, StoppedHandler__Output as _synod_v1_StoppedHandler__Output } from './synod/v1/StoppedHandler.js';
import type { StuckJob as _synod_v1_StuckJob, StuckJob__Output as _synod_v1_StuckJob__Output } from './synod/v1/StuckJob.js';
import type { Submission as _synod_v1_Submission, Submission__Output as _synod_v1_Submission__Output } from './synod/v1/Submission.js';
import type { SubmissionAnswer as _synod_v1_SubmissionAnswer, SubmissionAnswer__Output as _synod_v1_SubmissionAnswer__Output } from './synod/v1/SubmissionAnswer.js';
import type { SubmitJobRequest as _synod_v1_SubmitJobRequest, SubmitJobRequest__Output as _synod_v1_SubmitJobRequest__Output } from './synod/v1/SubmitJobRequest.js';
import type { SubmitJobResponse as _synod_v1_SubmitJobResponse, SubmitJobResponse__Output as _synod_v1_SubmitJobResponse__Output } from './synod/v1/SubmitJobResponse.js';
import type { SubmitJobsRequest as _synod_v1_SubmitJobsRequest, SubmitJobsRequest__Output as _synod_v1_SubmitJobsRequest__Output } from './synod/v1/SubmitJobsRequest.js';
import type { SubmitJobsResponse as _synod_v1_SubmitJobsResponse, SubmitJobsResponse__Output as _synod_v1_SubmitJobsResponse__Output } from './synod/v1/SubmitJobsResponse.js';
import type { SubmitStreamRequest as _synod_v1_SubmitStreamRequest, SubmitStreamRequest__Output as _synod_v1_SubmitStreamRequest__Output } from './synod/v1/SubmitStreamRequest.js';
import type { SubmitStreamResponse as _synod_v1_SubmitStreamResponse, SubmitStreamResponse__Output as _synod_v1_SubmitStreamResponse__Output } from './synod/v1/SubmitStreamResponse.js';
import type { TaskRange as _synod_v1_TaskRange, TaskRange__Output as _synod_v1_TaskRange__Output } from './synod/v1/TaskRange.js';
import type { Ulimit as _synod_v1_Ulimit, Ulimit__Output as _synod_v1_Ulimit__Output } from './synod/v1/Ulimit.js';
import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from './synod/v1/ValueRef.js';
import type { WaitTask as _synod_v1_WaitTask, WaitTask__Output as _synod_v1_WaitTask__Output } from './synod/v1/WaitTask.js';
import type { WatchEventsRequest as _synod_v1_WatchEventsRequest, WatchEventsRequest__Output as _synod_v1_WatchEventsRequest__Output } from './synod/v1/WatchEventsRequest.js';
import type { WatchEventsResponse as _synod_v1_WatchEventsResponse, WatchEventsResponse__Output as _synod_v1_WatchEventsResponse__Output } from './synod/v1/WatchEventsResponse.js';
import type { Winner as _synod_v1_Winner, Winner__Output as _synod_v1_Winner__Output } from './synod/v1/Winner.js';
import type { WorkerChoice as _synod_v1_WorkerChoice, WorkerChoice__Output as _synod_v1_WorkerChoice__Output } from './synod/v1/WorkerChoice.js';
import type { WorkerScore as _synod_v1_WorkerScore, WorkerScore__Output as _synod_v1_WorkerScore__Output } from './synod/v1/WorkerScore.js';
import type { WorkerSearch as _synod_v1_WorkerSearch, WorkerSearch__Output as _synod_v1_WorkerSearch__Output } from './synod/v1/WorkerSearch.js';
import type { WorkflowCorrection as _synod_v1_WorkflowCorrection, WorkflowCorrection__Output as _synod_v1_WorkflowCorrection__Output } from './synod/v1/WorkflowCorrection.js';
import type { WorkflowTask as _synod_v1_WorkflowTask, WorkflowTask__Output as _synod_v1_WorkflowTask__Output } from './synod/v1/WorkflowTask.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  google: {
    protobuf: {
      Any: MessageTypeDefinition<_google_protobuf_Any, _google_protobuf_Any__Output>
    }
    rpc: {
      Status: MessageTypeDefinition<_google_rpc_Status, _google_rpc_Status__Output>
    }
  }
  synod: {
    v1: {
      ArraySpec: MessageTypeDefinition<_synod_v1_ArraySpec, _synod_v1_ArraySpec__Output>
      Attempt: MessageTypeDefinition<_synod_v1_Attempt, _synod_v1_Attempt__Output>
      AttemptPod: MessageTypeDefinition<_synod_v1_AttemptPod, _synod_v1_AttemptPod__Output>
      AttemptState: EnumTypeDefinition
      AttemptTimes: MessageTypeDefinition<_synod_v1_AttemptTimes, _synod_v1_AttemptTimes__Output>
      AwaitedRun: MessageTypeDefinition<_synod_v1_AwaitedRun, _synod_v1_AwaitedRun__Output>
      Backoff: EnumTypeDefinition
      BulkResult: MessageTypeDefinition<_synod_v1_BulkResult, _synod_v1_BulkResult__Output>
      Bundle: MessageTypeDefinition<_synod_v1_Bundle, _synod_v1_Bundle__Output>
      CalledBy: MessageTypeDefinition<_synod_v1_CalledBy, _synod_v1_CalledBy__Output>
      CalledJob: MessageTypeDefinition<_synod_v1_CalledJob, _synod_v1_CalledJob__Output>
      CancelJobRequest: MessageTypeDefinition<_synod_v1_CancelJobRequest, _synod_v1_CancelJobRequest__Output>
      CancelJobResponse: MessageTypeDefinition<_synod_v1_CancelJobResponse, _synod_v1_CancelJobResponse__Output>
      CancelJobsRequest: MessageTypeDefinition<_synod_v1_CancelJobsRequest, _synod_v1_CancelJobsRequest__Output>
      CancelJobsResponse: MessageTypeDefinition<_synod_v1_CancelJobsResponse, _synod_v1_CancelJobsResponse__Output>
      ChangeJobRequest: MessageTypeDefinition<_synod_v1_ChangeJobRequest, _synod_v1_ChangeJobRequest__Output>
      ChangeJobResponse: MessageTypeDefinition<_synod_v1_ChangeJobResponse, _synod_v1_ChangeJobResponse__Output>
      ChangeJobsRequest: MessageTypeDefinition<_synod_v1_ChangeJobsRequest, _synod_v1_ChangeJobsRequest__Output>
      ChangeJobsResponse: MessageTypeDefinition<_synod_v1_ChangeJobsResponse, _synod_v1_ChangeJobsResponse__Output>
      CheckFenceRequest: MessageTypeDefinition<_synod_v1_CheckFenceRequest, _synod_v1_CheckFenceRequest__Output>
      CheckFenceResponse: MessageTypeDefinition<_synod_v1_CheckFenceResponse, _synod_v1_CheckFenceResponse__Output>
      CleanUp: MessageTypeDefinition<_synod_v1_CleanUp, _synod_v1_CleanUp__Output>
      CleanUpState: EnumTypeDefinition
      ContainerNetwork: EnumTypeDefinition
      CountJobsRequest: MessageTypeDefinition<_synod_v1_CountJobsRequest, _synod_v1_CountJobsRequest__Output>
      CountJobsResponse: MessageTypeDefinition<_synod_v1_CountJobsResponse, _synod_v1_CountJobsResponse__Output>
      CountQueuedJobsRequest: MessageTypeDefinition<_synod_v1_CountQueuedJobsRequest, _synod_v1_CountQueuedJobsRequest__Output>
      CountQueuedJobsResponse: MessageTypeDefinition<_synod_v1_CountQueuedJobsResponse, _synod_v1_CountQueuedJobsResponse__Output>
      CountWaitingStepsRequest: MessageTypeDefinition<_synod_v1_CountWaitingStepsRequest, _synod_v1_CountWaitingStepsRequest__Output>
      CountWaitingStepsResponse: MessageTypeDefinition<_synod_v1_CountWaitingStepsResponse, _synod_v1_CountWaitingStepsResponse__Output>
      DeleteJobRequest: MessageTypeDefinition<_synod_v1_DeleteJobRequest, _synod_v1_DeleteJobRequest__Output>
      DeleteJobResponse: MessageTypeDefinition<_synod_v1_DeleteJobResponse, _synod_v1_DeleteJobResponse__Output>
      DeleteJobsRequest: MessageTypeDefinition<_synod_v1_DeleteJobsRequest, _synod_v1_DeleteJobsRequest__Output>
      DeleteJobsResponse: MessageTypeDefinition<_synod_v1_DeleteJobsResponse, _synod_v1_DeleteJobsResponse__Output>
      DuplicatePolicy: EnumTypeDefinition
      Durations: MessageTypeDefinition<_synod_v1_Durations, _synod_v1_Durations__Output>
      Event: MessageTypeDefinition<_synod_v1_Event, _synod_v1_Event__Output>
      ExecLimits: MessageTypeDefinition<_synod_v1_ExecLimits, _synod_v1_ExecLimits__Output>
      ExecTask: MessageTypeDefinition<_synod_v1_ExecTask, _synod_v1_ExecTask__Output>
      ExecutionMode: EnumTypeDefinition
      ExplainJobRequest: MessageTypeDefinition<_synod_v1_ExplainJobRequest, _synod_v1_ExplainJobRequest__Output>
      ExplainJobResponse: MessageTypeDefinition<_synod_v1_ExplainJobResponse, _synod_v1_ExplainJobResponse__Output>
      GetJobLinesRequest: MessageTypeDefinition<_synod_v1_GetJobLinesRequest, _synod_v1_GetJobLinesRequest__Output>
      GetJobLinesResponse: MessageTypeDefinition<_synod_v1_GetJobLinesResponse, _synod_v1_GetJobLinesResponse__Output>
      GetJobLogsRequest: MessageTypeDefinition<_synod_v1_GetJobLogsRequest, _synod_v1_GetJobLogsRequest__Output>
      GetJobLogsResponse: MessageTypeDefinition<_synod_v1_GetJobLogsResponse, _synod_v1_GetJobLogsResponse__Output>
      GetJobRequest: MessageTypeDefinition<_synod_v1_GetJobRequest, _synod_v1_GetJobRequest__Output>
      GetJobResponse: MessageTypeDefinition<_synod_v1_GetJobResponse, _synod_v1_GetJobResponse__Output>
      GetJobTimelineRequest: MessageTypeDefinition<_synod_v1_GetJobTimelineRequest, _synod_v1_GetJobTimelineRequest__Output>
      GetJobTimelineResponse: MessageTypeDefinition<_synod_v1_GetJobTimelineResponse, _synod_v1_GetJobTimelineResponse__Output>
      GetStatsRequest: MessageTypeDefinition<_synod_v1_GetStatsRequest, _synod_v1_GetStatsRequest__Output>
      GetStatsResponse: MessageTypeDefinition<_synod_v1_GetStatsResponse, _synod_v1_GetStatsResponse__Output>
      GetStepNeedsRequest: MessageTypeDefinition<_synod_v1_GetStepNeedsRequest, _synod_v1_GetStepNeedsRequest__Output>
      GetStepNeedsResponse: MessageTypeDefinition<_synod_v1_GetStepNeedsResponse, _synod_v1_GetStepNeedsResponse__Output>
      GetTaskMapRequest: MessageTypeDefinition<_synod_v1_GetTaskMapRequest, _synod_v1_GetTaskMapRequest__Output>
      GetTaskMapResponse: MessageTypeDefinition<_synod_v1_GetTaskMapResponse, _synod_v1_GetTaskMapResponse__Output>
      HandlerConflict: MessageTypeDefinition<_synod_v1_HandlerConflict, _synod_v1_HandlerConflict__Output>
      HandlerTask: MessageTypeDefinition<_synod_v1_HandlerTask, _synod_v1_HandlerTask__Output>
      Hindrance: MessageTypeDefinition<_synod_v1_Hindrance, _synod_v1_Hindrance__Output>
      HttpTask: MessageTypeDefinition<_synod_v1_HttpTask, _synod_v1_HttpTask__Output>
      InnerSignal: MessageTypeDefinition<_synod_v1_InnerSignal, _synod_v1_InnerSignal__Output>
      Job: MessageTypeDefinition<_synod_v1_Job, _synod_v1_Job__Output>
      JobCount: MessageTypeDefinition<_synod_v1_JobCount, _synod_v1_JobCount__Output>
      JobEnd: MessageTypeDefinition<_synod_v1_JobEnd, _synod_v1_JobEnd__Output>
      JobFilter: MessageTypeDefinition<_synod_v1_JobFilter, _synod_v1_JobFilter__Output>
      JobGrouping: EnumTypeDefinition
      JobService: SubtypeConstructor<typeof grpc.Client, _synod_v1_JobServiceClient> & { service: _synod_v1_JobServiceDefinition }
      JobSort: EnumTypeDefinition
      JobSpec: MessageTypeDefinition<_synod_v1_JobSpec, _synod_v1_JobSpec__Output>
      JobState: EnumTypeDefinition
      JobView: EnumTypeDefinition
      Journal: MessageTypeDefinition<_synod_v1_Journal, _synod_v1_Journal__Output>
      JournalEntry: MessageTypeDefinition<_synod_v1_JournalEntry, _synod_v1_JournalEntry__Output>
      JournalEntryKind: EnumTypeDefinition
      JournalEntryState: EnumTypeDefinition
      JournalError: MessageTypeDefinition<_synod_v1_JournalError, _synod_v1_JournalError__Output>
      JournalRetry: MessageTypeDefinition<_synod_v1_JournalRetry, _synod_v1_JournalRetry__Output>
      KeepPolicy: MessageTypeDefinition<_synod_v1_KeepPolicy, _synod_v1_KeepPolicy__Output>
      KeepRule: MessageTypeDefinition<_synod_v1_KeepRule, _synod_v1_KeepRule__Output>
      KeptOutput: MessageTypeDefinition<_synod_v1_KeptOutput, _synod_v1_KeptOutput__Output>
      LeaderHint: EnumTypeDefinition
      LimitsPolicy: EnumTypeDefinition
      ListJobsRequest: MessageTypeDefinition<_synod_v1_ListJobsRequest, _synod_v1_ListJobsRequest__Output>
      ListJobsResponse: MessageTypeDefinition<_synod_v1_ListJobsResponse, _synod_v1_ListJobsResponse__Output>
      ListStuckJobsRequest: MessageTypeDefinition<_synod_v1_ListStuckJobsRequest, _synod_v1_ListStuckJobsRequest__Output>
      ListStuckJobsResponse: MessageTypeDefinition<_synod_v1_ListStuckJobsResponse, _synod_v1_ListStuckJobsResponse__Output>
      ListWaitingStepsRequest: MessageTypeDefinition<_synod_v1_ListWaitingStepsRequest, _synod_v1_ListWaitingStepsRequest__Output>
      ListWaitingStepsResponse: MessageTypeDefinition<_synod_v1_ListWaitingStepsResponse, _synod_v1_ListWaitingStepsResponse__Output>
      LogLine: MessageTypeDefinition<_synod_v1_LogLine, _synod_v1_LogLine__Output>
      LogSpan: MessageTypeDefinition<_synod_v1_LogSpan, _synod_v1_LogSpan__Output>
      LogStream: EnumTypeDefinition
      LogTime: MessageTypeDefinition<_synod_v1_LogTime, _synod_v1_LogTime__Output>
      MailboxMessage: MessageTypeDefinition<_synod_v1_MailboxMessage, _synod_v1_MailboxMessage__Output>
      Mount: MessageTypeDefinition<_synod_v1_Mount, _synod_v1_Mount__Output>
      NeededSteps: MessageTypeDefinition<_synod_v1_NeededSteps, _synod_v1_NeededSteps__Output>
      NotKept: MessageTypeDefinition<_synod_v1_NotKept, _synod_v1_NotKept__Output>
      Outdated: MessageTypeDefinition<_synod_v1_Outdated, _synod_v1_Outdated__Output>
      OutdatedStep: MessageTypeDefinition<_synod_v1_OutdatedStep, _synod_v1_OutdatedStep__Output>
      Output: MessageTypeDefinition<_synod_v1_Output, _synod_v1_Output__Output>
      Parameter: MessageTypeDefinition<_synod_v1_Parameter, _synod_v1_Parameter__Output>
      ParameterType: EnumTypeDefinition
      PartState: EnumTypeDefinition
      Parts: MessageTypeDefinition<_synod_v1_Parts, _synod_v1_Parts__Output>
      PlacementOptions: MessageTypeDefinition<_synod_v1_PlacementOptions, _synod_v1_PlacementOptions__Output>
      PlacementPolicy: EnumTypeDefinition
      PlanJobsRequest: MessageTypeDefinition<_synod_v1_PlanJobsRequest, _synod_v1_PlanJobsRequest__Output>
      PlanJobsResponse: MessageTypeDefinition<_synod_v1_PlanJobsResponse, _synod_v1_PlanJobsResponse__Output>
      PlannedJob: MessageTypeDefinition<_synod_v1_PlannedJob, _synod_v1_PlannedJob__Output>
      PollPolicy: MessageTypeDefinition<_synod_v1_PollPolicy, _synod_v1_PollPolicy__Output>
      Published: MessageTypeDefinition<_synod_v1_Published, _synod_v1_Published__Output>
      PullPolicy: EnumTypeDefinition
      QuotaWait: MessageTypeDefinition<_synod_v1_QuotaWait, _synod_v1_QuotaWait__Output>
      Rejection: MessageTypeDefinition<_synod_v1_Rejection, _synod_v1_Rejection__Output>
      RemoteFile: MessageTypeDefinition<_synod_v1_RemoteFile, _synod_v1_RemoteFile__Output>
      ResubmitJobRequest: MessageTypeDefinition<_synod_v1_ResubmitJobRequest, _synod_v1_ResubmitJobRequest__Output>
      ResubmitJobResponse: MessageTypeDefinition<_synod_v1_ResubmitJobResponse, _synod_v1_ResubmitJobResponse__Output>
      RetryJobRequest: MessageTypeDefinition<_synod_v1_RetryJobRequest, _synod_v1_RetryJobRequest__Output>
      RetryJobResponse: MessageTypeDefinition<_synod_v1_RetryJobResponse, _synod_v1_RetryJobResponse__Output>
      RetryJobsRequest: MessageTypeDefinition<_synod_v1_RetryJobsRequest, _synod_v1_RetryJobsRequest__Output>
      RetryJobsResponse: MessageTypeDefinition<_synod_v1_RetryJobsResponse, _synod_v1_RetryJobsResponse__Output>
      RetryPlan: MessageTypeDefinition<_synod_v1_RetryPlan, _synod_v1_RetryPlan__Output>
      RetryPolicy: MessageTypeDefinition<_synod_v1_RetryPolicy, _synod_v1_RetryPolicy__Output>
      SendMessageRequest: MessageTypeDefinition<_synod_v1_SendMessageRequest, _synod_v1_SendMessageRequest__Output>
      SendMessageResponse: MessageTypeDefinition<_synod_v1_SendMessageResponse, _synod_v1_SendMessageResponse__Output>
      Signal: MessageTypeDefinition<_synod_v1_Signal, _synod_v1_Signal__Output>
      SignalJobRequest: MessageTypeDefinition<_synod_v1_SignalJobRequest, _synod_v1_SignalJobRequest__Output>
      SignalJobResponse: MessageTypeDefinition<_synod_v1_SignalJobResponse, _synod_v1_SignalJobResponse__Output>
      SignalOutcome: EnumTypeDefinition
      SkippedJob: MessageTypeDefinition<_synod_v1_SkippedJob, _synod_v1_SkippedJob__Output>
      StatsPoint: MessageTypeDefinition<_synod_v1_StatsPoint, _synod_v1_StatsPoint__Output>
      StatusRange: MessageTypeDefinition<_synod_v1_StatusRange, _synod_v1_StatusRange__Output>
      Step: MessageTypeDefinition<_synod_v1_Step, _synod_v1_Step__Output>
      StepStatus: MessageTypeDefinition<_synod_v1_StepStatus, _synod_v1_StepStatus__Output>
      StepTimes: MessageTypeDefinition<_synod_v1_StepTimes, _synod_v1_StepTimes__Output>
      StoppedHandler: MessageTypeDefinition<_synod_v1_StoppedHandler, _synod_v1_StoppedHandler__Output>
      StuckJob: MessageTypeDefinition<_synod_v1_StuckJob, _synod_v1_StuckJob__Output>
      Submission: MessageTypeDefinition<_synod_v1_Submission, _synod_v1_Submission__Output>
      SubmissionAnswer: MessageTypeDefinition<_synod_v1_SubmissionAnswer, _synod_v1_SubmissionAnswer__Output>
      SubmitJobRequest: MessageTypeDefinition<_synod_v1_SubmitJobRequest, _synod_v1_SubmitJobRequest__Output>
      SubmitJobResponse: MessageTypeDefinition<_synod_v1_SubmitJobResponse, _synod_v1_SubmitJobResponse__Output>
      SubmitJobsRequest: MessageTypeDefinition<_synod_v1_SubmitJobsRequest, _synod_v1_SubmitJobsRequest__Output>
      SubmitJobsResponse: MessageTypeDefinition<_synod_v1_SubmitJobsResponse, _synod_v1_SubmitJobsResponse__Output>
      SubmitStreamRequest: MessageTypeDefinition<_synod_v1_SubmitStreamRequest, _synod_v1_SubmitStreamRequest__Output>
      SubmitStreamResponse: MessageTypeDefinition<_synod_v1_SubmitStreamResponse, _synod_v1_SubmitStreamResponse__Output>
      TaskRange: MessageTypeDefinition<_synod_v1_TaskRange, _synod_v1_TaskRange__Output>
      Ulimit: MessageTypeDefinition<_synod_v1_Ulimit, _synod_v1_Ulimit__Output>
      ValueRef: MessageTypeDefinition<_synod_v1_ValueRef, _synod_v1_ValueRef__Output>
      WaitReason: EnumTypeDefinition
      WaitTask: MessageTypeDefinition<_synod_v1_WaitTask, _synod_v1_WaitTask__Output>
      WatchEventsRequest: MessageTypeDefinition<_synod_v1_WatchEventsRequest, _synod_v1_WatchEventsRequest__Output>
      WatchEventsResponse: MessageTypeDefinition<_synod_v1_WatchEventsResponse, _synod_v1_WatchEventsResponse__Output>
      Winner: MessageTypeDefinition<_synod_v1_Winner, _synod_v1_Winner__Output>
      WinnerKind: EnumTypeDefinition
      WorkerChoice: MessageTypeDefinition<_synod_v1_WorkerChoice, _synod_v1_WorkerChoice__Output>
      WorkerScore: MessageTypeDefinition<_synod_v1_WorkerScore, _synod_v1_WorkerScore__Output>
      WorkerSearch: MessageTypeDefinition<_synod_v1_WorkerSearch, _synod_v1_WorkerSearch__Output>
      WorkflowCorrection: MessageTypeDefinition<_synod_v1_WorkflowCorrection, _synod_v1_WorkflowCorrection__Output>
      WorkflowTask: MessageTypeDefinition<_synod_v1_WorkflowTask, _synod_v1_WorkflowTask__Output>
    }
  }
}

