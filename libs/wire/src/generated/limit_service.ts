import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { ArraySpec as _synod_v1_ArraySpec, ArraySpec__Output as _synod_v1_ArraySpec__Output } from './synod/v1/ArraySpec.js';
import type { Attempt as _synod_v1_Attempt, Attempt__Output as _synod_v1_Attempt__Output } from './synod/v1/Attempt.js';
import type { AttemptPod as _synod_v1_AttemptPod, AttemptPod__Output as _synod_v1_AttemptPod__Output } from './synod/v1/AttemptPod.js';
import type { AwaitedRun as _synod_v1_AwaitedRun, AwaitedRun__Output as _synod_v1_AwaitedRun__Output } from './synod/v1/AwaitedRun.js';
import type { Bundle as _synod_v1_Bundle, Bundle__Output as _synod_v1_Bundle__Output } from './synod/v1/Bundle.js';
import type { CalledBy as _synod_v1_CalledBy, CalledBy__Output as _synod_v1_CalledBy__Output } from './synod/v1/CalledBy.js';
import type { CalledJob as _synod_v1_CalledJob, CalledJob__Output as _synod_v1_CalledJob__Output } from './synod/v1/CalledJob.js';
import type { CleanUp as _synod_v1_CleanUp, CleanUp__Output as _synod_v1_CleanUp__Output } from './synod/v1/CleanUp.js';
import type { DeleteLimitRequest as _synod_v1_DeleteLimitRequest, DeleteLimitRequest__Output as _synod_v1_DeleteLimitRequest__Output } from './synod/v1/DeleteLimitRequest.js';
import type { DeleteLimitResponse as _synod_v1_DeleteLimitResponse, DeleteLimitResponse__Output as _synod_v1_DeleteLimitResponse__Output } from './synod/v1/DeleteLimitResponse.js';
import type { Event as _synod_v1_Event, Event__Output as _synod_v1_Event__Output } from './synod/v1/Event.js';
import type { ExecLimits as _synod_v1_ExecLimits, ExecLimits__Output as _synod_v1_ExecLimits__Output } from './synod/v1/ExecLimits.js';
import type { ExecTask as _synod_v1_ExecTask, ExecTask__Output as _synod_v1_ExecTask__Output } from './synod/v1/ExecTask.js';
import type { ExplainQueueRequest as _synod_v1_ExplainQueueRequest, ExplainQueueRequest__Output as _synod_v1_ExplainQueueRequest__Output } from './synod/v1/ExplainQueueRequest.js';
import type { ExplainQueueResponse as _synod_v1_ExplainQueueResponse, ExplainQueueResponse__Output as _synod_v1_ExplainQueueResponse__Output } from './synod/v1/ExplainQueueResponse.js';
import type { GetLimitKeyRequest as _synod_v1_GetLimitKeyRequest, GetLimitKeyRequest__Output as _synod_v1_GetLimitKeyRequest__Output } from './synod/v1/GetLimitKeyRequest.js';
import type { GetLimitKeyResponse as _synod_v1_GetLimitKeyResponse, GetLimitKeyResponse__Output as _synod_v1_GetLimitKeyResponse__Output } from './synod/v1/GetLimitKeyResponse.js';
import type { GetLimitRequest as _synod_v1_GetLimitRequest, GetLimitRequest__Output as _synod_v1_GetLimitRequest__Output } from './synod/v1/GetLimitRequest.js';
import type { GetLimitResponse as _synod_v1_GetLimitResponse, GetLimitResponse__Output as _synod_v1_GetLimitResponse__Output } from './synod/v1/GetLimitResponse.js';
import type { GetQueueKeyRequest as _synod_v1_GetQueueKeyRequest, GetQueueKeyRequest__Output as _synod_v1_GetQueueKeyRequest__Output } from './synod/v1/GetQueueKeyRequest.js';
import type { GetQueueKeyResponse as _synod_v1_GetQueueKeyResponse, GetQueueKeyResponse__Output as _synod_v1_GetQueueKeyResponse__Output } from './synod/v1/GetQueueKeyResponse.js';
import type { GetQueueRequest as _synod_v1_GetQueueRequest, GetQueueRequest__Output as _synod_v1_GetQueueRequest__Output } from './synod/v1/GetQueueRequest.js';
import type { GetQueueResponse as _synod_v1_GetQueueResponse, GetQueueResponse__Output as _synod_v1_GetQueueResponse__Output } from './synod/v1/GetQueueResponse.js';
import type { HandlerTask as _synod_v1_HandlerTask, HandlerTask__Output as _synod_v1_HandlerTask__Output } from './synod/v1/HandlerTask.js';
import type { HttpTask as _synod_v1_HttpTask, HttpTask__Output as _synod_v1_HttpTask__Output } from './synod/v1/HttpTask.js';
import type { InnerSignal as _synod_v1_InnerSignal, InnerSignal__Output as _synod_v1_InnerSignal__Output } from './synod/v1/InnerSignal.js';
import type { Job as _synod_v1_Job, Job__Output as _synod_v1_Job__Output } from './synod/v1/Job.js';
import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from './synod/v1/JobSpec.js';
import type { JobsWithoutKey as _synod_v1_JobsWithoutKey, JobsWithoutKey__Output as _synod_v1_JobsWithoutKey__Output } from './synod/v1/JobsWithoutKey.js';
import type { Journal as _synod_v1_Journal, Journal__Output as _synod_v1_Journal__Output } from './synod/v1/Journal.js';
import type { JournalEntry as _synod_v1_JournalEntry, JournalEntry__Output as _synod_v1_JournalEntry__Output } from './synod/v1/JournalEntry.js';
import type { JournalError as _synod_v1_JournalError, JournalError__Output as _synod_v1_JournalError__Output } from './synod/v1/JournalError.js';
import type { KeepPolicy as _synod_v1_KeepPolicy, KeepPolicy__Output as _synod_v1_KeepPolicy__Output } from './synod/v1/KeepPolicy.js';
import type { KeepRule as _synod_v1_KeepRule, KeepRule__Output as _synod_v1_KeepRule__Output } from './synod/v1/KeepRule.js';
import type { KeyLimits as _synod_v1_KeyLimits, KeyLimits__Output as _synod_v1_KeyLimits__Output } from './synod/v1/KeyLimits.js';
import type { KeyLoad as _synod_v1_KeyLoad, KeyLoad__Output as _synod_v1_KeyLoad__Output } from './synod/v1/KeyLoad.js';
import type { Limit as _synod_v1_Limit, Limit__Output as _synod_v1_Limit__Output } from './synod/v1/Limit.js';
import type { LimitServiceClient as _synod_v1_LimitServiceClient, LimitServiceDefinition as _synod_v1_LimitServiceDefinition } from './synod/v1/LimitService.js';
import type { LimitSettings as _synod_v1_LimitSettings, LimitSettings__Output as _synod_v1_LimitSettings__Output } from './synod/v1/LimitSettings.js';
import type { ListLimitKeysRequest as _synod_v1_ListLimitKeysRequest, ListLimitKeysRequest__Output as _synod_v1_ListLimitKeysRequest__Output } from './synod/v1/ListLimitKeysRequest.js';
import type { ListLimitKeysResponse as _synod_v1_ListLimitKeysResponse, ListLimitKeysResponse__Output as _synod_v1_ListLimitKeysResponse__Output } from './synod/v1/ListLimitKeysResponse.js';
import type { ListLimitsRequest as _synod_v1_ListLimitsRequest, ListLimitsRequest__Output as _synod_v1_ListLimitsRequest__Output } from './synod/v1/ListLimitsRequest.js';
import type { ListLimitsResponse as _synod_v1_ListLimitsResponse, ListLimitsResponse__Output as _synod_v1_ListLimitsResponse__Output } from './synod/v1/ListLimitsResponse.js';
import type { ListQueueKeysRequest as _synod_v1_ListQueueKeysRequest, ListQueueKeysRequest__Output as _synod_v1_ListQueueKeysRequest__Output } from './synod/v1/ListQueueKeysRequest.js';
import type { ListQueueKeysResponse as _synod_v1_ListQueueKeysResponse, ListQueueKeysResponse__Output as _synod_v1_ListQueueKeysResponse__Output } from './synod/v1/ListQueueKeysResponse.js';
import type { ListQueuesRequest as _synod_v1_ListQueuesRequest, ListQueuesRequest__Output as _synod_v1_ListQueuesRequest__Output } from './synod/v1/ListQueuesRequest.js';
import type { ListQueuesResponse as _synod_v1_ListQueuesResponse, ListQueuesResponse__Output as _synod_v1_ListQueuesResponse__Output } from './synod/v1/ListQueuesResponse.js';
import type { MailboxMessage as _synod_v1_MailboxMessage, MailboxMessage__Output as _synod_v1_MailboxMessage__Output } from './synod/v1/MailboxMessage.js';
import type { Mount as _synod_v1_Mount, Mount__Output as _synod_v1_Mount__Output } from './synod/v1/Mount.js';
import type { NotKept as _synod_v1_NotKept, NotKept__Output as _synod_v1_NotKept__Output } from './synod/v1/NotKept.js';
import type { Outdated as _synod_v1_Outdated, Outdated__Output as _synod_v1_Outdated__Output } from './synod/v1/Outdated.js';
import type { Output as _synod_v1_Output, Output__Output as _synod_v1_Output__Output } from './synod/v1/Output.js';
import type { Parameter as _synod_v1_Parameter, Parameter__Output as _synod_v1_Parameter__Output } from './synod/v1/Parameter.js';
import type { Parts as _synod_v1_Parts, Parts__Output as _synod_v1_Parts__Output } from './synod/v1/Parts.js';
import type { PauseLimitKeyRequest as _synod_v1_PauseLimitKeyRequest, PauseLimitKeyRequest__Output as _synod_v1_PauseLimitKeyRequest__Output } from './synod/v1/PauseLimitKeyRequest.js';
import type { PauseLimitKeyResponse as _synod_v1_PauseLimitKeyResponse, PauseLimitKeyResponse__Output as _synod_v1_PauseLimitKeyResponse__Output } from './synod/v1/PauseLimitKeyResponse.js';
import type { PauseLimitRequest as _synod_v1_PauseLimitRequest, PauseLimitRequest__Output as _synod_v1_PauseLimitRequest__Output } from './synod/v1/PauseLimitRequest.js';
import type { PauseLimitResponse as _synod_v1_PauseLimitResponse, PauseLimitResponse__Output as _synod_v1_PauseLimitResponse__Output } from './synod/v1/PauseLimitResponse.js';
import type { PauseQueueKeyRequest as _synod_v1_PauseQueueKeyRequest, PauseQueueKeyRequest__Output as _synod_v1_PauseQueueKeyRequest__Output } from './synod/v1/PauseQueueKeyRequest.js';
import type { PauseQueueKeyResponse as _synod_v1_PauseQueueKeyResponse, PauseQueueKeyResponse__Output as _synod_v1_PauseQueueKeyResponse__Output } from './synod/v1/PauseQueueKeyResponse.js';
import type { PauseQueueRequest as _synod_v1_PauseQueueRequest, PauseQueueRequest__Output as _synod_v1_PauseQueueRequest__Output } from './synod/v1/PauseQueueRequest.js';
import type { PauseQueueResponse as _synod_v1_PauseQueueResponse, PauseQueueResponse__Output as _synod_v1_PauseQueueResponse__Output } from './synod/v1/PauseQueueResponse.js';
import type { PlacementOptions as _synod_v1_PlacementOptions, PlacementOptions__Output as _synod_v1_PlacementOptions__Output } from './synod/v1/PlacementOptions.js';
import type { PollPolicy as _synod_v1_PollPolicy, PollPolicy__Output as _synod_v1_PollPolicy__Output } from './synod/v1/PollPolicy.js';
import type { Published as _synod_v1_Published, Published__Output as _synod_v1_Published__Output } from './synod/v1/Published.js';
import type { Queue as _synod_v1_Queue, Queue__Output as _synod_v1_Queue__Output } from './synod/v1/Queue.js';
import type { QueueKey as _synod_v1_QueueKey, QueueKey__Output as _synod_v1_QueueKey__Output } from './synod/v1/QueueKey.js';
import type { QueueLoad as _synod_v1_QueueLoad, QueueLoad__Output as _synod_v1_QueueLoad__Output } from './synod/v1/QueueLoad.js';
import type { QueuePendingReason as _synod_v1_QueuePendingReason, QueuePendingReason__Output as _synod_v1_QueuePendingReason__Output } from './synod/v1/QueuePendingReason.js';
import type { QueueServiceClient as _synod_v1_QueueServiceClient, QueueServiceDefinition as _synod_v1_QueueServiceDefinition } from './synod/v1/QueueService.js';
import type { QueueSettings as _synod_v1_QueueSettings, QueueSettings__Output as _synod_v1_QueueSettings__Output } from './synod/v1/QueueSettings.js';
import type { QuotaWait as _synod_v1_QuotaWait, QuotaWait__Output as _synod_v1_QuotaWait__Output } from './synod/v1/QuotaWait.js';
import type { RateLimit as _synod_v1_RateLimit, RateLimit__Output as _synod_v1_RateLimit__Output } from './synod/v1/RateLimit.js';
import type { RedriveQueueRequest as _synod_v1_RedriveQueueRequest, RedriveQueueRequest__Output as _synod_v1_RedriveQueueRequest__Output } from './synod/v1/RedriveQueueRequest.js';
import type { RedriveQueueResponse as _synod_v1_RedriveQueueResponse, RedriveQueueResponse__Output as _synod_v1_RedriveQueueResponse__Output } from './synod/v1/RedriveQueueResponse.js';
import type { RemoteFile as _synod_v1_RemoteFile, RemoteFile__Output as _synod_v1_RemoteFile__Output } from './synod/v1/RemoteFile.js';
import type { ResetLimitKeyRequest as _synod_v1_ResetLimitKeyRequest, ResetLimitKeyRequest__Output as _synod_v1_ResetLimitKeyRequest__Output } from './synod/v1/ResetLimitKeyRequest.js';
import type { ResetLimitKeyResponse as _synod_v1_ResetLimitKeyResponse, ResetLimitKeyResponse__Output as _synod_v1_ResetLimitKeyResponse__Output } from './synod/v1/ResetLimitKeyResponse.js';
import type { ResetLimitRequest as _synod_v1_ResetLimitRequest, ResetLimitRequest__Output as _synod_v1_ResetLimitRequest__Output } from './synod/v1/ResetLimitRequest.js';
import type { ResetLimitResponse as _synod_v1_ResetLimitResponse, ResetLimitResponse__Output as _synod_v1_ResetLimitResponse__Output } from './synod/v1/ResetLimitResponse.js';
import type { ResetQueueKeyRequest as _synod_v1_ResetQueueKeyRequest, ResetQueueKeyRequest__Output as _synod_v1_ResetQueueKeyRequest__Output } from './synod/v1/ResetQueueKeyRequest.js';
import type { ResetQueueKeyResponse as _synod_v1_ResetQueueKeyResponse, ResetQueueKeyResponse__Output as _synod_v1_ResetQueueKeyResponse__Output } from './synod/v1/ResetQueueKeyResponse.js';
import type { ResetQueueRequest as _synod_v1_ResetQueueRequest, ResetQueueRequest__Output as _synod_v1_ResetQueueRequest__Output } from './synod/v1/ResetQueueRequest.js';
import type { ResetQueueResponse as _synod_v1_ResetQueueResponse, ResetQueueResponse__Output as _synod_v1_ResetQueueResponse__Output } from './synod/v1/ResetQueueResponse.js';
import type { ResumeLimitKeyRequest as _synod_v1_ResumeLimitKeyRequest, ResumeLimitKeyRequest__Output as _synod_v1_ResumeLimitKeyRequest__Output } from './synod/v1/ResumeLimitKeyRequest.js';
import type { ResumeLimitKeyResponse as _synod_v1_ResumeLimitKeyResponse, ResumeLimitKeyResponse__Output as _synod_v1_ResumeLimitKeyResponse__Output } from './synod/v1/ResumeLimitKeyResponse.js';
import type { ResumeLimitRequest as _synod_v1_ResumeLimitRequest, ResumeLimitRequest__Output as _synod_v1_ResumeLimitRequest__Output } from './synod/v1/ResumeLimitRequest.js';
import type { ResumeLimitResponse as _synod_v1_ResumeLimitResponse, ResumeLimitResponse__Output as _synod_v1_ResumeLimitResponse__Output } from './synod/v1/ResumeLimitResponse.js';
import type { ResumeQueueKeyRequest as _synod_v1_ResumeQueueKeyRequest, ResumeQueueKeyRequest__Output as _synod_v1_ResumeQueueKeyRequest__Output } from './synod/v1/ResumeQueueKeyRequest.js';
import type { ResumeQueueKeyResponse as _synod_v1_ResumeQueueKeyResponse, ResumeQueueKeyResponse__Output as _synod_v1_ResumeQueueKeyResponse__Output } from './synod/v1/ResumeQueueKeyResponse.js';
import type { ResumeQueueRequest as _synod_v1_ResumeQueueRequest, ResumeQueueRequest__Output as _synod_v1_ResumeQueueRequest__Output } from './synod/v1/ResumeQueueRequest.js';
import type { ResumeQueueResponse as _synod_v1_ResumeQueueResponse, ResumeQueueResponse__Output as _synod_v1_ResumeQueueResponse__Output } from './synod/v1/ResumeQueueResponse.js';
import type { RetryPolicy as _synod_v1_RetryPolicy, RetryPolicy__Output as _synod_v1_RetryPolicy__Output } from './synod/v1/RetryPolicy.js';
import type { SetLimitKeyRequest as _synod_v1_SetLimitKeyRequest, SetLimitKeyRequest__Output as _synod_v1_SetLimitKeyRequest__Output } from './synod/v1/SetLimitKeyRequest.js';
import type { SetLimitKeyResponse as _synod_v1_SetLimitKeyResponse, SetLimitKeyResponse__Output as _synod_v1_SetLimitKeyResponse__Output } from './synod/v1/SetLimitKeyResponse.js';
import type { SetLimitRequest as _synod_v1_SetLimitRequest, SetLimitRequest__Output as _synod_v1_SetLimitRequest__Output } from './synod/v1/SetLimitRequest.js';
import type { SetLimitResponse as _synod_v1_SetLimitResponse, SetLimitResponse__Output as _synod_v1_SetLimitResponse__Output } from './synod/v1/SetLimitResponse.js';
import type { SetQueueKeyRequest as _synod_v1_SetQueueKeyRequest, SetQueueKeyRequest__Output as _synod_v1_SetQueueKeyRequest__Output } from './synod/v1/SetQueueKeyRequest.js';
import type { SetQueueKeyResponse as _synod_v1_SetQueueKeyResponse, SetQueueKeyResponse__Output as _synod_v1_SetQueueKeyResponse__Output } from './synod/v1/SetQueueKeyResponse.js';
import type { SetQueueRequest as _synod_v1_SetQueueRequest, SetQueueRequest__Output as _synod_v1_SetQueueRequest__Output } from './synod/v1/SetQueueRequest.js';
import type { SetQueueResponse as _synod_v1_SetQueueResponse, SetQueueResponse__Output as _synod_v1_SetQueueResponse__Output } from './synod/v1/SetQueueResponse.js';
import type { Signal as _synod_v1_Signal, Signal__Output as _synod_v1_Signal__Output } from './synod/v1/Signal.js';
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
      Bundle: MessageTypeDefinition<_synod_v1_Bundle, _synod_v1_Bundle__Output>
      CalledBy: MessageTypeDefinition<_synod_v1_CalledBy, _synod_v1_CalledBy__Output>
      CalledJob: MessageTypeDefinition<_synod_v1_CalledJob, _synod_v1_CalledJob__Output>
      CleanUp: MessageTypeDefinition<_synod_v1_CleanUp, _synod_v1_CleanUp__Output>
      CleanUpState: EnumTypeDefinition
      ContainerNetwork: EnumTypeDefinition
      DeleteLimitRequest: MessageTypeDefinition<_synod_v1_DeleteLimitRequest, _synod_v1_DeleteLimitRequest__Output>
      DeleteLimitResponse: MessageTypeDefinition<_synod_v1_DeleteLimitResponse, _synod_v1_DeleteLimitResponse__Output>
      DuplicatePolicy: EnumTypeDefinition
      Event: MessageTypeDefinition<_synod_v1_Event, _synod_v1_Event__Output>
      ExecLimits: MessageTypeDefinition<_synod_v1_ExecLimits, _synod_v1_ExecLimits__Output>
      ExecTask: MessageTypeDefinition<_synod_v1_ExecTask, _synod_v1_ExecTask__Output>
      ExecutionMode: EnumTypeDefinition
      ExplainQueueRequest: MessageTypeDefinition<_synod_v1_ExplainQueueRequest, _synod_v1_ExplainQueueRequest__Output>
      ExplainQueueResponse: MessageTypeDefinition<_synod_v1_ExplainQueueResponse, _synod_v1_ExplainQueueResponse__Output>
      GetLimitKeyRequest: MessageTypeDefinition<_synod_v1_GetLimitKeyRequest, _synod_v1_GetLimitKeyRequest__Output>
      GetLimitKeyResponse: MessageTypeDefinition<_synod_v1_GetLimitKeyResponse, _synod_v1_GetLimitKeyResponse__Output>
      GetLimitRequest: MessageTypeDefinition<_synod_v1_GetLimitRequest, _synod_v1_GetLimitRequest__Output>
      GetLimitResponse: MessageTypeDefinition<_synod_v1_GetLimitResponse, _synod_v1_GetLimitResponse__Output>
      GetQueueKeyRequest: MessageTypeDefinition<_synod_v1_GetQueueKeyRequest, _synod_v1_GetQueueKeyRequest__Output>
      GetQueueKeyResponse: MessageTypeDefinition<_synod_v1_GetQueueKeyResponse, _synod_v1_GetQueueKeyResponse__Output>
      GetQueueRequest: MessageTypeDefinition<_synod_v1_GetQueueRequest, _synod_v1_GetQueueRequest__Output>
      GetQueueResponse: MessageTypeDefinition<_synod_v1_GetQueueResponse, _synod_v1_GetQueueResponse__Output>
      HandlerTask: MessageTypeDefinition<_synod_v1_HandlerTask, _synod_v1_HandlerTask__Output>
      HttpTask: MessageTypeDefinition<_synod_v1_HttpTask, _synod_v1_HttpTask__Output>
      InnerSignal: MessageTypeDefinition<_synod_v1_InnerSignal, _synod_v1_InnerSignal__Output>
      Job: MessageTypeDefinition<_synod_v1_Job, _synod_v1_Job__Output>
      JobSpec: MessageTypeDefinition<_synod_v1_JobSpec, _synod_v1_JobSpec__Output>
      JobState: EnumTypeDefinition
      JobsWithoutKey: MessageTypeDefinition<_synod_v1_JobsWithoutKey, _synod_v1_JobsWithoutKey__Output>
      Journal: MessageTypeDefinition<_synod_v1_Journal, _synod_v1_Journal__Output>
      JournalEntry: MessageTypeDefinition<_synod_v1_JournalEntry, _synod_v1_JournalEntry__Output>
      JournalEntryKind: EnumTypeDefinition
      JournalEntryState: EnumTypeDefinition
      JournalError: MessageTypeDefinition<_synod_v1_JournalError, _synod_v1_JournalError__Output>
      KeepPolicy: MessageTypeDefinition<_synod_v1_KeepPolicy, _synod_v1_KeepPolicy__Output>
      KeepRule: MessageTypeDefinition<_synod_v1_KeepRule, _synod_v1_KeepRule__Output>
      KeyLimits: MessageTypeDefinition<_synod_v1_KeyLimits, _synod_v1_KeyLimits__Output>
      KeyLoad: MessageTypeDefinition<_synod_v1_KeyLoad, _synod_v1_KeyLoad__Output>
      Limit: MessageTypeDefinition<_synod_v1_Limit, _synod_v1_Limit__Output>
      LimitService: SubtypeConstructor<typeof grpc.Client, _synod_v1_LimitServiceClient> & { service: _synod_v1_LimitServiceDefinition }
      LimitSettings: MessageTypeDefinition<_synod_v1_LimitSettings, _synod_v1_LimitSettings__Output>
      LimitsPolicy: EnumTypeDefinition
      ListLimitKeysRequest: MessageTypeDefinition<_synod_v1_ListLimitKeysRequest, _synod_v1_ListLimitKeysRequest__Output>
      ListLimitKeysResponse: MessageTypeDefinition<_synod_v1_ListLimitKeysResponse, _synod_v1_ListLimitKeysResponse__Output>
      ListLimitsRequest: MessageTypeDefinition<_synod_v1_ListLimitsRequest, _synod_v1_ListLimitsRequest__Output>
      ListLimitsResponse: MessageTypeDefinition<_synod_v1_ListLimitsResponse, _synod_v1_ListLimitsResponse__Output>
      ListQueueKeysRequest: MessageTypeDefinition<_synod_v1_ListQueueKeysRequest, _synod_v1_ListQueueKeysRequest__Output>
      ListQueueKeysResponse: MessageTypeDefinition<_synod_v1_ListQueueKeysResponse, _synod_v1_ListQueueKeysResponse__Output>
      ListQueuesRequest: MessageTypeDefinition<_synod_v1_ListQueuesRequest, _synod_v1_ListQueuesRequest__Output>
      ListQueuesResponse: MessageTypeDefinition<_synod_v1_ListQueuesResponse, _synod_v1_ListQueuesResponse__Output>
      MailboxMessage: MessageTypeDefinition<_synod_v1_MailboxMessage, _synod_v1_MailboxMessage__Output>
      Mount: MessageTypeDefinition<_synod_v1_Mount, _synod_v1_Mount__Output>
      NotKept: MessageTypeDefinition<_synod_v1_NotKept, _synod_v1_NotKept__Output>
      Outdated: MessageTypeDefinition<_synod_v1_Outdated, _synod_v1_Outdated__Output>
      Output: MessageTypeDefinition<_synod_v1_Output, _synod_v1_Output__Output>
      Parameter: MessageTypeDefinition<_synod_v1_Parameter, _synod_v1_Parameter__Output>
      ParameterType: EnumTypeDefinition
      PartState: EnumTypeDefinition
      Parts: MessageTypeDefinition<_synod_v1_Parts, _synod_v1_Parts__Output>
      PauseLimitKeyRequest: MessageTypeDefinition<_synod_v1_PauseLimitKeyRequest, _synod_v1_PauseLimitKeyRequest__Output>
      PauseLimitKeyResponse: MessageTypeDefinition<_synod_v1_PauseLimitKeyResponse, _synod_v1_PauseLimitKeyResponse__Output>
      PauseLimitRequest: MessageTypeDefinition<_synod_v1_PauseLimitRequest, _synod_v1_PauseLimitRequest__Output>
      PauseLimitResponse: MessageTypeDefinition<_synod_v1_PauseLimitResponse, _synod_v1_PauseLimitResponse__Output>
      PauseQueueKeyRequest: MessageTypeDefinition<_synod_v1_PauseQueueKeyRequest, _synod_v1_PauseQueueKeyRequest__Output>
      PauseQueueKeyResponse: MessageTypeDefinition<_synod_v1_PauseQueueKeyResponse, _synod_v1_PauseQueueKeyResponse__Output>
      PauseQueueRequest: MessageTypeDefinition<_synod_v1_PauseQueueRequest, _synod_v1_PauseQueueRequest__Output>
      PauseQueueResponse: MessageTypeDefinition<_synod_v1_PauseQueueResponse, _synod_v1_PauseQueueResponse__Output>
      PlacementOptions: MessageTypeDefinition<_synod_v1_PlacementOptions, _synod_v1_PlacementOptions__Output>
      PlacementPolicy: EnumTypeDefinition
      PollPolicy: MessageTypeDefinition<_synod_v1_PollPolicy, _synod_v1_PollPolicy__Output>
      Published: MessageTypeDefinition<_synod_v1_Published, _synod_v1_Published__Output>
      PullPolicy: EnumTypeDefinition
      Queue: MessageTypeDefinition<_synod_v1_Queue, _synod_v1_Queue__Output>
      QueueKey: MessageTypeDefinition<_synod_v1_QueueKey, _synod_v1_QueueKey__Output>
      QueueLoad: MessageTypeDefinition<_synod_v1_QueueLoad, _synod_v1_QueueLoad__Output>
      QueuePendingReason: MessageTypeDefinition<_synod_v1_QueuePendingReason, _synod_v1_QueuePendingReason__Output>
      QueueService: SubtypeConstructor<typeof grpc.Client, _synod_v1_QueueServiceClient> & { service: _synod_v1_QueueServiceDefinition }
      QueueSettings: MessageTypeDefinition<_synod_v1_QueueSettings, _synod_v1_QueueSettings__Output>
      QuotaWait: MessageTypeDefinition<_synod_v1_QuotaWait, _synod_v1_QuotaWait__Output>
      RateLimit: MessageTypeDefinition<_synod_v1_RateLimit, _synod_v1_RateLimit__Output>
      RedriveQueueRequest: MessageTypeDefinition<_synod_v1_RedriveQueueRequest, _synod_v1_RedriveQueueRequest__Output>
      RedriveQueueResponse: MessageTypeDefinition<_synod_v1_RedriveQueueResponse, _synod_v1_RedriveQueueResponse__Output>
      RemoteFile: MessageTypeDefinition<_synod_v1_RemoteFile, _synod_v1_RemoteFile__Output>
      ResetLimitKeyRequest: MessageTypeDefinition<_synod_v1_ResetLimitKeyRequest, _synod_v1_ResetLimitKeyRequest__Output>
      ResetLimitKeyResponse: MessageTypeDefinition<_synod_v1_ResetLimitKeyResponse, _synod_v1_ResetLimitKeyResponse__Output>
      ResetLimitRequest: MessageTypeDefinition<_synod_v1_ResetLimitRequest, _synod_v1_ResetLimitRequest__Output>
      ResetLimitResponse: MessageTypeDefinition<_synod_v1_ResetLimitResponse, _synod_v1_ResetLimitResponse__Output>
      ResetQueueKeyRequest: MessageTypeDefinition<_synod_v1_ResetQueueKeyRequest, _synod_v1_ResetQueueKeyRequest__Output>
      ResetQueueKeyResponse: MessageTypeDefinition<_synod_v1_ResetQueueKeyResponse, _synod_v1_ResetQueueKeyResponse__Output>
      ResetQueueRequest: MessageTypeDefinition<_synod_v1_ResetQueueRequest, _synod_v1_ResetQueueRequest__Output>
      ResetQueueResponse: MessageTypeDefinition<_synod_v1_ResetQueueResponse, _synod_v1_ResetQueueResponse__Output>
      ResumeLimitKeyRequest: MessageTypeDefinition<_synod_v1_ResumeLimitKeyRequest, _synod_v1_ResumeLimitKeyRequest__Output>
      ResumeLimitKeyResponse: MessageTypeDefinition<_synod_v1_ResumeLimitKeyResponse, _synod_v1_ResumeLimitKeyResponse__Output>
      ResumeLimitRequest: MessageTypeDefinition<_synod_v1_ResumeLimitRequest, _synod_v1_ResumeLimitRequest__Output>
      ResumeLimitResponse: MessageTypeDefinition<_synod_v1_ResumeLimitResponse, _synod_v1_ResumeLimitResponse__Output>
      ResumeQueueKeyRequest: MessageTypeDefinition<_synod_v1_ResumeQueueKeyRequest, _synod_v1_ResumeQueueKeyRequest__Output>
      ResumeQueueKeyResponse: MessageTypeDefinition<_synod_v1_ResumeQueueKeyResponse, _synod_v1_ResumeQueueKeyResponse__Output>
      ResumeQueueRequest: MessageTypeDefinition<_synod_v1_ResumeQueueRequest, _synod_v1_ResumeQueueRequest__Output>
      ResumeQueueResponse: MessageTypeDefinition<_synod_v1_ResumeQueueResponse, _synod_v1_ResumeQueueResponse__Output>
      RetryPolicy: MessageTypeDefinition<_synod_v1_RetryPolicy, _synod_v1_RetryPolicy__Output>
      SetLimitKeyRequest: MessageTypeDefinition<_synod_v1_SetLimitKeyRequest, _synod_v1_SetLimitKeyRequest__Output>
      SetLimitKeyResponse: MessageTypeDefinition<_synod_v1_SetLimitKeyResponse, _synod_v1_SetLimitKeyResponse__Output>
      SetLimitRequest: MessageTypeDefinition<_synod_v1_SetLimitRequest, _synod_v1_SetLimitRequest__Output>
      SetLimitResponse: MessageTypeDefinition<_synod_v1_SetLimitResponse, _synod_v1_SetLimitResponse__Output>
      SetQueueKeyRequest: MessageTypeDefinition<_synod_v1_SetQueueKeyRequest, _synod_v1_SetQueueKeyRequest__Output>
      SetQueueKeyResponse: MessageTypeDefinition<_synod_v1_SetQueueKeyResponse, _synod_v1_SetQueueKeyResponse__Output>
      SetQueueRequest: MessageTypeDefinition<_synod_v1_SetQueueRequest, _synod_v1_SetQueueRequest__Output>
      SetQueueResponse: MessageTypeDefinition<_synod_v1_SetQueueResponse, _synod_v1_SetQueueResponse__Output>
      Signal: MessageTypeDefinition<_synod_v1_Signal, _synod_v1_Signal__Output>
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

