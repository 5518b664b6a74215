import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { ArraySpec as _synod_v1_ArraySpec, ArraySpec__Output as _synod_v1_ArraySpec__Output } from './synod/v1/ArraySpec.js';
import type { Attempt as _synod_v1_Attempt, Attempt__Output as _synod_v1_Attempt__Output } from './synod/v1/Attempt.js';
import type { AttemptPod as _synod_v1_AttemptPod, AttemptPod__Output as _synod_v1_AttemptPod__Output } from './synod/v1/AttemptPod.js';
import type { AttemptTimes as _synod_v1_AttemptTimes, AttemptTimes__Output as _synod_v1_AttemptTimes__Output } from './synod/v1/AttemptTimes.js';
import type { AwaitedRun as _synod_v1_AwaitedRun, AwaitedRun__Output as _synod_v1_AwaitedRun__Output } from './synod/v1/AwaitedRun.js';
import type { Bundle as _synod_v1_Bundle, Bundle__Output as _synod_v1_Bundle__Output } from './synod/v1/Bundle.js';
import type { CalledBy as _synod_v1_CalledBy, CalledBy__Output as _synod_v1_CalledBy__Output } from './synod/v1/CalledBy.js';
import type { CalledJob as _synod_v1_CalledJob, CalledJob__Output as _synod_v1_CalledJob__Output } from './synod/v1/CalledJob.js';
import type { CleanUp as _synod_v1_CleanUp, CleanUp__Output as _synod_v1_CleanUp__Output } from './synod/v1/CleanUp.js';
import type { CountWaitingStepsRequest as _synod_v1_CountWaitingStepsRequest, CountWaitingStepsRequest__Output as _synod_v1_CountWaitingStepsRequest__Output } from './synod/v1/CountWaitingStepsRequest.js';
import type { CountWaitingStepsResponse as _synod_v1_CountWaitingStepsResponse, CountWaitingStepsResponse__Output as _synod_v1_CountWaitingStepsResponse__Output } from './synod/v1/CountWaitingStepsResponse.js';
import type { Event as _synod_v1_Event, Event__Output as _synod_v1_Event__Output } from './synod/v1/Event.js';
import type { ExecLimits as _synod_v1_ExecLimits, ExecLimits__Output as _synod_v1_ExecLimits__Output } from './synod/v1/ExecLimits.js';
import type { ExecTask as _synod_v1_ExecTask, ExecTask__Output as _synod_v1_ExecTask__Output } from './synod/v1/ExecTask.js';
import type { GetJobTimelineRequest as _synod_v1_GetJobTimelineRequest, GetJobTimelineRequest__Output as _synod_v1_GetJobTimelineRequest__Output } from './synod/v1/GetJobTimelineRequest.js';
import type { GetJobTimelineResponse as _synod_v1_GetJobTimelineResponse, GetJobTimelineResponse__Output as _synod_v1_GetJobTimelineResponse__Output } from './synod/v1/GetJobTimelineResponse.js';
import type { GetStepNeedsRequest as _synod_v1_GetStepNeedsRequest, GetStepNeedsRequest__Output as _synod_v1_GetStepNeedsRequest__Output } from './synod/v1/GetStepNeedsRequest.js';
import type { GetStepNeedsResponse as _synod_v1_GetStepNeedsResponse, GetStepNeedsResponse__Output as _synod_v1_GetStepNeedsResponse__Output } from './synod/v1/GetStepNeedsResponse.js';
import type { GetTaskMapRequest as _synod_v1_GetTaskMapRequest, GetTaskMapRequest__Output as _synod_v1_GetTaskMapRequest__Output } from './synod/v1/GetTaskMapRequest.js';
import type { GetTaskMapResponse as _synod_v1_GetTaskMapResponse, GetTaskMapResponse__Output as _synod_v1_GetTaskMapResponse__Output } from './synod/v1/GetTaskMapResponse.js';
import type { HandlerTask as _synod_v1_HandlerTask, HandlerTask__Output as _synod_v1_HandlerTask__Output } from './synod/v1/HandlerTask.js';
import type { HttpTask as _synod_v1_HttpTask, HttpTask__Output as _synod_v1_HttpTask__Output } from './synod/v1/HttpTask.js';
import type { InnerSignal as _synod_v1_InnerSignal, InnerSignal__Output as _synod_v1_InnerSignal__Output } from './synod/v1/InnerSignal.js';
import type { Job as _synod_v1_Job, Job__Output as _synod_v1_Job__Output } from './synod/v1/Job.js';
import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from './synod/v1/JobSpec.js';
import type { Journal as _synod_v1_Journal, Journal__Output as _synod_v1_Journal__Output } from './synod/v1/Journal.js';
import type { JournalEntry as _synod_v1_JournalEntry, JournalEntry__Output as _synod_v1_JournalEntry__Output } from './synod/v1/JournalEntry.js';
import type { JournalError as _synod_v1_JournalError, JournalError__Output as _synod_v1_JournalError__Output } from './synod/v1/JournalError.js';
import type { KeepPolicy as _synod_v1_KeepPolicy, KeepPolicy__Output as _synod_v1_KeepPolicy__Output } from './synod/v1/KeepPolicy.js';
import type { KeepRule as _synod_v1_KeepRule, KeepRule__Output as _synod_v1_KeepRule__Output } from './synod/v1/KeepRule.js';
import type { ListStuckJobsRequest as _synod_v1_ListStuckJobsRequest, ListStuckJobsRequest__Output as _synod_v1_ListStuckJobsRequest__Output } from './synod/v1/ListStuckJobsRequest.js';
import type { ListStuckJobsResponse as _synod_v1_ListStuckJobsResponse, ListStuckJobsResponse__Output as _synod_v1_ListStuckJobsResponse__Output } from './synod/v1/ListStuckJobsResponse.js';
import type { ListWaitingStepsRequest as _synod_v1_ListWaitingStepsRequest, ListWaitingStepsRequest__Output as _synod_v1_ListWaitingStepsRequest__Output } from './synod/v1/ListWaitingStepsRequest.js';
import type { ListWaitingStepsResponse as _synod_v1_ListWaitingStepsResponse, ListWaitingStepsResponse__Output as _synod_v1_ListWaitingStepsResponse__Output } from './synod/v1/ListWaitingStepsResponse.js';
import type { MailboxMessage as _synod_v1_MailboxMessage, MailboxMessage__Output as _synod_v1_MailboxMessage__Output } from './synod/v1/MailboxMessage.js';
import type { Mount as _synod_v1_Mount, Mount__Output as _synod_v1_Mount__Output } from './synod/v1/Mount.js';
import type { NeededSteps as _synod_v1_NeededSteps, NeededSteps__Output as _synod_v1_NeededSteps__Output } from './synod/v1/NeededSteps.js';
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
import type { RetryPolicy as _synod_v1_RetryPolicy, RetryPolicy__Output as _synod_v1_RetryPolicy__Output } from './synod/v1/RetryPolicy.js';
import type { Signal as _synod_v1_Signal, Signal__Output as _synod_v1_Signal__Output } from './synod/v1/Signal.js';
import type { StatusRange as _synod_v1_StatusRange, StatusRange__Output as _synod_v1_StatusRange__Output } from './synod/v1/StatusRange.js';
import type { Step as _synod_v1_Step, Step__Output as _synod_v1_Step__Output } from './synod/v1/Step.js';
import type { StepStatus as _synod_v1_StepStatus, StepStatus__Output as _synod_v1_StepStatus__Output } from './synod/v1/StepStatus.js';
import type { StepTimes as _synod_v1_StepTimes, StepTimes__Output as _synod_v1_StepTimes__Output } from './synod/v1/StepTimes.js';
import type { StoppedHandler as _synod_v1_StoppedHandler, StoppedHandler__Output as _synod_v1_StoppedHandler__Output } from './synod/v1/StoppedHandler.js';
import type { StuckJob as _synod_v1_StuckJob, StuckJob__Output as _synod_v1_StuckJob__Output } from './synod/v1/StuckJob.js';
import type { TaskRange as _synod_v1_TaskRange, TaskRange__Output as _synod_v1_TaskRange__Output } from './synod/v1/TaskRange.js';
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
      AttemptTimes: MessageTypeDefinition<_synod_v1_AttemptTimes, _synod_v1_AttemptTimes__Output>
      AwaitedRun: MessageTypeDefinition<_synod_v1_AwaitedRun, _synod_v1_AwaitedRun__Output>
      Backoff: EnumTypeDefinition
      Bundle: MessageTypeDefinition<_synod_v1_Bundle, _synod_v1_Bundle__Output>
      CalledBy: MessageTypeDefinition<_synod_v1_CalledBy, _synod_v1_CalledBy__Output>
      CalledJob: MessageTypeDefinition<_synod_v1_CalledJob, _synod_v1_CalledJob__Output>
      CleanUp: MessageTypeDefinition<_synod_v1_CleanUp, _synod_v1_CleanUp__Output>
      CleanUpState: EnumTypeDefinition
      ContainerNetwork: EnumTypeDefinition
      CountWaitingStepsRequest: MessageTypeDefinition<_synod_v1_CountWaitingStepsRequest, _synod_v1_CountWaitingStepsRequest__Output>
      CountWaitingStepsResponse: MessageTypeDefinition<_synod_v1_CountWaitingStepsResponse, _synod_v1_CountWaitingStepsResponse__Output>
      DuplicatePolicy: EnumTypeDefinition
      Event: MessageTypeDefinition<_synod_v1_Event, _synod_v1_Event__Output>
      ExecLimits: MessageTypeDefinition<_synod_v1_ExecLimits, _synod_v1_ExecLimits__Output>
      ExecTask: MessageTypeDefinition<_synod_v1_ExecTask, _synod_v1_ExecTask__Output>
      ExecutionMode: EnumTypeDefinition
      GetJobTimelineRequest: MessageTypeDefinition<_synod_v1_GetJobTimelineRequest, _synod_v1_GetJobTimelineRequest__Output>
      GetJobTimelineResponse: MessageTypeDefinition<_synod_v1_GetJobTimelineResponse, _synod_v1_GetJobTimelineResponse__Output>
      GetStepNeedsRequest: MessageTypeDefinition<_synod_v1_GetStepNeedsRequest, _synod_v1_GetStepNeedsRequest__Output>
      GetStepNeedsResponse: MessageTypeDefinition<_synod_v1_GetStepNeedsResponse, _synod_v1_GetStepNeedsResponse__Output>
      GetTaskMapRequest: MessageTypeDefinition<_synod_v1_GetTaskMapRequest, _synod_v1_GetTaskMapRequest__Output>
      GetTaskMapResponse: MessageTypeDefinition<_synod_v1_GetTaskMapResponse, _synod_v1_GetTaskMapResponse__Output>
      HandlerTask: MessageTypeDefinition<_synod_v1_HandlerTask, _synod_v1_HandlerTask__Output>
      HttpTask: MessageTypeDefinition<_synod_v1_HttpTask, _synod_v1_HttpTask__Output>
      InnerSignal: MessageTypeDefinition<_synod_v1_InnerSignal, _synod_v1_InnerSignal__Output>
      Job: MessageTypeDefinition<_synod_v1_Job, _synod_v1_Job__Output>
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
      ListStuckJobsRequest: MessageTypeDefinition<_synod_v1_ListStuckJobsRequest, _synod_v1_ListStuckJobsRequest__Output>
      ListStuckJobsResponse: MessageTypeDefinition<_synod_v1_ListStuckJobsResponse, _synod_v1_ListStuckJobsResponse__Output>
      ListWaitingStepsRequest: MessageTypeDefinition<_synod_v1_ListWaitingStepsRequest, _synod_v1_ListWaitingStepsRequest__Output>
      ListWaitingStepsResponse: MessageTypeDefinition<_synod_v1_ListWaitingStepsResponse, _synod_v1_ListWaitingStepsResponse__Output>
      MailboxMessage: MessageTypeDefinition<_synod_v1_MailboxMessage, _synod_v1_MailboxMessage__Output>
      Mount: MessageTypeDefinition<_synod_v1_Mount, _synod_v1_Mount__Output>
      NeededSteps: MessageTypeDefinition<_synod_v1_NeededSteps, _synod_v1_NeededSteps__Output>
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
      RetryPolicy: MessageTypeDefinition<_synod_v1_RetryPolicy, _synod_v1_RetryPolicy__Output>
      Signal: MessageTypeDefinition<_synod_v1_Signal, _synod_v1_Signal__Output>
      StatusRange: MessageTypeDefinition<_synod_v1_StatusRange, _synod_v1_StatusRange__Output>
      Step: MessageTypeDefinition<_synod_v1_Step, _synod_v1_Step__Output>
      StepStatus: MessageTypeDefinition<_synod_v1_StepStatus, _synod_v1_StepStatus__Output>
      StepTimes: MessageTypeDefinition<_synod_v1_StepTimes, _synod_v1_StepTimes__Output>
      StoppedHandler: MessageTypeDefinition<_synod_v1_StoppedHandler, _synod_v1_StoppedHandler__Output>
      StuckJob: MessageTypeDefinition<_synod_v1_StuckJob, _synod_v1_StuckJob__Output>
      TaskRange: MessageTypeDefinition<_synod_v1_TaskRange, _synod_v1_TaskRange__Output>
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

