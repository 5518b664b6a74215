import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { AccessServiceClient as _synod_v1_AccessServiceClient, AccessServiceDefinition as _synod_v1_AccessServiceDefinition } from './synod/v1/AccessService.js';
import type { AccessToken as _synod_v1_AccessToken, AccessToken__Output as _synod_v1_AccessToken__Output } from './synod/v1/AccessToken.js';
import type { ArraySpec as _synod_v1_ArraySpec, ArraySpec__Output as _synod_v1_ArraySpec__Output } from './synod/v1/ArraySpec.js';
import type { Attempt as _synod_v1_Attempt, Attempt__Output as _synod_v1_Attempt__Output } from './synod/v1/Attempt.js';
import type { AttemptPod as _synod_v1_AttemptPod, AttemptPod__Output as _synod_v1_AttemptPod__Output } from './synod/v1/AttemptPod.js';
import type { AuditRecord as _synod_v1_AuditRecord, AuditRecord__Output as _synod_v1_AuditRecord__Output } from './synod/v1/AuditRecord.js';
import type { AwaitedRun as _synod_v1_AwaitedRun, AwaitedRun__Output as _synod_v1_AwaitedRun__Output } from './synod/v1/AwaitedRun.js';
import type { BackfillPlan as _synod_v1_BackfillPlan, BackfillPlan__Output as _synod_v1_BackfillPlan__Output } from './synod/v1/BackfillPlan.js';
import type { BackfillScheduleRequest as _synod_v1_BackfillScheduleRequest, BackfillScheduleRequest__Output as _synod_v1_BackfillScheduleRequest__Output } from './synod/v1/BackfillScheduleRequest.js';
import type { BackfillScheduleResponse as _synod_v1_BackfillScheduleResponse, BackfillScheduleResponse__Output as _synod_v1_BackfillScheduleResponse__Output } from './synod/v1/BackfillScheduleResponse.js';
import type { BootstrapTokenRequest as _synod_v1_BootstrapTokenRequest, BootstrapTokenRequest__Output as _synod_v1_BootstrapTokenRequest__Output } from './synod/v1/BootstrapTokenRequest.js';
import type { BootstrapTokenResponse as _synod_v1_BootstrapTokenResponse, BootstrapTokenResponse__Output as _synod_v1_BootstrapTokenResponse__Output } from './synod/v1/BootstrapTokenResponse.js';
import type { Bundle as _synod_v1_Bundle, Bundle__Output as _synod_v1_Bundle__Output } from './synod/v1/Bundle.js';
import type { CalendarRow as _synod_v1_CalendarRow, CalendarRow__Output as _synod_v1_CalendarRow__Output } from './synod/v1/CalendarRow.js';
import type { CalledBy as _synod_v1_CalledBy, CalledBy__Output as _synod_v1_CalledBy__Output } from './synod/v1/CalledBy.js';
import type { CalledJob as _synod_v1_CalledJob, CalledJob__Output as _synod_v1_CalledJob__Output } from './synod/v1/CalledJob.js';
import type { CleanUp as _synod_v1_CleanUp, CleanUp__Output as _synod_v1_CleanUp__Output } from './synod/v1/CleanUp.js';
import type { CreateTokenRequest as _synod_v1_CreateTokenRequest, CreateTokenRequest__Output as _synod_v1_CreateTokenRequest__Output } from './synod/v1/CreateTokenRequest.js';
import type { CreateTokenResponse as _synod_v1_CreateTokenResponse, CreateTokenResponse__Output as _synod_v1_CreateTokenResponse__Output } from './synod/v1/CreateTokenResponse.js';
import type { CronTiming as _synod_v1_CronTiming, CronTiming__Output as _synod_v1_CronTiming__Output } from './synod/v1/CronTiming.js';
import type { DeleteScheduleRequest as _synod_v1_DeleteScheduleRequest, DeleteScheduleRequest__Output as _synod_v1_DeleteScheduleRequest__Output } from './synod/v1/DeleteScheduleRequest.js';
import type { DeleteScheduleResponse as _synod_v1_DeleteScheduleResponse, DeleteScheduleResponse__Output as _synod_v1_DeleteScheduleResponse__Output } from './synod/v1/DeleteScheduleResponse.js';
import type { DeleteWorkdaysRequest as _synod_v1_DeleteWorkdaysRequest, DeleteWorkdaysRequest__Output as _synod_v1_DeleteWorkdaysRequest__Output } from './synod/v1/DeleteWorkdaysRequest.js';
import type { DeleteWorkdaysResponse as _synod_v1_DeleteWorkdaysResponse, DeleteWorkdaysResponse__Output as _synod_v1_DeleteWorkdaysResponse__Output } from './synod/v1/DeleteWorkdaysResponse.js';
import type { DependentRun as _synod_v1_DependentRun, DependentRun__Output as _synod_v1_DependentRun__Output } from './synod/v1/DependentRun.js';
import type { Event as _synod_v1_Event, Event__Output as _synod_v1_Event__Output } from './synod/v1/Event.js';
import type { ExecLimits as _synod_v1_ExecLimits, ExecLimits__Output as _synod_v1_ExecLimits__Output } from './synod/v1/ExecLimits.js';
import type { ExecTask as _synod_v1_ExecTask, ExecTask__Output as _synod_v1_ExecTask__Output } from './synod/v1/ExecTask.js';
import type { ExplainQueueRequest as _synod_v1_ExplainQueueRequest, ExplainQueueRequest__Output as _synod_v1_ExplainQueueRequest__Output } from './synod/v1/ExplainQueueRequest.js';
import type { ExplainQueueResponse as _synod_v1_ExplainQueueResponse, ExplainQueueResponse__Output as _synod_v1_ExplainQueueResponse__Output } from './synod/v1/ExplainQueueResponse.js';
import type { FiringDecision as _synod_v1_FiringDecision, FiringDecision__Output as _synod_v1_FiringDecision__Output } from './synod/v1/FiringDecision.js';
import type { GetAccessReportRequest as _synod_v1_GetAccessReportRequest, GetAccessReportRequest__Output as _synod_v1_GetAccessReportRequest__Output } from './synod/v1/GetAccessReportRequest.js';
import type { GetAccessReportResponse as _synod_v1_GetAccessReportResponse, GetAccessReportResponse__Output as _synod_v1_GetAccessReportResponse__Output } from './synod/v1/GetAccessReportResponse.js';
import type { GetCalendarRequest as _synod_v1_GetCalendarRequest, GetCalendarRequest__Output as _synod_v1_GetCalendarRequest__Output } from './synod/v1/GetCalendarRequest.js';
import type { GetCalendarResponse as _synod_v1_GetCalendarResponse, GetCalendarResponse__Output as _synod_v1_GetCalendarResponse__Output } from './synod/v1/GetCalendarResponse.js';
import type { GetCallerRequest as _synod_v1_GetCallerRequest, GetCallerRequest__Output as _synod_v1_GetCallerRequest__Output } from './synod/v1/GetCallerRequest.js';
import type { GetCallerResponse as _synod_v1_GetCallerResponse, GetCallerResponse__Output as _synod_v1_GetCallerResponse__Output } from './synod/v1/GetCallerResponse.js';
import type { GetDependentsRequest as _synod_v1_GetDependentsRequest, GetDependentsRequest__Output as _synod_v1_GetDependentsRequest__Output } from './synod/v1/GetDependentsRequest.js';
import type { GetDependentsResponse as _synod_v1_GetDependentsResponse, GetDependentsResponse__Output as _synod_v1_GetDependentsResponse__Output } from './synod/v1/GetDependentsResponse.js';
import type { GetQueueKeyRequest as _synod_v1_GetQueueKeyRequest, GetQueueKeyRequest__Output as _synod_v1_GetQueueKeyRequest__Output } from './synod/v1/GetQueueKeyRequest.js';
import type { GetQueueKeyResponse as _synod_v1_GetQueueKeyResponse, GetQueueKeyResponse__Output as _synod_v1_GetQueueKeyResponse__Output } from './synod/v1/GetQueueKeyResponse.js';
import type { GetQueueRequest as _synod_v1_GetQueueRequest, GetQueueRequest__Output as _synod_v1_GetQueueRequest__Output } from './synod/v1/GetQueueRequest.js';
import type { GetQueueResponse as _synod_v1_GetQueueResponse, GetQueueResponse__Output as _synod_v1_GetQueueResponse__Output } from './synod/v1/GetQueueResponse.js';
import type { GetRecentRunsRequest as _synod_v1_GetRecentRunsRequest, GetRecentRunsRequest__Output as _synod_v1_GetRecentRunsRequest__Output } from './synod/v1/GetRecentRunsRequest.js';
import type { GetRecentRunsResponse as _synod_v1_GetRecentRunsResponse, GetRecentRunsResponse__Output as _synod_v1_GetRecentRunsResponse__Output } from './synod/v1/GetRecentRunsResponse.js';
import type { GetScheduleRequest as _synod_v1_GetScheduleRequest, GetScheduleRequest__Output as _synod_v1_GetScheduleRequest__Output } from './synod/v1/GetScheduleRequest.js';
import type { GetScheduleResponse as _synod_v1_GetScheduleResponse, GetScheduleResponse__Output as _synod_v1_GetScheduleResponse__Output } from './synod/v1/GetScheduleResponse.js';
import type { GetWorkdaysRequest as _synod_v1_GetWorkdaysRequest, GetWorkdaysRequest__Output as _synod_v1_GetWorkdaysRequest__Output } from './synod/v1/GetWorkdaysRequest.js';
import type { GetWorkdaysResponse as _synod_v1_GetWorkdaysResponse, GetWorkdaysResponse__Output as _synod_v1_GetWorkdaysResponse__Output } from './synod/v1/GetWorkdaysResponse.js';
import type { HandlerTask as _synod_v1_HandlerTask, HandlerTask__Output as _synod_v1_HandlerTask__Output } from './synod/v1/HandlerTask.js';
import type { HttpTask as _synod_v1_HttpTask, HttpTask__Output as _synod_v1_HttpTask__Output } from './synod/v1/HttpTask.js';
import type { InnerSignal as _synod_v1_InnerSignal, InnerSignal__Output as _synod_v1_InnerSignal__Output } from './synod/v1/InnerSignal.js';
import type { IntervalTiming as _synod_v1_IntervalTiming, IntervalTiming__Output as _synod_v1_IntervalTiming__Output } from './synod/v1/IntervalTiming.js';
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
import type { ListAuditRequest as _synod_v1_ListAuditRequest, ListAuditRequest__Output as _synod_v1_ListAuditRequest__Output } from './synod/v1/ListAuditRequest.js';
import type { ListAuditResponse as _synod_v1_ListAuditResponse, ListAuditResponse__Output as _synod_v1_ListAuditResponse__Output } from './synod/v1/ListAuditResponse.js';
import type { ListQueueKeysRequest as _synod_v1_ListQueueKeysRequest, ListQueueKeysRequest__Output as _synod_v1_ListQueueKeysRequest__Output } from './synod/v1/ListQueueKeysRequest.js';
import type { ListQueueKeysResponse as _synod_v1_ListQueueKeysResponse, ListQueueKeysResponse__Output as _synod_v1_ListQueueKeysResponse__Output } from './synod/v1/ListQueueKeysResponse.js';
import type { ListQueuesRequest as _synod_v1_ListQueuesRequest, ListQueuesRequest__Output as _synod_v1_ListQueuesRequest__Output } from './synod/v1/ListQueuesRequest.js';
import type { ListQueuesResponse as _synod_v1_ListQueuesResponse, ListQueuesResponse__Output as _synod_v1_ListQueuesResponse__Output } from './synod/v1/ListQueuesResponse.js';
import type { ListScheduleDaysRequest as _synod_v1_ListScheduleDaysRequest, ListScheduleDaysRequest__Output as _synod_v1_ListScheduleDaysRequest__Output } from './synod/v1/ListScheduleDaysRequest.js';
import type { ListScheduleDaysResponse as _synod_v1_ListScheduleDaysResponse, ListScheduleDaysResponse__Output as _synod_v1_ListScheduleDaysResponse__Output } from './synod/v1/ListScheduleDaysResponse.js';
import type { ListScheduleRunsRequest as _synod_v1_ListScheduleRunsRequest, ListScheduleRunsRequest__Output as _synod_v1_ListScheduleRunsRequest__Output } from './synod/v1/ListScheduleRunsRequest.js';
import type { ListScheduleRunsResponse as _synod_v1_ListScheduleRunsResponse, ListScheduleRunsResponse__Output as _synod_v1_ListScheduleRunsResponse__Output } from './synod/v1/ListScheduleRunsResponse.js';
import type { ListSchedulesRequest as _synod_v1_ListSchedulesRequest, ListSchedulesRequest__Output as _synod_v1_ListSchedulesRequest__Output } from './synod/v1/ListSchedulesRequest.js';
import type { ListSchedulesResponse as _synod_v1_ListSchedulesResponse, ListSchedulesResponse__Output as _synod_v1_ListSchedulesResponse__Output } from './synod/v1/ListSchedulesResponse.js';
import type { ListTokensRequest as _synod_v1_ListTokensRequest, ListTokensRequest__Output as _synod_v1_ListTokensRequest__Output } from './synod/v1/ListTokensRequest.js';
import type { ListTokensResponse as _synod_v1_ListTokensResponse, ListTokensResponse__Output as _synod_v1_ListTokensResponse__Output } from './synod/v1/ListTokensResponse.js';
import type { ListWorkdaysRequest as _synod_v1_ListWorkdaysRequest, ListWorkdaysRequest__Output as _synod_v1_ListWorkdaysRequest__Output } from './synod/v1/ListWorkdaysRequest.js';
import type { ListWorkdaysResponse as _synod_v1_ListWorkdaysResponse, ListWorkdaysResponse__Output as _synod_v1_ListWorkdaysResponse__Output } from './synod/v1/ListWorkdaysResponse.js';
import type { MailboxMessage as _synod_v1_MailboxMessage, MailboxMessage__Output as _synod_v1_MailboxMessage__Output } from './synod/v1/MailboxMessage.js';
import type { Mount as _synod_v1_Mount, Mount__Output as _synod_v1_Mount__Output } from './synod/v1/Mount.js';
import type { NotKept as _synod_v1_NotKept, NotKept__Output as _synod_v1_NotKept__Output } from './synod/v1/NotKept.js';
import type { Outdated as _synod_v1_Outdated, Outdated__Output as _synod_v1_Outdated__Output } from './synod/v1/Outdated.js';
import type { Output as _synod_v1_Output, Output__Output as _synod_v1_Output__Output } from './synod/v1/Output.js';
import type { Parameter as _synod_v1_Parameter, Parameter__Output as _synod_v1_Parameter__Output } from './synod/v1/Parameter.js';
import type { Parts as _synod_v1_Parts, Parts__Output as _synod_v1_Parts__Output } from './synod/v1/Parts.js';
import type { PastTime as _synod_v1_PastTime, PastTime__Output as _synod_v1_PastTime__Output } from './synod/v1/PastTime.js';
import type { PauseQueueKeyRequest as _synod_v1_PauseQueueKeyRequest, PauseQueueKeyRequest__Output as _synod_v1_PauseQueueKeyRequest__Output } from './synod/v1/PauseQueueKeyRequest.js';
import type { PauseQueueKeyResponse as _synod_v1_PauseQueueKeyResponse, PauseQueueKeyResponse__Output as _synod_v1_PauseQueueKeyResponse__Output } from './synod/v1/PauseQueueKeyResponse.js';
import type { PauseQueueRequest as _synod_v1_PauseQueueRequest, PauseQueueRequest__Output as _synod_v1_PauseQueueRequest__Output } from './synod/v1/PauseQueueRequest.js';
import type { PauseQueueResponse as _synod_v1_PauseQueueResponse, PauseQueueResponse__Output as _synod_v1_PauseQueueResponse__Output } from './synod/v1/PauseQueueResponse.js';
import type { PauseScheduleRequest as _synod_v1_PauseScheduleRequest, PauseScheduleRequest__Output as _synod_v1_PauseScheduleRequest__Output } from './synod/v1/PauseScheduleRequest.js';
import type { PauseScheduleResponse as _synod_v1_PauseScheduleResponse, PauseScheduleResponse__Output as _synod_v1_PauseScheduleResponse__Output } from './synod/v1/PauseScheduleResponse.js';
import type { PlacementOptions as _synod_v1_PlacementOptions, PlacementOptions__Output as _synod_v1_PlacementOptions__Output } from './synod/v1/PlacementOptions.js';
import type { PlannedRun as _synod_v1_PlannedRun, PlannedRun__Output as _synod_v1_PlannedRun__Output } from './synod/v1/PlannedRun.js';
import type { PollPolicy as _synod_v1_PollPolicy, PollPolicy__Output as _synod_v1_PollPolicy__Output } from './synod/v1/PollPolicy.js';
import type { PreviewScheduleRequest as _synod_v1_PreviewScheduleRequest, PreviewScheduleRequest__Output as _synod_v1_PreviewScheduleRequest__Output } from './synod/v1/PreviewScheduleRequest.js';
import type { PreviewScheduleResponse as _synod_v1_PreviewScheduleResponse, PreviewScheduleResponse__Output as _synod_v1_PreviewScheduleResponse__Output } from './synod/v1/PreviewScheduleResponse.js';
import type { Published as _synod_v1_Published, Published__Output as _synod_v1_Published__Output } from './synod/v1/Published.js';
import type { Queue as _synod_v1_Queue, Queue__Output as _synod_v1_Queue__Output } from './synod/v1/Queue.js';
import type { QueueKey as _synod_v1_QueueKey, QueueKey__Output as _synod_v1_QueueKey__Output } from './synod/v1/QueueKey.js';
import type { QueueLoad as _synod_v1_QueueLoad, QueueLoad__Output as _synod_v1_QueueLoad__Output } from './synod/v1/QueueLoad.js';
import type { QueuePendingReason as _synod_v1_QueuePendingReason, QueuePendingReason__Output as _synod_v1_QueuePendingReason__Output } from './synod/v1/QueuePendingReason.js';
import type { QueueServiceClient as _synod_v1_QueueServiceClient, QueueServiceDefinition as _synod_v1_QueueServiceDefinition } from './synod/v1/QueueService.js';
import type { QueueSettings as _synod_v1_QueueSettings, QueueSettings__Output as _synod_v1_QueueSettings__Output } from './synod/v1/QueueSettings.js';
import type { QuotaWait as _synod_v1_QuotaWait, QuotaWait__Output as _synod_v1_QuotaWait__Output } from './synod/v1/QuotaWait.js';
import type { RateLimit as _synod_v1_RateLimit, RateLimit__Output as _synod_v1_RateLimit__Output } from './synod/v1/RateLimit.js';
import type { RecentRuns as _synod_v1_RecentRuns, RecentRuns__Output as _synod_v1_RecentRuns__Output } from './synod/v1/RecentRuns.js';
import type { RedriveQueueRequest as _synod_v1_RedriveQueueRequest, RedriveQueueRequest__Output as _synod_v1_RedriveQueueRequest__Output } from './synod/v1/RedriveQueueRequest.js';
import type { RedriveQueueResponse as _synod_v1_RedriveQueueResponse, RedriveQueueResponse__Output as _synod_v1_RedriveQueueResponse__Output } from './synod/v1/RedriveQueueResponse.js';
import type { RefusedCaller as _synod_v1_RefusedCaller, RefusedCaller__Output as _synod_v1_RefusedCaller__Output } from './synod/v1/RefusedCaller.js';
import type { RefusedDelivery as _synod_v1_RefusedDelivery, RefusedDelivery__Output as _synod_v1_RefusedDelivery__Output } from './synod/v1/RefusedDelivery.js';
import type { RemoteFile as _synod_v1_RemoteFile, RemoteFile__Output as _synod_v1_RemoteFile__Output } from './synod/v1/RemoteFile.js';
import type { ResetQueueKeyRequest as _synod_v1_ResetQueueKeyRequest, ResetQueueKeyRequest__Output as _synod_v1_ResetQueueKeyRequest__Output } from './synod/v1/ResetQueueKeyRequest.js';
import type { ResetQueueKeyResponse as _synod_v1_ResetQueueKeyResponse, ResetQueueKeyResponse__Output as _synod_v1_ResetQueueKeyResponse__Output } from './synod/v1/ResetQueueKeyResponse.js';
import type { ResetQueueRequest as _synod_v1_ResetQueueRequest, ResetQueueRequest__Output as _synod_v1_ResetQueueRequest__Output } from './synod/v1/ResetQueueRequest.js';
import type { ResetQueueResponse as _synod_v1_ResetQueueResponse, ResetQueueResponse__Output as _synod_v1_ResetQueueResponse__Output } from './synod/v1/ResetQueueResponse.js';
import type { ResumeQueueKeyRequest as _synod_v1_ResumeQueueKeyRequest, ResumeQueueKeyRequest__Output as _synod_v1_ResumeQueueKeyRequest__Output } from './synod/v1/ResumeQueueKeyRequest.js';
import type { ResumeQueueKeyResponse as _synod_v1_ResumeQueueKeyResponse, ResumeQueueKeyResponse__Output as _synod_v1_ResumeQueueKeyResponse__Output } from './synod/v1/ResumeQueueKeyResponse.js';
import type { ResumeQueueRequest as _synod_v1_ResumeQueueRequest, ResumeQueueRequest__Output as _synod_v1_ResumeQueueRequest__Output } from './synod/v1/ResumeQueueRequest.js';
import type { ResumeQueueResponse as _synod_v1_ResumeQueueResponse, ResumeQueueResponse__Output as _synod_v1_ResumeQueueResponse__Output } from './synod/v1/ResumeQueueResponse.js';
import type { ResumeScheduleRequest as _synod_v1_ResumeScheduleRequest, ResumeScheduleRequest__Output as _synod_v1_ResumeScheduleRequest__Output } from './synod/v1/ResumeScheduleRequest.js';
import type { ResumeScheduleResponse as _synod_v1_ResumeScheduleResponse, ResumeScheduleResponse__Output as _synod_v1_ResumeScheduleResponse__Output } from './synod/v1/ResumeScheduleResponse.js';
import type { RetryPolicy as _synod_v1_RetryPolicy, RetryPolicy__Output as _synod_v1_RetryPolicy__Output } from './synod/v1/RetryPolicy.js';
import type { RevokeTokenRequest as _synod_v1_RevokeTokenRequest, RevokeTokenRequest__Output as _synod_v1_RevokeTokenRequest__Output } from './synod/v1/RevokeTokenRequest.js';
import type { RevokeTokenResponse as _synod_v1_RevokeTokenResponse, RevokeTokenResponse__Output as _synod_v1_RevokeTokenResponse__Output } from './synod/v1/RevokeTokenResponse.js';
import type { Schedule as _synod_v1_Schedule, Schedule__Output as _synod_v1_Schedule__Output } from './synod/v1/Schedule.js';
import type { ScheduleDay as _synod_v1_ScheduleDay, ScheduleDay__Output as _synod_v1_ScheduleDay__Output } from './synod/v1/ScheduleDay.js';
import type { ScheduleResult as _synod_v1_ScheduleResult, ScheduleResult__Output as _synod_v1_ScheduleResult__Output } from './synod/v1/ScheduleResult.js';
import type { ScheduleRun as _synod_v1_ScheduleRun, ScheduleRun__Output as _synod_v1_ScheduleRun__Output } from './synod/v1/ScheduleRun.js';
import type { ScheduleServiceClient as _synod_v1_ScheduleServiceClient, ScheduleServiceDefinition as _synod_v1_ScheduleServiceDefinition } from './synod/v1/ScheduleService.js';
import type { ScheduleSpec as _synod_v1_ScheduleSpec, ScheduleSpec__Output as _synod_v1_ScheduleSpec__Output } from './synod/v1/ScheduleSpec.js';
import type { ScheduleTime as _synod_v1_ScheduleTime, ScheduleTime__Output as _synod_v1_ScheduleTime__Output } from './synod/v1/ScheduleTime.js';
import type { SetAccessRequest as _synod_v1_SetAccessRequest, SetAccessRequest__Output as _synod_v1_SetAccessRequest__Output } from './synod/v1/SetAccessRequest.js';
import type { SetAccessResponse as _synod_v1_SetAccessResponse, SetAccessResponse__Output as _synod_v1_SetAccessResponse__Output } from './synod/v1/SetAccessResponse.js';
import type { SetQueueKeyRequest as _synod_v1_SetQueueKeyRequest, SetQueueKeyRequest__Output as _synod_v1_SetQueueKeyRequest__Output } from './synod/v1/SetQueueKeyRequest.js';
import type { SetQueueKeyResponse as _synod_v1_SetQueueKeyResponse, SetQueueKeyResponse__Output as _synod_v1_SetQueueKeyResponse__Output } from './synod/v1/SetQueueKeyResponse.js';
import type { SetQueueRequest as _synod_v1_SetQueueRequest, SetQueueRequest__Output as _synod_v1_SetQueueRequest__Output } from './synod/v1/SetQueueRequest.js';
import type { SetQueueResponse as _synod_v1_SetQueueResponse, SetQueueResponse__Output as _synod_v1_SetQueueResponse__Output } from './synod/v1/SetQueueResponse.js';
import type { SetScheduleRequest as _synod_v1_SetScheduleRequest, SetScheduleRequest__Output as _synod_v1_SetScheduleRequest__Output } from './synod/v1/SetScheduleRequest.js';
import type { SetScheduleResponse as _synod_v1_SetScheduleResponse, SetScheduleResponse__Output as _synod_v1_SetScheduleResponse__Output } from './synod/v1/SetScheduleResponse.js';
import type { SetWorkdaysRequest as _synod_v1_SetWorkdaysRequest, SetWorkdaysRequest__Output as _synod_v1_SetWorkdaysRequest__Output } from './synod/v1/SetWorkdaysRequest.js';
import type { SetWorkdaysResponse as _synod_v1_SetWorkdaysResponse, SetWorkdaysResponse__Output as _synod_v1_SetWorkdaysResponse__Output } from './synod/v1/SetWorkdaysResponse.js';
import type { Signal as _synod_v1_Signal, Signal__Output as _synod_v1_Signal__Output } from './synod/v1/Signal.js';
import type { StatusRange as _synod_v1_StatusRange, StatusRange__Output as _synod_v1_StatusRange__Output } from './synod/v1/StatusRange.js';
import type { Step as _synod_v1_Step, Step__Output as _synod_v1_Step__Output } from './synod/v1/Step.js';
import type { StepHistory as _synod_v1_StepHistory, StepHistory__Output as _synod_v1_StepHistory__Output } from './synod/v1/StepHistory.js';
import type { StepStatus as _synod_v1_StepStatus, StepStatus__Output as _synod_v1_StepStatus__Output } from './synod/v1/StepStatus.js';
import type { StoppedHandler as _synod_v1_StoppedHandler, StoppedHandler__Output as _synod_v1_StoppedHandler__Output } from './synod/v1/StoppedHandler.js';
import type { Timing as _synod_v1_Timing, Timing__Output as _synod_v1_Timing__Output } from './synod/v1/Timing.js';
import type { TriggerScheduleRequest as _synod_v1_TriggerScheduleRequest, TriggerScheduleRequest__Output as _synod_v1_TriggerScheduleRequest__Output } from './synod/v1/TriggerScheduleRequest.js';
import type { TriggerScheduleResponse as _synod_v1_TriggerScheduleResponse, TriggerScheduleResponse__Output as _synod_v1_TriggerScheduleResponse__Output } from './synod/v1/TriggerScheduleResponse.js';
import type { Ulimit as _synod_v1_Ulimit, Ulimit__Output as _synod_v1_Ulimit__Output } from './synod/v1/Ulimit.js';
import type { UncountedRun as _synod_v1_UncountedRun, UncountedRun__Output as _synod_v1_UncountedRun__Output } from './synod/v1/UncountedRun.js';
import type { UnverifiedDeliveries as _synod_v1_UnverifiedDeliveries, UnverifiedDeliveries__Output as _synod_v1_UnverifiedDeliveries__Output } from './synod/v1/UnverifiedDeliveries.js';
import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from './synod/v1/ValueRef.js';
import type { WaitTask as _synod_v1_WaitTask, WaitTask__Output as _synod_v1_WaitTask__Output } from './synod/v1/WaitTask.js';
import type { WebhookRefusals as _synod_v1_WebhookRefusals, WebhookRefusals__Output as _synod_v1_WebhookRefusals__Output } from './synod/v1/WebhookRefusals.js';
import type { WebhookSpec as _synod_v1_WebhookSpec, WebhookSpec__Output as _synod_v1_WebhookSpec__Output } from './synod/v1/WebhookSpec.js';
import type { Winner as _synod_v1_Winner, Winner__Output as _synod_v1_Winner__Output } from './synod/v1/Winner.js';
import type { WorkdaySet as _synod_v1_WorkdaySet, WorkdaySet__Output as _synod_v1_WorkdaySet__Output } from './synod/v1/WorkdaySet.js';
import type { WorkdaysSpec as _synod_v1_WorkdaysSpec, WorkdaysSpec__Output as _synod_v1_WorkdaysSpec__Output } from './synod/v1/WorkdaysSpec.js';
import type { WorkflowTask as _synod_v1_WorkflowTask, WorkflowTask__Output as _synod_v1_WorkflowTask__Output } from './synod/v1/WorkflowTask.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  synod: {
    v1: {
      AccessMode: EnumTypeDefinition
      AccessService: SubtypeConstructor<typeof grpc.Client, _synod_v1_AccessServiceClient> & { service: _synod_v1_AccessServiceDefinition }
      AccessToken: MessageTypeDefinition<_synod_v1_AccessToken, _synod_v1_AccessToken__Output>
      ArraySpec: MessageTypeDefinition<_synod_v1_ArraySpec, _synod_v1_ArraySpec__Output>
      Attempt: MessageTypeDefinition<_synod_v1_Attempt, _synod_v1_Attempt__Output>
      AttemptPod: MessageTypeDefinition<_synod_v1_AttemptPod, _synod_v1_AttemptPod__Output>
      AttemptState: EnumTypeDefinition
      AuditRecord: MessageTypeDefinition<_synod_v1_AuditRecord, _synod_v1_AuditRecord__Output>
      AuditSubject: EnumTypeDefinition
      AwaitedRun: MessageTypeDefinition<_synod_v1_AwaitedRun, _synod_v1_AwaitedRun__Output>
      BackfillPlan: MessageTypeDefinition<_synod_v1_BackfillPlan, _synod_v1_BackfillPlan__Output>
      BackfillScheduleRequest: MessageTypeDefinition<_synod_v1_BackfillScheduleRequest, _synod_v1_BackfillScheduleRequest__Output>
      BackfillScheduleResponse: MessageTypeDefinition<_synod_v1_BackfillScheduleResponse, _synod_v1_BackfillScheduleResponse__Output>
      Backoff: EnumTypeDefinition
      BootstrapTokenRequest: MessageTypeDefinition<_synod_v1_BootstrapTokenRequest, _synod_v1_BootstrapTokenRequest__Output>
      BootstrapTokenResponse: MessageTypeDefinition<_synod_v1_BootstrapTokenResponse, _synod_v1_BootstrapTokenResponse__Output>
      Bundle: MessageTypeDefinition<_synod_v1_Bundle, _synod_v1_Bundle__Output>
      CalendarRow: MessageTypeDefinition<_synod_v1_CalendarRow, _synod_v1_CalendarRow__Output>
      CalledBy: MessageTypeDefinition<_synod_v1_CalledBy, _synod_v1_CalledBy__Output>
      CalledJob: MessageTypeDefinition<_synod_v1_CalledJob, _synod_v1_CalledJob__Output>
      CatchUpPolicy: EnumTypeDefinition
      CleanUp: MessageTypeDefinition<_synod_v1_CleanUp, _synod_v1_CleanUp__Output>
      CleanUpState: EnumTypeDefinition
      ContainerNetwork: EnumTypeDefinition
      CreateTokenRequest: MessageTypeDefinition<_synod_v1_CreateTokenRequest, _synod_v1_CreateTokenRequest__Output>
      CreateTokenResponse: MessageTypeDefinition<_synod_v1_CreateTokenResponse, _synod_v1_CreateTokenResponse__Output>
      CronTiming: MessageTypeDefinition<_synod_v1_CronTiming, _synod_v1_CronTiming__Output>
      DayOffPolicy: EnumTypeDefinition
      DeleteScheduleRequest: MessageTypeDefinition<_synod_v1_DeleteScheduleRequest, _synod_v1_DeleteScheduleRequest__Output>
      DeleteScheduleResponse: MessageTypeDefinition<_synod_v1_DeleteScheduleResponse, _synod_v1_DeleteScheduleResponse__Output>
      DeleteWorkdaysRequest: MessageTypeDefinition<_synod_v1_DeleteWorkdaysRequest, _synod_v1_DeleteWorkdaysRequest__Output>
      DeleteWorkdaysResponse: MessageTypeDefinition<_synod_v1_DeleteWorkdaysResponse, _synod_v1_DeleteWorkdaysResponse__Output>
      DependentRun: MessageTypeDefinition<_synod_v1_DependentRun, _synod_v1_DependentRun__Output>
      DstRule: EnumTypeDefinition
      DuplicatePolicy: EnumTypeDefinition
      Event: MessageTypeDefinition<_synod_v1_Event, _synod_v1_Event__Output>
      ExecLimits: MessageTypeDefinition<_synod_v1_ExecLimits, _synod_v1_ExecLimits__Output>
      ExecTask: MessageTypeDefinition<_synod_v1_ExecTask, _synod_v1_ExecTask__Output>
      ExecutionMode: EnumTypeDefinition
      ExplainQueueRequest: MessageTypeDefinition<_synod_v1_ExplainQueueRequest, _synod_v1_ExplainQueueRequest__Output>
      ExplainQueueResponse: MessageTypeDefinition<_synod_v1_ExplainQueueResponse, _synod_v1_ExplainQueueResponse__Output>
      FiringDecision: MessageTypeDefinition<_synod_v1_FiringDecision, _synod_v1_FiringDecision__Output>
      FiringOrigin: EnumTypeDefinition
      FiringOutcome: EnumTypeDefinition
      GetAccessReportRequest: MessageTypeDefinition<_synod_v1_GetAccessReportRequest, _synod_v1_GetAccessReportRequest__Output>
      GetAccessReportResponse: MessageTypeDefinition<_synod_v1_GetAccessReportResponse, _synod_v1_GetAccessReportResponse__Output>
      GetCalendarRequest: MessageTypeDefinition<_synod_v1_GetCalendarRequest, _synod_v1_GetCalendarRequest__Output>
      GetCalendarResponse: MessageTypeDefinition<_synod_v1_GetCalendarResponse, _synod_v1_GetCalendarResponse__Output>
      GetCallerRequest: MessageTypeDefinition<_synod_v1_GetCallerRequest, _synod_v1_GetCallerRequest__Output>
      GetCallerResponse: MessageTypeDefinition<_synod_v1_GetCallerResponse, _synod_v1_GetCallerResponse__Output>
      GetDependentsRequest: MessageTypeDefinition<_synod_v1_GetDependentsRequest, _synod_v1_GetDependentsRequest__Output>
      GetDependentsResponse: MessageTypeDefinition<_synod_v1_GetDependentsResponse, _synod_v1_GetDependentsResponse__Output>
      GetQueueKeyRequest: MessageTypeDefinition<_synod_v1_GetQueueKeyRequest, _synod_v1_GetQueueKeyRequest__Output>
      GetQueueKeyResponse: MessageTypeDefinition<_synod_v1_GetQueueKeyResponse, _synod_v1_GetQueueKeyResponse__Output>
      GetQueueRequest: MessageTypeDefinition<_synod_v1_GetQueueRequest, _synod_v1_GetQueueRequest__Output>
      GetQueueResponse: MessageTypeDefinition<_synod_v1_GetQueueResponse, _synod_v1_GetQueueResponse__Output>
      GetRecentRunsRequest: MessageTypeDefinition<_synod_v1_GetRecentRunsRequest, _synod_v1_GetRecentRunsRequest__Output>
      GetRecentRunsResponse: MessageTypeDefinition<_synod_v1_GetRecentRunsResponse, _synod_v1_GetRecentRunsResponse__Output>
      GetScheduleRequest: MessageTypeDefinition<_synod_v1_GetScheduleRequest, _synod_v1_GetScheduleRequest__Output>
      GetScheduleResponse: MessageTypeDefinition<_synod_v1_GetScheduleResponse, _synod_v1_GetScheduleResponse__Output>
      GetWorkdaysRequest: MessageTypeDefinition<_synod_v1_GetWorkdaysRequest, _synod_v1_GetWorkdaysRequest__Output>
      GetWorkdaysResponse: MessageTypeDefinition<_synod_v1_GetWorkdaysResponse, _synod_v1_GetWorkdaysResponse__Output>
      HandlerTask: MessageTypeDefinition<_synod_v1_HandlerTask, _synod_v1_HandlerTask__Output>
      HttpTask: MessageTypeDefinition<_synod_v1_HttpTask, _synod_v1_HttpTask__Output>
      InnerSignal: MessageTypeDefinition<_synod_v1_InnerSignal, _synod_v1_InnerSignal__Output>
      IntervalTiming: MessageTypeDefinition<_synod_v1_IntervalTiming, _synod_v1_IntervalTiming__Output>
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
      LimitsPolicy: EnumTypeDefinition
      ListAuditRequest: MessageTypeDefinition<_synod_v1_ListAuditRequest, _synod_v1_ListAuditRequest__Output>
      ListAuditResponse: MessageTypeDefinition<_synod_v1_ListAuditResponse, _synod_v1_ListAuditResponse__Output>
      ListQueueKeysRequest: MessageTypeDefinition<_synod_v1_ListQueueKeysRequest, _synod_v1_ListQueueKeysRequest__Output>
      ListQueueKeysResponse: MessageTypeDefinition<_synod_v1_ListQueueKeysResponse, _synod_v1_ListQueueKeysResponse__Output>
      ListQueuesRequest: MessageTypeDefinition<_synod_v1_ListQueuesRequest, _synod_v1_ListQueuesRequest__Output>
      ListQueuesResponse: MessageTypeDefinition<_synod_v1_ListQueuesResponse, _synod_v1_ListQueuesResponse__Output>
      ListScheduleDaysRequest: MessageTypeDefinition<_synod_v1_ListScheduleDaysRequest, _synod_v1_ListScheduleDaysRequest__Output>
      ListScheduleDaysResponse: MessageTypeDefinition<_synod_v1_ListScheduleDaysResponse, _synod_v1_ListScheduleDaysResponse__Output>
      ListScheduleRunsRequest: MessageTypeDefinition<_synod_v1_ListScheduleRunsRequest, _synod_v1_ListScheduleRunsRequest__Output>
      ListScheduleRunsResponse: MessageTypeDefinition<_synod_v1_ListScheduleRunsResponse, _synod_v1_ListScheduleRunsResponse__Output>
      ListSchedulesRequest: MessageTypeDefinition<_synod_v1_ListSchedulesRequest, _synod_v1_ListSchedulesRequest__Output>
      ListSchedulesResponse: MessageTypeDefinition<_synod_v1_ListSchedulesResponse, _synod_v1_ListSchedulesResponse__Output>
      ListTokensRequest: MessageTypeDefinition<_synod_v1_ListTokensRequest, _synod_v1_ListTokensRequest__Output>
      ListTokensResponse: MessageTypeDefinition<_synod_v1_ListTokensResponse, _synod_v1_ListTokensResponse__Output>
      ListWorkdaysRequest: MessageTypeDefinition<_synod_v1_ListWorkdaysRequest, _synod_v1_ListWorkdaysRequest__Output>
      ListWorkdaysResponse: MessageTypeDefinition<_synod_v1_ListWorkdaysResponse, _synod_v1_ListWorkdaysResponse__Output>
      MailboxMessage: MessageTypeDefinition<_synod_v1_MailboxMessage, _synod_v1_MailboxMessage__Output>
      Mount: MessageTypeDefinition<_synod_v1_Mount, _synod_v1_Mount__Output>
      NotKept: MessageTypeDefinition<_synod_v1_NotKept, _synod_v1_NotKept__Output>
      Outdated: MessageTypeDefinition<_synod_v1_Outdated, _synod_v1_Outdated__Output>
      Output: MessageTypeDefinition<_synod_v1_Output, _synod_v1_Output__Output>
      OverlapPolicy: EnumTypeDefinition
      Parameter: MessageTypeDefinition<_synod_v1_Parameter, _synod_v1_Parameter__Output>
      ParameterType: EnumTypeDefinition
      PartState: EnumTypeDefinition
      Parts: MessageTypeDefinition<_synod_v1_Parts, _synod_v1_Parts__Output>
      PastTime: MessageTypeDefinition<_synod_v1_PastTime, _synod_v1_PastTime__Output>
      PauseQueueKeyRequest: MessageTypeDefinition<_synod_v1_PauseQueueKeyRequest, _synod_v1_PauseQueueKeyRequest__Output>
      PauseQueueKeyResponse: MessageTypeDefinition<_synod_v1_PauseQueueKeyResponse, _synod_v1_PauseQueueKeyResponse__Output>
      PauseQueueRequest: MessageTypeDefinition<_synod_v1_PauseQueueRequest, _synod_v1_PauseQueueRequest__Output>
      PauseQueueResponse: MessageTypeDefinition<_synod_v1_PauseQueueResponse, _synod_v1_PauseQueueResponse__Output>
      PauseScheduleRequest: MessageTypeDefinition<_synod_v1_PauseScheduleRequest, _synod_v1_PauseScheduleRequest__Output>
      PauseScheduleResponse: MessageTypeDefinition<_synod_v1_PauseScheduleResponse, _synod_v1_PauseScheduleResponse__Output>
      PlacementOptions: MessageTypeDefinition<_synod_v1_PlacementOptions, _synod_v1_PlacementOptions__Output>
      PlacementPolicy: EnumTypeDefinition
      PlannedRun: MessageTypeDefinition<_synod_v1_PlannedRun, _synod_v1_PlannedRun__Output>
      PollPolicy: MessageTypeDefinition<_synod_v1_PollPolicy, _synod_v1_PollPolicy__Output>
      PreviewScheduleRequest: MessageTypeDefinition<_synod_v1_PreviewScheduleRequest, _synod_v1_PreviewScheduleRequest__Output>
      PreviewScheduleResponse: MessageTypeDefinition<_synod_v1_PreviewScheduleResponse, _synod_v1_PreviewScheduleResponse__Output>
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
      RecentRuns: MessageTypeDefinition<_synod_v1_RecentRuns, _synod_v1_RecentRuns__Output>
      RedriveQueueRequest: MessageTypeDefinition<_synod_v1_RedriveQueueRequest, _synod_v1_RedriveQueueRequest__Output>
      RedriveQueueResponse: MessageTypeDefinition<_synod_v1_RedriveQueueResponse, _synod_v1_RedriveQueueResponse__Output>
      RefusedCaller: MessageTypeDefinition<_synod_v1_RefusedCaller, _synod_v1_RefusedCaller__Output>
      RefusedDelivery: MessageTypeDefinition<_synod_v1_RefusedDelivery, _synod_v1_RefusedDelivery__Output>
      RemoteFile: MessageTypeDefinition<_synod_v1_RemoteFile, _synod_v1_RemoteFile__Output>
      ResetQueueKeyRequest: MessageTypeDefinition<_synod_v1_ResetQueueKeyRequest, _synod_v1_ResetQueueKeyRequest__Output>
      ResetQueueKeyResponse: MessageTypeDefinition<_synod_v1_ResetQueueKeyResponse, _synod_v1_ResetQueueKeyResponse__Output>
      ResetQueueRequest: MessageTypeDefinition<_synod_v1_ResetQueueRequest, _synod_v1_ResetQueueRequest__Output>
      ResetQueueResponse: MessageTypeDefinition<_synod_v1_ResetQueueResponse, _synod_v1_ResetQueueResponse__Output>
      ResumeQueueKeyRequest: MessageTypeDefinition<_synod_v1_ResumeQueueKeyRequest, _synod_v1_ResumeQueueKeyRequest__Output>
      ResumeQueueKeyResponse: MessageTypeDefinition<_synod_v1_ResumeQueueKeyResponse, _synod_v1_ResumeQueueKeyResponse__Output>
      ResumeQueueRequest: MessageTypeDefinition<_synod_v1_ResumeQueueRequest, _synod_v1_ResumeQueueRequest__Output>
      ResumeQueueResponse: MessageTypeDefinition<_synod_v1_ResumeQueueResponse, _synod_v1_ResumeQueueResponse__Output>
      ResumeScheduleRequest: MessageTypeDefinition<_synod_v1_ResumeScheduleRequest, _synod_v1_ResumeScheduleRequest__Output>
      ResumeScheduleResponse: MessageTypeDefinition<_synod_v1_ResumeScheduleResponse, _synod_v1_ResumeScheduleResponse__Output>
      RetryPolicy: MessageTypeDefinition<_synod_v1_RetryPolicy, _synod_v1_RetryPolicy__Output>
      RevokeTokenRequest: MessageTypeDefinition<_synod_v1_RevokeTokenRequest, _synod_v1_RevokeTokenRequest__Output>
      RevokeTokenResponse: MessageTypeDefinition<_synod_v1_RevokeTokenResponse, _synod_v1_RevokeTokenResponse__Output>
      Schedule: MessageTypeDefinition<_synod_v1_Schedule, _synod_v1_Schedule__Output>
      ScheduleDay: MessageTypeDefinition<_synod_v1_ScheduleDay, _synod_v1_ScheduleDay__Output>
      ScheduleResult: MessageTypeDefinition<_synod_v1_ScheduleResult, _synod_v1_ScheduleResult__Output>
      ScheduleRun: MessageTypeDefinition<_synod_v1_ScheduleRun, _synod_v1_ScheduleRun__Output>
      ScheduleService: SubtypeConstructor<typeof grpc.Client, _synod_v1_ScheduleServiceClient> & { service: _synod_v1_ScheduleServiceDefinition }
      ScheduleSpec: MessageTypeDefinition<_synod_v1_ScheduleSpec, _synod_v1_ScheduleSpec__Output>
      ScheduleTime: MessageTypeDefinition<_synod_v1_ScheduleTime, _synod_v1_ScheduleTime__Output>
      SetAccessRequest: MessageTypeDefinition<_synod_v1_SetAccessRequest, _synod_v1_SetAccessRequest__Output>
      SetAccessResponse: MessageTypeDefinition<_synod_v1_SetAccessResponse, _synod_v1_SetAccessResponse__Output>
      SetQueueKeyRequest: MessageTypeDefinition<_synod_v1_SetQueueKeyRequest, _synod_v1_SetQueueKeyRequest__Output>
      SetQueueKeyResponse: MessageTypeDefinition<_synod_v1_SetQueueKeyResponse, _synod_v1_SetQueueKeyResponse__Output>
      SetQueueRequest: MessageTypeDefinition<_synod_v1_SetQueueRequest, _synod_v1_SetQueueRequest__Output>
      SetQueueResponse: MessageTypeDefinition<_synod_v1_SetQueueResponse, _synod_v1_SetQueueResponse__Output>
      SetScheduleRequest: MessageTypeDefinition<_synod_v1_SetScheduleRequest, _synod_v1_SetScheduleRequest__Output>
      SetScheduleResponse: MessageTypeDefinition<_synod_v1_SetScheduleResponse, _synod_v1_SetScheduleResponse__Output>
      SetWorkdaysRequest: MessageTypeDefinition<_synod_v1_SetWorkdaysRequest, _synod_v1_SetWorkdaysRequest__Output>
      SetWorkdaysResponse: MessageTypeDefinition<_synod_v1_SetWorkdaysResponse, _synod_v1_SetWorkdaysResponse__Output>
      Signal: MessageTypeDefinition<_synod_v1_Signal, _synod_v1_Signal__Output>
      StatusRange: MessageTypeDefinition<_synod_v1_StatusRange, _synod_v1_StatusRange__Output>
      Step: MessageTypeDefinition<_synod_v1_Step, _synod_v1_Step__Output>
      StepHistory: MessageTypeDefinition<_synod_v1_StepHistory, _synod_v1_StepHistory__Output>
      StepStatus: MessageTypeDefinition<_synod_v1_StepStatus, _synod_v1_StepStatus__Output>
      StoppedHandler: MessageTypeDefinition<_synod_v1_StoppedHandler, _synod_v1_StoppedHandler__Output>
      Timing: MessageTypeDefinition<_synod_v1_Timing, _synod_v1_Timing__Output>
      TokenRole: EnumTypeDefinition
      TokenState: EnumTypeDefinition
      TriggerScheduleRequest: MessageTypeDefinition<_synod_v1_TriggerScheduleRequest, _synod_v1_TriggerScheduleRequest__Output>
      TriggerScheduleResponse: MessageTypeDefinition<_synod_v1_TriggerScheduleResponse, _synod_v1_TriggerScheduleResponse__Output>
      Ulimit: MessageTypeDefinition<_synod_v1_Ulimit, _synod_v1_Ulimit__Output>
      UncountedRun: MessageTypeDefinition<_synod_v1_UncountedRun, _synod_v1_UncountedRun__Output>
      UnverifiedDeliveries: MessageTypeDefinition<_synod_v1_UnverifiedDeliveries, _synod_v1_UnverifiedDeliveries__Output>
      ValueRef: MessageTypeDefinition<_synod_v1_ValueRef, _synod_v1_ValueRef__Output>
      WaitReason: EnumTypeDefinition
      WaitTask: MessageTypeDefinition<_synod_v1_WaitTask, _synod_v1_WaitTask__Output>
      WebhookRefusals: MessageTypeDefinition<_synod_v1_WebhookRefusals, _synod_v1_WebhookRefusals__Output>
      WebhookSkipAnswer: EnumTypeDefinition
      WebhookSpec: MessageTypeDefinition<_synod_v1_WebhookSpec, _synod_v1_WebhookSpec__Output>
      WebhookVerification: EnumTypeDefinition
      Winner: MessageTypeDefinition<_synod_v1_Winner, _synod_v1_Winner__Output>
      WinnerKind: EnumTypeDefinition
      WorkdaySet: MessageTypeDefinition<_synod_v1_WorkdaySet, _synod_v1_WorkdaySet__Output>
      WorkdaysSpec: MessageTypeDefinition<_synod_v1_WorkdaysSpec, _synod_v1_WorkdaysSpec__Output>
      WorkflowTask: MessageTypeDefinition<_synod_v1_WorkflowTask, _synod_v1_WorkflowTask__Output>
    }
  }
}

