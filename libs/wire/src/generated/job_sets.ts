import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { ArraySpec as _synod_v1_ArraySpec, ArraySpec__Output as _synod_v1_ArraySpec__Output } from './synod/v1/ArraySpec.js';
import type { Attempt as _synod_v1_Attempt, Attempt__Output as _synod_v1_Attempt__Output } from './synod/v1/Attempt.js';
import type { AttemptPod as _synod_v1_AttemptPod, AttemptPod__Output as _synod_v1_AttemptPod__Output } from './synod/v1/AttemptPod.js';
import type { AwaitedRun as _synod_v1_AwaitedRun, AwaitedRun__Output as _synod_v1_AwaitedRun__Output } from './synod/v1/AwaitedRun.js';
import type { BulkResult as _synod_v1_BulkResult, BulkResult__Output as _synod_v1_BulkResult__Output } from './synod/v1/BulkResult.js';
import type { Bundle as _synod_v1_Bundle, Bundle__Output as _synod_v1_Bundle__Output } from './synod/v1/Bundle.js';
import type { CalledBy as _synod_v1_CalledBy, CalledBy__Output as _synod_v1_CalledBy__Output } from './synod/v1/CalledBy.js';
import type { CalledJob as _synod_v1_CalledJob, CalledJob__Output as _synod_v1_CalledJob__Output } from './synod/v1/CalledJob.js';
import type { CancelJobsRequest as _synod_v1_CancelJobsRequest, CancelJobsRequest__Output as _synod_v1_CancelJobsRequest__Output } from './synod/v1/CancelJobsRequest.js';
import type { CancelJobsResponse as _synod_v1_CancelJobsResponse, CancelJobsResponse__Output as _synod_v1_CancelJobsResponse__Output } from './synod/v1/CancelJobsResponse.js';
import type { ChangeJobsRequest as _synod_v1_ChangeJobsRequest, ChangeJobsRequest__Output as _synod_v1_ChangeJobsRequest__Output } from './synod/v1/ChangeJobsRequest.js';
import type { ChangeJobsResponse as _synod_v1_ChangeJobsResponse, ChangeJobsResponse__Output as _synod_v1_ChangeJobsResponse__Output } from './synod/v1/ChangeJobsResponse.js';
import type { CleanUp as _synod_v1_CleanUp, CleanUp__Output as _synod_v1_CleanUp__Output } from './synod/v1/CleanUp.js';
import type { CountJobsRequest as _synod_v1_CountJobsRequest, CountJobsRequest__Output as _synod_v1_CountJobsRequest__Output } from './synod/v1/CountJobsRequest.js';
import type { CountJobsResponse as _synod_v1_CountJobsResponse, CountJobsResponse__Output as _synod_v1_CountJobsResponse__Output } from './synod/v1/CountJobsResponse.js';
import type { CountQueuedJobsRequest as _synod_v1_CountQueuedJobsRequest, CountQueuedJobsRequest__Output as _synod_v1_CountQueuedJobsRequest__Output } from './synod/v1/CountQueuedJobsRequest.js';
import type { CountQueuedJobsResponse as _synod_v1_CountQueuedJobsResponse, CountQueuedJobsResponse__Output as _synod_v1_CountQueuedJobsResponse__Output } from './synod/v1/CountQueuedJobsResponse.js';
import type { DeleteJobsRequest as _synod_v1_DeleteJobsRequest, DeleteJobsRequest__Output as _synod_v1_DeleteJobsRequest__Output } from './synod/v1/DeleteJobsRequest.js';
import type { DeleteJobsResponse as _synod_v1_DeleteJobsResponse, DeleteJobsResponse__Output as _synod_v1_DeleteJobsResponse__Output } from './synod/v1/DeleteJobsResponse.js';
import type { Durations as _synod_v1_Durations, Durations__Output as _synod_v1_Durations__Output } from './synod/v1/Durations.js';
import type { Event as _synod_v1_Event, Event__Output as _synod_v1_Event__Output } from './synod/v1/Event.js';
import type { ExecLimits as _synod_v1_ExecLimits, ExecLimits__Output as _synod_v1_ExecLimits__Output } from './synod/v1/ExecLimits.js';
import type { ExecTask as _synod_v1_ExecTask, ExecTask__Output as _synod_v1_ExecTask__Output } from './synod/v1/ExecTask.js';
import type { GetStatsRequest as _synod_v1_GetStatsRequest, GetStatsRequest__Output as _synod_v1_GetStatsRequest__Output } from './synod/v1/GetStatsRequest.js';
import type { GetStatsResponse as _synod_v1_GetStatsResponse, GetStatsResponse__Output as _synod_v1_GetStatsResponse__Output } from './synod/v1/GetStatsResponse.js';
import type { HandlerTask as _synod_v1_HandlerTask, HandlerTask__Output as _synod_v1_HandlerTask__Output } from './synod/v1/HandlerTask.js';
import type { HttpTask as _synod_v1_HttpTask, HttpTask__Output as _synod_v1_HttpTask__Output } from './synod/v1/HttpTask.js';
import type { InnerSignal as _synod_v1_InnerSignal, InnerSignal__Output as _synod_v1_InnerSignal__Output } from './synod/v1/InnerSignal.js';
import type { Job as _synod_v1_Job, Job__Output as _synod_v1_Job__Output } from './synod/v1/Job.js';
import type { JobCount as _synod_v1_JobCount, JobCount__Output as _synod_v1_JobCount__Output } from './synod/v1/JobCount.js';
import type { JobFilter as _synod_v1_JobFilter, JobFilter__Output as _synod_v1_JobFilter__Output } from './synod/v1/JobFilter.js';
import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from './synod/v1/JobSpec.js';
import type { Journal as _synod_v1_Journal, Journal__Output as _synod_v1_Journal__Output } from './synod/v1/Journal.js';
import type { JournalEntry as _synod_v1_JournalEntry, JournalEntry__Output as _synod_v1_JournalEntry__Output } from './synod/v1/JournalEntry.js';
import type { JournalError as _synod_v1_JournalError, JournalError__Output as _synod_v1_JournalError__Output } from './synod/v1/JournalError.js';
import type { KeepPolicy as _synod_v1_KeepPolicy, KeepPolicy__Output as _synod_v1_KeepPolicy__Output } from './synod/v1/KeepPolicy.js';
import type { KeepRule as _synod_v1_KeepRule, KeepRule__Output as _synod_v1_KeepRule__Output } from './synod/v1/KeepRule.js';
import type { MailboxMessage as _synod_v1_MailboxMessage, MailboxMessage__Output as _synod_v1_MailboxMessage__Output } from './synod/v1/MailboxMessage.js';
import type { Mount as _synod_v1_Mount, Mount__Output as _synod_v1_Mount__Output } from './synod/v1/Mount.js';
import type { NotKept as _synod_v1_NotKept, NotKept__Output as _synod_v1_NotKept__Output } from './synod/v1/NotKept.js';
import type { Outdated as _synod_v1_Outdated, Outdated__Output as _synod_v1_Outdated__Output } from './synod/v1/Outdated.js';
import type { Output as _synod_v1_Output, Output__Output as _synod_v1_Output__Output } from './synod/v1/Output.js';
import type { Parameter as _synod_v1_Parameter, Parameter__Output as _synod_v1_Parameter__Output } from './synod/v1/Parameter.js';
import type { Parts as _synod_v1_Parts, Parts__Output as _synod_v1_Parts__Output } from './synod/v1/Parts.js';
import type { PlacementOptions as _synod_v1_PlacementOptions, PlacementOptions__Output as _synod_v1_PlacementOptions__Output } from './synod/v1/PlacementOptions.js';
import type { PollPolicy as _synod_v1_PollPolicy, PollPolicy__Output as _synod_v1_PollPolicy__Output } from './synod/v1/PollPolicy.js';
import type { Published as _synod_v1_Published, Published__Output as _synod_v1_Published__Output } from './synod/v1/Published.js';
import type { QuotaWait as _synod_v1_QuotaWait, QuotaWait__Output as _synod_v1_QuotaWait__Output } from './synod/v1/QuotaWait.js';
import type { RemoteFile as _synod_v1_RemoteFile, RemoteFile__Output as _synod_v1_RemoteFile__Output } from './synod/v1/RemoteFile.js';
import type { RetryJobsRequest as _synod_v1_RetryJobsRequest, RetryJobsRequest__Output as _synod_v1_RetryJobsRequest__Output } from './synod/v1/RetryJobsRequest.js';
import type { RetryJobsResponse as _synod_v1_RetryJobsResponse, RetryJobsResponse__Output as _synod_v1_RetryJobsResponse__Output } from './synod/v1/RetryJobsResponse.js';
import type { RetryPolicy as _synod_v1_RetryPolicy, RetryPolicy__Output as _synod_v1_RetryPolicy__Output } from './synod/v1/RetryPolicy.js';
import type { Signal as _synod_v1_Signal, Signal__Output as _synod_v1_Signal__Output } from './synod/v1/Signal.js';
import type { SkippedJob as _synod_v1_SkippedJob, SkippedJob__Output as _synod_v1_SkippedJob__Output } from './synod/v1/SkippedJob.js';
import type { StatsPoint as _synod_v1_StatsPoint, StatsPoint__Output as _synod_v1_StatsPoint__Output } from './synod/v1/StatsPoint.js';
import type { StatusRange as _synod_v1_StatusRange, StatusRange__Output as _synod_v1_StatusRange__Output } from './synod/v1/StatusRange.js';
import type { Step as _synod_v1_Step, Step__Output as _synod_v1_Step__Output } from './synod/v1/Step.js';
import type { StepStatus as _synod_v1_StepStatus, StepStatus__Output as _synod_v1_StepStatus__Output } from './synod/v1/StepStatus.js';
import type { StoppedHandler as _synod_v1_StoppedHandler, StoppedHandler__Output as _synod_v1_StoppedHandler__Output } from './synod/v1/StoppedHandler.js';
import type { Ulimit as _synod_v1_Ulimit, Ulimit__Output as _synod_v1_Ulimit__Output } from './synod/v1/Ulimit.js';
import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from './synod/v1/ValueRef.js';
import type { WaitTask as _synod_v1_WaitTask, WaitTask__Output as _synod_v1_WaitTask__Output } from './synod/v1/WaitTask.js';
import type { Winner as _synod_v1_Winner, Winner__Output as _synod_v1_Winner__Output } from './synod/v1/Winner.js';
import type { WorkflowTask as _synod_v1_WorkflowTask, WorkflowTask__Output as _synod_v1_WorkflowTask__Output } from './synod/v1/WorkflowTask.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  synod: {
    v1: {
      ArraySpec: MessageTypeDefinition<_synod_v1_ArraySpec, _synod_v1_ArraySpec__Output>
      Attempt: MessageTypeDefinition<_synod_v1_Attempt, _synod_v1_Attempt__Output>
      AttemptPod: MessageTypeDefinition<_synod_v1_AttemptPod, _synod_v1_AttemptPod__Output>
      AttemptState: EnumTypeDefinition
      AwaitedRun: MessageTypeDefinition<_synod_v1_AwaitedRun, _synod_v1_AwaitedRun__Output>
      Backoff: EnumTypeDefinition
      BulkResult: MessageTypeDefinition<_synod_v1_BulkResult, _synod_v1_BulkResult__Output>
      Bundle: MessageTypeDefinition<_synod_v1_Bundle, _synod_v1_Bundle__Output>
      CalledBy: MessageTypeDefinition<_synod_v1_CalledBy, _synod_v1_CalledBy__Output>
      CalledJob: MessageTypeDefinition<_synod_v1_CalledJob, _synod_v1_CalledJob__Output>
      CancelJobsRequest: MessageTypeDefinition<_synod_v1_CancelJobsRequest, _synod_v1_CancelJobsRequest__Output>
      CancelJobsResponse: MessageTypeDefinition<_synod_v1_CancelJobsResponse, _synod_v1_CancelJobsResponse__Output>
      ChangeJobsRequest: MessageTypeDefinition<_synod_v1_ChangeJobsRequest, _synod_v1_ChangeJobsRequest__Output>
      ChangeJobsResponse: MessageTypeDefinition<_synod_v1_ChangeJobsResponse, _synod_v1_ChangeJobsResponse__Output>
      CleanUp: MessageTypeDefinition<_synod_v1_CleanUp, _synod_v1_CleanUp__Output>
      CleanUpState: EnumTypeDefinition
      ContainerNetwork: EnumTypeDefinition
      CountJobsRequest: MessageTypeDefinition<_synod_v1_CountJobsRequest, _synod_v1_CountJobsRequest__Output>
      CountJobsResponse: MessageTypeDefinition<_synod_v1_CountJobsResponse, _synod_v1_CountJobsResponse__Output>
      CountQueuedJobsRequest: MessageTypeDefinition<_synod_v1_CountQueuedJobsRequest, _synod_v1_CountQueuedJobsRequest__Output>
      CountQueuedJobsResponse: MessageTypeDefinition<_synod_v1_CountQueuedJobsResponse, _synod_v1_CountQueuedJobsResponse__Output>
      DeleteJobsRequest: MessageTypeDefinition<_synod_v1_DeleteJobsRequest, _synod_v1_DeleteJobsRequest__Output>
      DeleteJobsResponse: MessageTypeDefinition<_synod_v1_DeleteJobsResponse, _synod_v1_DeleteJobsResponse__Output>
      DuplicatePolicy: EnumTypeDefinition
      Durations: MessageTypeDefinition<_synod_v1_Durations, _synod_v1_Durations__Output>
      Event: MessageTypeDefinition<_synod_v1_Event, _synod_v1_Event__Output>
      ExecLimits: MessageTypeDefinition<_synod_v1_ExecLimits, _synod_v1_ExecLimits__Output>
      ExecTask: MessageTypeDefinition<_synod_v1_ExecTask, _synod_v1_ExecTask__Output>
      ExecutionMode: EnumTypeDefinition
      GetStatsRequest: MessageTypeDefinition<_synod_v1_GetStatsRequest, _synod_v1_GetStatsRequest__Output>
      GetStatsResponse: MessageTypeDefinition<_synod_v1_GetStatsResponse, _synod_v1_GetStatsResponse__Output>
      HandlerTask: MessageTypeDefinition<_synod_v1_HandlerTask, _synod_v1_HandlerTask__Output>
      HttpTask: MessageTypeDefinition<_synod_v1_HttpTask, _synod_v1_HttpTask__Output>
      InnerSignal: MessageTypeDefinition<_synod_v1_InnerSignal, _synod_v1_InnerSignal__Output>
      Job: MessageTypeDefinition<_synod_v1_Job, _synod_v1_Job__Output>
      JobCount: MessageTypeDefinition<_synod_v1_JobCount, _synod_v1_JobCount__Output>
      JobFilter: MessageTypeDefinition<_synod_v1_JobFilter, _synod_v1_JobFilter__Output>
      JobGrouping: EnumTypeDefinition
      JobSpec: MessageTypeDefinition<_synod_v1_JobSpec, _synod_v1_JobSpec__Output>
      JobState: EnumTypeDefinition
      Journal: MessageTypeDefinition<_synod_v1_Journal, _synod_v1_Journal__Output>
      JournalEntry: MessageTypeDefinition<_synod_v1_JournalEntry, _synod_v1_JournalEntry__Output>
      JournalEntryKind: EnumTypeDefinition
      JournalEntryState: EnumTypeDefinition
      JournalError: MessageTypeDefinition<_synod_v1_JournalError, _synod_v1_JournalError__Output>
      KeepPolicy: MessageTypeDefinition<_synod_v1_KeepPolicy, _synod_v1_KeepPolicy__Output>
      KeepRule: MessageTypeDefinition<_synod_v1_KeepRule, _synod_v1_KeepRule__Output>
      LimitsPolicy: EnumTypeDefinition
      MailboxMessage: MessageTypeDefinition<_synod_v1_MailboxMessage, _synod_v1_MailboxMessage__Output>
      Mount: MessageTypeDefinition<_synod_v1_Mount, _synod_v1_Mount__Output>
      NotKept: MessageTypeDefinition<_synod_v1_NotKept, _synod_v1_NotKept__Output>
      Outdated: MessageTypeDefinition<_synod_v1_Outdated, _synod_v1_Outdated__Output>
      Output: MessageTypeDefinition<_synod_v1_Output, _synod_v1_Output__Output>
      Parameter: MessageTypeDefinition<_synod_v1_Parameter, _synod_v1_Parameter__Output>
      ParameterType: EnumTypeDefinition
      PartState: EnumTypeDefinition
      Parts: MessageTypeDefinition<_synod_v1_Parts, _synod_v1_Parts__Output>
      PlacementOptions: MessageTypeDefinition<_synod_v1_PlacementOptions, _synod_v1_PlacementOptions__Output>
      PlacementPolicy: EnumTypeDefinition
      PollPolicy: MessageTypeDefinition<_synod_v1_PollPolicy, _synod_v1_PollPolicy__Output>
      Published: MessageTypeDefinition<_synod_v1_Published, _synod_v1_Published__Output>
      PullPolicy: EnumTypeDefinition
      QuotaWait: MessageTypeDefinition<_synod_v1_QuotaWait, _synod_v1_QuotaWait__Output>
      RemoteFile: MessageTypeDefinition<_synod_v1_RemoteFile, _synod_v1_RemoteFile__Output>
      RetryJobsRequest: MessageTypeDefinition<_synod_v1_RetryJobsRequest, _synod_v1_RetryJobsRequest__Output>
      RetryJobsResponse: MessageTypeDefinition<_synod_v1_RetryJobsResponse, _synod_v1_RetryJobsResponse__Output>
      RetryPolicy: MessageTypeDefinition<_synod_v1_RetryPolicy, _synod_v1_RetryPolicy__Output>
      Signal: MessageTypeDefinition<_synod_v1_Signal, _synod_v1_Signal__Output>
      SkippedJob: MessageTypeDefinition<_synod_v1_SkippedJob, _synod_v1_SkippedJob__Output>
      StatsPoint: MessageTypeDefinition<_synod_v1_StatsPoint, _synod_v1_StatsPoint__Output>
      StatusRange: MessageTypeDefinition<_synod_v1_StatusRange, _synod_v1_StatusRange__Output>
      Step: MessageTypeDefinition<_synod_v1_Step, _synod_v1_Step__Output>
      StepStatus: MessageTypeDefinition<_synod_v1_StepStatus, _synod_v1_StepStatus__Output>
      StoppedHandler: MessageTypeDefinition<_synod_v1_StoppedHandler, _synod_v1_StoppedHandler__Output>
      Ulimit: MessageTypeDefinition<_synod_v1_Ulimit, _synod_v1_Ulimit__Output>
      ValueRef: MessageTypeDefinition<_synod_v1_ValueRef, _synod_v1_ValueRef__Output>
      WaitReason: EnumTypeDefinition
      WaitTask: MessageTypeDefinition<_synod_v1_WaitTask, _synod_v1_WaitTask__Output>
      Winner: MessageTypeDefinition<_synod_v1_Winner, _synod_v1_Winner__Output>
      WinnerKind: EnumTypeDefinition
      WorkflowTask: MessageTypeDefinition<_synod_v1_WorkflowTask, _synod_v1_WorkflowTask__Output>
    }
  }
}

