import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { Any as _google_protobuf_Any, Any__Output as _google_protobuf_Any__Output } from './google/protobuf/Any.js';
import type { Status as _google_rpc_Status, Status__Output as _google_rpc_Status__Output } from './google/rpc/Status.js';
import type { Accept as _synod_v1_Accept, Accept__Output as _synod_v1_Accept__Output } from './synod/v1/Accept.js';
import type { Accepted as _synod_v1_Accepted, Accepted__Output as _synod_v1_Accepted__Output } from './synod/v1/Accepted.js';
import type { AcceptedEntry as _synod_v1_AcceptedEntry, AcceptedEntry__Output as _synod_v1_AcceptedEntry__Output } from './synod/v1/AcceptedEntry.js';
import type { AgentServiceClient as _synod_v1_AgentServiceClient, AgentServiceDefinition as _synod_v1_AgentServiceDefinition } from './synod/v1/AgentService.js';
import type { ArchivedLog as _synod_v1_ArchivedLog, ArchivedLog__Output as _synod_v1_ArchivedLog__Output } from './synod/v1/ArchivedLog.js';
import type { ArraySpec as _synod_v1_ArraySpec, ArraySpec__Output as _synod_v1_ArraySpec__Output } from './synod/v1/ArraySpec.js';
import type { Assignment as _synod_v1_Assignment, Assignment__Output as _synod_v1_Assignment__Output } from './synod/v1/Assignment.js';
import type { Assignments as _synod_v1_Assignments, Assignments__Output as _synod_v1_Assignments__Output } from './synod/v1/Assignments.js';
import type { Attempt as _synod_v1_Attempt, Attempt__Output as _synod_v1_Attempt__Output } from './synod/v1/Attempt.js';
import type { AttemptEnd as _synod_v1_AttemptEnd, AttemptEnd__Output as _synod_v1_AttemptEnd__Output } from './synod/v1/AttemptEnd.js';
import type { AttemptPod as _synod_v1_AttemptPod, AttemptPod__Output as _synod_v1_AttemptPod__Output } from './synod/v1/AttemptPod.js';
import type { AttemptRef as _synod_v1_AttemptRef, AttemptRef__Output as _synod_v1_AttemptRef__Output } from './synod/v1/AttemptRef.js';
import type { AttemptReport as _synod_v1_AttemptReport, AttemptReport__Output as _synod_v1_AttemptReport__Output } from './synod/v1/AttemptReport.js';
import type { AttemptTimes as _synod_v1_AttemptTimes, AttemptTimes__Output as _synod_v1_AttemptTimes__Output } from './synod/v1/AttemptTimes.js';
import type { AwaitedRun as _synod_v1_AwaitedRun, AwaitedRun__Output as _synod_v1_AwaitedRun__Output } from './synod/v1/AwaitedRun.js';
import type { BackfillPlan as _synod_v1_BackfillPlan, BackfillPlan__Output as _synod_v1_BackfillPlan__Output } from './synod/v1/BackfillPlan.js';
import type { BackfillScheduleRequest as _synod_v1_BackfillScheduleRequest, BackfillScheduleRequest__Output as _synod_v1_BackfillScheduleRequest__Output } from './synod/v1/BackfillScheduleRequest.js';
import type { BackfillScheduleResponse as _synod_v1_BackfillScheduleResponse, BackfillScheduleResponse__Output as _synod_v1_BackfillScheduleResponse__Output } from './synod/v1/BackfillScheduleResponse.js';
import type { Ballot as _synod_v1_Ballot, Ballot__Output as _synod_v1_Ballot__Output } from './synod/v1/Ballot.js';
import type { BulkResult as _synod_v1_BulkResult, BulkResult__Output as _synod_v1_BulkResult__Output } from './synod/v1/BulkResult.js';
import type { Bundle as _synod_v1_Bundle, Bundle__Output as _synod_v1_Bundle__Output } from './synod/v1/Bundle.js';
import type { CalendarRow as _synod_v1_CalendarRow, CalendarRow__Output as _synod_v1_CalendarRow__Output } from './synod/v1/CalendarRow.js';
import type { Call as _synod_v1_Call, Call__Output as _synod_v1_Call__Output } from './synod/v1/Call.js';
import type { CalledBy as _synod_v1_CalledBy, CalledBy__Output as _synod_v1_CalledBy__Output } from './synod/v1/CalledBy.js';
import type { CalledJob as _synod_v1_CalledJob, CalledJob__Output as _synod_v1_CalledJob__Output } from './synod/v1/CalledJob.js';
import type { CancelJobRequest as _synod_v1_CancelJobRequest, CancelJobRequest__Output as _synod_v1_CancelJobRequest__Output } from './synod/v1/CancelJobRequest.js';
import type { CancelJobResponse as _synod_v1_CancelJobResponse, CancelJobResponse__Output as _synod_v1_CancelJobResponse__Output } from './synod/v1/CancelJobResponse.js';
import type { CancelJobsRequest as _synod_v1_CancelJobsRequest, CancelJobsRequest__Output as _synod_v1_CancelJobsRequest__Output } from './synod/v1/CancelJobsRequest.js';
import type { CancelJobsResponse as _synod_v1_CancelJobsResponse, CancelJobsResponse__Output as _synod_v1_CancelJobsResponse__Output } from './synod/v1/CancelJobsResponse.js';
import type { Cancellations as _synod_v1_Cancellations, Cancellations__Output as _synod_v1_Cancellations__Output } from './synod/v1/Cancellations.js';
import type { ChangeJobRequest as _synod_v1_ChangeJobRequest, ChangeJobRequest__Output as _synod_v1_ChangeJobRequest__Output } from './synod/v1/ChangeJobRequest.js';
import type { ChangeJobResponse as _synod_v1_ChangeJobResponse, ChangeJobResponse__Output as _synod_v1_ChangeJobResponse__Output } from './synod/v1/ChangeJobResponse.js';
import type { ChangeJobsRequest as _synod_v1_ChangeJobsRequest, ChangeJobsRequest__Output as _synod_v1_ChangeJobsRequest__Output } from './synod/v1/ChangeJobsRequest.js';
import type { ChangeJobsResponse as _synod_v1_ChangeJobsResponse, ChangeJobsResponse__Output as _synod_v1_ChangeJobsResponse__Output } from './synod/v1/ChangeJobsResponse.js';
import type { CheckFenceRequest as _synod_v1_CheckFenceRequest, CheckFenceRequest__Output as _synod_v1_CheckFenceRequest__Output } from './synod/v1/CheckFenceRequest.js';
import type { CheckFenceResponse as _synod_v1_CheckFenceResponse, CheckFenceResponse__Output as _synod_v1_CheckFenceResponse__Output } from './synod/v1/CheckFenceResponse.js';
import type { Chosen as _synod_v1_Chosen, Chosen__Output as _synod_v1_Chosen__Output } from './synod/v1/Chosen.js';
import type { CleanUp as _synod_v1_CleanUp, CleanUp__Output as _synod_v1_CleanUp__Output } from './synod/v1/CleanUp.js';
import type { CommandsProposed as _synod_v1_CommandsProposed, CommandsProposed__Output as _synod_v1_CommandsProposed__Output } from './synod/v1/CommandsProposed.js';
import type { Confirm as _synod_v1_Confirm, Confirm__Output as _synod_v1_Confirm__Output } from './synod/v1/Confirm.js';
import type { Confirmed as _synod_v1_Confirmed, Confirmed__Output as _synod_v1_Confirmed__Output } from './synod/v1/Confirmed.js';
import type { CountJobsRequest as _synod_v1_CountJobsRequest, CountJobsRequest__Output as _synod_v1_CountJobsRequest__Output } from './synod/v1/CountJobsRequest.js';
import type { CountJobsResponse as _synod_v1_CountJobsResponse, CountJobsResponse__Output as _synod_v1_CountJobsResponse__Output } from './synod/v1/CountJobsResponse.js';
import type { CountQueuedJobsRequest as _synod_v1_CountQueuedJobsRequest, CountQueuedJobsRequest__Output as _synod_v1_CountQueuedJobsRequest__Output } from './synod/v1/CountQueuedJobsRequest.js';
import type { CountQueuedJobsResponse as _synod_v1_CountQueuedJobsResponse, CountQueuedJobsResponse__Output as _synod_v1_CountQueuedJobsResponse__Output } from './synod/v1/CountQueuedJobsResponse.js';
import type { CountWaitingStepsRequest as _synod_v1_CountWaitingStepsRequest, CountWaitingStepsRequest__Output as _synod_v1_CountWaitingStepsRequest__Output } from './synod/v1/CountWaitingStepsRequest.js';
import type { CountWaitingStepsResponse as _synod_v1_CountWaitingStepsResponse, CountWaitingStepsResponse__Output as _synod_v1_CountWaitingStepsResponse__Output } from './synod/v1/CountWaitingStepsResponse.js';
import type { CronTiming as _synod_v1_CronTiming, CronTiming__Output as _synod_v1_CronTiming__Output } from './synod/v1/CronTiming.js';
import type { DeleteJobRequest as _synod_v1_DeleteJobRequest, DeleteJobRequest__Output as _synod_v1_DeleteJobRequest__Output } from './synod/v1/DeleteJobRequest.js';
import type { DeleteJobResponse as _synod_v1_DeleteJobResponse, DeleteJobResponse__Output as _synod_v1_DeleteJobResponse__Output } from './synod/v1/DeleteJobResponse.js';
import type { DeleteJobsRequest as _synod_v1_DeleteJobsRequest, DeleteJobsRequest__Output as _synod_v1_DeleteJobsRequest__Output } from './synod/v1/DeleteJobsRequest.js';
import type { DeleteJobsResponse as _synod_v1_DeleteJobsResponse, DeleteJobsResponse__Output as _synod_v1_DeleteJobsResponse__Output } from './synod/v1/DeleteJobsResponse.js';
import type { DeleteScheduleRequest as _synod_v1_DeleteScheduleRequest, DeleteScheduleRequest__Output as _synod_v1_DeleteScheduleRequest__Output } from './synod/v1/DeleteScheduleRequest.js';
import type { DeleteScheduleResponse as _synod_v1_DeleteScheduleResponse, DeleteScheduleResponse__Output as _synod_v1_DeleteScheduleResponse__Output } from './synod/v1/DeleteScheduleResponse.js';
import type { DeleteWorkdaysRequest as _synod_v1_DeleteWorkdaysRequest, DeleteWorkdaysRequest__Output as _synod_v1_DeleteWorkdaysRequest__Output } from './synod/v1/DeleteWorkdaysRequest.js';
import type { DeleteWorkdaysResponse as _synod_v1_DeleteWorkdaysResponse, DeleteWorkdaysResponse__Output as _synod_v1_DeleteWorkdaysResponse__Output } from './synod/v1/DeleteWorkdaysResponse.js';
import type { DependentRun as _synod_v1_DependentRun, DependentRun__Output as _synod_v1_DependentRun__Output } from './synod/v1/DependentRun.js';
import type { Draining as _synod_v1_Draining, Draining__Output as _synod_v1_Draining__Output } from './synod/v1/Draining.js';
import type { Durations as _synod_v1_Durations, Durations__Output as _synod_v1_Durations__Output } from './synod/v1/Durations.js';
import type { Event as _synod_v1_Event, Event__Output as _synod_v1_Event__Output } from './synod/v1/Event.js';
import type { Evictions as _synod_v1_Evictions, Evictions__Output as _synod_v1_Evictions__Output } from './synod/v1/Evictions.js';
import type { ExchangeRequest as _synod_v1_ExchangeRequest, ExchangeRequest__Output as _synod_v1_ExchangeRequest__Output } from './synod/v1/ExchangeRequest.js';
import type { ExchangeResponse as _synod_v1_ExchangeResponse, ExchangeResponse__Output as _synod_v1_ExchangeResponse__Output } from './synod/v1/ExchangeResponse.js';
import type { ExecLimits as _synod_v1_ExecLimits, ExecLimits__Output as _synod_v1_ExecLimits__Output } from './synod/v1/ExecLimits.js';
import type { ExecTask as _synod_v1_ExecTask, ExecTask__Output as _synod_v1_ExecTask__Output } from './synod/v1/ExecTask.js';
import type { ExplainJobRequest as _synod_v1_ExplainJobRequest, ExplainJobRequest__Output as _synod_v1_ExplainJobRequest__Output } from './synod/v1/ExplainJobRequest.js';
import type { ExplainJobResponse as _synod_v1_ExplainJobResponse, ExplainJobResponse__Output as _synod_v1_ExplainJobResponse__Output } from './synod/v1/ExplainJobResponse.js';
import type { Fetch as _synod_v1_Fetch, Fetch__Output as _synod_v1_Fetch__Output } from './synod/v1/Fetch.js';
import type { FetchArchivedLogRequest as _synod_v1_FetchArchivedLogRequest, FetchArchivedLogRequest__Output as _synod_v1_FetchArchivedLogRequest__Output } from './synod/v1/FetchArchivedLogRequest.js';
import type { FetchArchivedLogResponse as _synod_v1_FetchArchivedLogResponse, FetchArchivedLogResponse__Output as _synod_v1_FetchArchivedLogResponse__Output } from './synod/v1/FetchArchivedLogResponse.js';
import type { FetchBackupRequest as _synod_v1_FetchBackupRequest, FetchBackupRequest__Output as _synod_v1_FetchBackupRequest__Output } from './synod/v1/FetchBackupRequest.js';
import type { FetchBackupResponse as _synod_v1_FetchBackupResponse, FetchBackupResponse__Output as _synod_v1_FetchBackupResponse__Output } from './synod/v1/FetchBackupResponse.js';
import type { FetchHistoryRequest as _synod_v1_FetchHistoryRequest, FetchHistoryRequest__Output as _synod_v1_FetchHistoryRequest__Output } from './synod/v1/FetchHistoryRequest.js';
import type { FetchHistoryResponse as _synod_v1_FetchHistoryResponse, FetchHistoryResponse__Output as _synod_v1_FetchHistoryResponse__Output } from './synod/v1/FetchHistoryResponse.js';
import type { FetchSnapshotRequest as _synod_v1_FetchSnapshotRequest, FetchSnapshotRequest__Output as _synod_v1_FetchSnapshotRequest__Output } from './synod/v1/FetchSnapshotRequest.js';
import type { FetchSnapshotResponse as _synod_v1_FetchSnapshotResponse, FetchSnapshotResponse__Output as _synod_v1_FetchSnapshotResponse__Output } from './synod/v1/FetchSnapshotResponse.js';
import type { FetchWebhookRefusalsRequest as _synod_v1_FetchWebhookRefusalsRequest, FetchWebhookRefusalsRequest__Output as _synod_v1_FetchWebhookRefusalsRequest__Output } from './synod/v1/FetchWebhookRefusalsRequest.js';
import type { FetchWebhookRefusalsResponse as _synod_v1_FetchWebhookRefusalsResponse, FetchWebhookRefusalsResponse__Output as _synod_v1_FetchWebhookRefusalsResponse__Output } from './synod/v1/FetchWebhookRefusalsResponse.js';
import type { Fetched as _synod_v1_Fetched, Fetched__Output as _synod_v1_Fetched__Output } from './synod/v1/Fetched.js';
import type { FindStoreProbeRequest as _synod_v1_FindStoreProbeRequest, FindStoreProbeRequest__Output as _synod_v1_FindStoreProbeRequest__Output } from './synod/v1/FindStoreProbeRequest.js';
import type { FindStoreProbeResponse as _synod_v1_FindStoreProbeResponse, FindStoreProbeResponse__Output as _synod_v1_FindStoreProbeResponse__Output } from './synod/v1/FindStoreProbeResponse.js';
import type { FiringDecision as _synod_v1_FiringDecision, FiringDecision__Output as _synod_v1_FiringDecision__Output } from './synod/v1/FiringDecision.js';
import type { ForwardRequest as _synod_v1_ForwardRequest, ForwardRequest__Output as _synod_v1_ForwardRequest__Output } from './synod/v1/ForwardRequest.js';
import type { ForwardResponse as _synod_v1_ForwardResponse, ForwardResponse__Output as _synod_v1_ForwardResponse__Output } from './synod/v1/ForwardResponse.js';
import type { ForwardedCommands as _synod_v1_ForwardedCommands, ForwardedCommands__Output as _synod_v1_ForwardedCommands__Output } from './synod/v1/ForwardedCommands.js';
import type { GetCalendarRequest as _synod_v1_GetCalendarRequest, GetCalendarRequest__Output as _synod_v1_GetCalendarRequest__Output } from './synod/v1/GetCalendarRequest.js';
import type { GetCalendarResponse as _synod_v1_GetCalendarResponse, GetCalendarResponse__Output as _synod_v1_GetCalendarResponse__Output } from './synod/v1/GetCalendarResponse.js';
import type { GetDependentsRequest as _synod_v1_GetDependentsRequest, GetDependentsRequest__Output as _synod_v1_GetDependentsRequest__Output } from './synod/v1/GetDependentsRequest.js';
import type { GetDependentsResponse as _synod_v1_GetDependentsResponse, GetDependentsResponse__Output as _synod_v1_GetDependentsResponse__Output } from './synod/v1/GetDependentsResponse.js';
import type { GetJobLinesRequest as _synod_v1_GetJobLinesRequest, GetJobLinesRequest__Output as _synod_v1_GetJobLinesRequest__Output } from './synod/v1/GetJobLinesRequest.js';
import type { GetJobLinesResponse as _synod_v1_GetJobLinesResponse, GetJobLinesResponse__Output as _synod_v1_GetJobLinesResponse__Output } from './synod/v1/GetJobLinesResponse.js';
import type { GetJobLogsRequest as _synod_v1_GetJobLogsRequest, GetJobLogsRequest__Output as _synod_v1_GetJobLogsRequest__Output } from './synod/v1/GetJobLogsRequest.js';
import type { GetJobLogsResponse as _synod_v1_GetJobLogsResponse, GetJobLogsResponse__Output as _synod_v1_GetJobLogsResponse__Output } from './synod/v1/GetJobLogsResponse.js';
import type { GetJobRequest as _synod_v1_GetJobRequest, GetJobRequest__Output as _synod_v1_GetJobRequest__Output } from './synod/v1/GetJobRequest.js';
import type { GetJobResponse as _synod_v1_GetJobResponse, GetJobResponse__Output as _synod_v1_GetJobResponse__Output } from './synod/v1/GetJobResponse.js';
import type { GetJobTimelineRequest as _synod_v1_GetJobTimelineRequest, GetJobTimelineRequest__Output as _synod_v1_GetJobTimelineRequest__Output } from './synod/v1/GetJobTimelineRequest.js';
import type { GetJobTimelineResponse as _synod_v1_GetJobTimelineResponse, GetJobTimelineResponse__Output as _synod_v1_GetJobTimelineResponse__Output } from './synod/v1/GetJobTimelineResponse.js';
import type { GetRecentRunsRequest as _synod_v1_GetRecentRunsRequest, GetRecentRunsRequest__Output as _synod_v1_GetRecentRunsRequest__Output } from './synod/v1/GetRecentRunsRequest.js';
import type { GetRecentRunsResponse as _synod_v1_GetRecentRunsResponse, GetRecentRunsResponse__Output as _synod_v1_GetRecentRunsResponse__Output } from './synod/v1/GetRecentRunsResponse.js';
import type { GetScheduleRequest as _synod_v1_GetScheduleRequest, GetScheduleRequest__Output as _synod_v1_GetScheduleRequest__Output } from './synod/v1/GetScheduleRequest.js';
import type { GetScheduleResponse as _synod_v1_GetScheduleResponse, GetScheduleResponse__Output as _synod_v1_GetScheduleResponse__Output } from './synod/v1/GetScheduleResponse.js';
import type { GetStatsRequest as _synod_v1_GetStatsRequest, GetStatsRequest__Output as _synod_v1_GetStatsRequest__Output } from './synod/v1/GetStatsRequest.js';
import type { GetStatsResponse as _synod_v1_GetStatsResponse, GetStatsResponse__Output as _synod_v1_GetStatsResponse__Output } from './synod/v1/GetStatsResponse.js';
import type { GetStepNeedsRequest as _synod_v1_GetStepNeedsRequest, GetStepNeedsRequest__Output as _synod_v1_GetStepNeedsRequest__Output } from './synod/v1/GetStepNeedsRequest.js';
import type { GetStepNeedsResponse as _synod_v1_GetStepNeedsResponse, GetStepNeedsResponse__Output as _synod_v1_GetStepNeedsResponse__Output } from './synod/v1/GetStepNeedsResponse.js';
import type { GetTaskMapRequest as _synod_v1_GetTaskMapRequest, GetTaskMapRequest__Output as _synod_v1_GetTaskMapRequest__Output } from './synod/v1/GetTaskMapRequest.js';
import type { GetTaskMapResponse as _synod_v1_GetTaskMapResponse, GetTaskMapResponse__Output as _synod_v1_GetTaskMapResponse__Output } from './synod/v1/GetTaskMapResponse.js';
import type { GetWorkdaysRequest as _synod_v1_GetWorkdaysRequest, GetWorkdaysRequest__Output as _synod_v1_GetWorkdaysRequest__Output } from './synod/v1/GetWorkdaysRequest.js';
import type { GetWorkdaysResponse as _synod_v1_GetWorkdaysResponse, GetWorkdaysResponse__Output as _synod_v1_GetWorkdaysResponse__Output } from './synod/v1/GetWorkdaysResponse.js';
import type { GetWorkerRequest as _synod_v1_GetWorkerRequest, GetWorkerRequest__Output as _synod_v1_GetWorkerRequest__Output } from './synod/v1/GetWorkerRequest.js';
import type { GetWorkerResponse as _synod_v1_GetWorkerResponse, GetWorkerResponse__Output as _synod_v1_GetWorkerResponse__Output } from './synod/v1/GetWorkerResponse.js';
import type { Goodbye as _synod_v1_Goodbye, Goodbye__Output as _synod_v1_Goodbye__Output } from './synod/v1/Goodbye.js';
import type { GreetRequest as _synod_v1_GreetRequest, GreetRequest__Output as _synod_v1_GreetRequest__Output } from './synod/v1/GreetRequest.js';
import type { GreetResponse as _synod_v1_GreetResponse, GreetResponse__Output as _synod_v1_GreetResponse__Output } from './synod/v1/GreetResponse.js';
import type { GroupIdentity as _synod_v1_GroupIdentity, GroupIdentity__Output as _synod_v1_GroupIdentity__Output } from './synod/v1/GroupIdentity.js';
import type { GroupMember as _synod_v1_GroupMember, GroupMember__Output as _synod_v1_GroupMember__Output } from './synod/v1/GroupMember.js';
import type { HandOver as _synod_v1_HandOver, HandOver__Output as _synod_v1_HandOver__Output } from './synod/v1/HandOver.js';
import type { HandlerConflict as _synod_v1_HandlerConflict, HandlerConflict__Output as _synod_v1_HandlerConflict__Output } from './synod/v1/HandlerConflict.js';
import type { HandlerTask as _synod_v1_HandlerTask, HandlerTask__Output as _synod_v1_HandlerTask__Output } from './synod/v1/HandlerTask.js';
import type { HeartbeatRequest as _synod_v1_HeartbeatRequest, HeartbeatRequest__Output as _synod_v1_HeartbeatRequest__Output } from './synod/v1/HeartbeatRequest.js';
import type { HeartbeatResponse as _synod_v1_HeartbeatResponse, HeartbeatResponse__Output as _synod_v1_HeartbeatResponse__Output } from './synod/v1/HeartbeatResponse.js';
import type { HeartbeatsConfirmed as _synod_v1_HeartbeatsConfirmed, HeartbeatsConfirmed__Output as _synod_v1_HeartbeatsConfirmed__Output } from './synod/v1/HeartbeatsConfirmed.js';
import type { HeldPromise as _synod_v1_HeldPromise, HeldPromise__Output as _synod_v1_HeldPromise__Output } from './synod/v1/HeldPromise.js';
import type { Hello as _synod_v1_Hello, Hello__Output as _synod_v1_Hello__Output } from './synod/v1/Hello.js';
import type { Hindrance as _synod_v1_Hindrance, Hindrance__Output as _synod_v1_Hindrance__Output } from './synod/v1/Hindrance.js';
import type { HistoryBlock as _synod_v1_HistoryBlock, HistoryBlock__Output as _synod_v1_HistoryBlock__Output } from './synod/v1/HistoryBlock.js';
import type { HttpTask as _synod_v1_HttpTask, HttpTask__Output as _synod_v1_HttpTask__Output } from './synod/v1/HttpTask.js';
import type { InnerSignal as _synod_v1_InnerSignal, InnerSignal__Output as _synod_v1_InnerSignal__Output } from './synod/v1/InnerSignal.js';
import type { IntervalTiming as _synod_v1_IntervalTiming, IntervalTiming__Output as _synod_v1_IntervalTiming__Output } from './synod/v1/IntervalTiming.js';
import type { Job as _synod_v1_Job, Job__Output as _synod_v1_Job__Output } from './synod/v1/Job.js';
import type { JobCount as _synod_v1_JobCount, JobCount__Output as _synod_v1_JobCount__Output } from './synod/v1/JobCount.js';
import type { JobEnd as _synod_v1_JobEnd, JobEnd__Output as _synod_v1_JobEnd__Output } from './synod/v1/JobEnd.js';
import type { JobFilter as _synod_v1_JobFilter, JobFilter__Output as _synod_v1_JobFilter__Output } from './synod/v1/JobFilter.js';
import type { JobServiceClient as _synod_v1_JobServiceClient, JobServiceDefinition as _synod_v1_JobServiceDefinition } from './synod/v1/JobService.js';
import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from './synod/v1/JobSpec.js';
import type { JoinGroupRequest as _synod_v1_JoinGroupRequest, JoinGroupRequest__Output as _synod_v1_JoinGroupRequest__Output } from './synod/v1/JoinGroupRequest.js';
import type { JoinGroupResponse as _synod_v1_JoinGroupResponse, JoinGroupResponse__Output as _synod_v1_JoinGroupResponse__Output } from './synod/v1/JoinGroupResponse.js';
import type { Journal as _synod_v1_Journal, Journal__Output as _synod_v1_Journal__Output } from './synod/v1/Journal.js';
import type { JournalAnswer as _synod_v1_JournalAnswer, JournalAnswer__Output as _synod_v1_JournalAnswer__Output } from './synod/v1/JournalAnswer.js';
import type { JournalAnswers as _synod_v1_JournalAnswers, JournalAnswers__Output as _synod_v1_JournalAnswers__Output } from './synod/v1/JournalAnswers.js';
import type { JournalEntry as _synod_v1_JournalEntry, JournalEntry__Output as _synod_v1_JournalEntry__Output } from './synod/v1/JournalEntry.js';
import type { JournalError as _synod_v1_JournalError, JournalError__Output as _synod_v1_JournalError__Output } from './synod/v1/JournalError.js';
import type { JournalRetry as _synod_v1_JournalRetry, JournalRetry__Output as _synod_v1_JournalRetry__Output } from './synod/v1/JournalRetry.js';
import type { JournalWrite as _synod_v1_JournalWrite, JournalWrite__Output as _synod_v1_JournalWrite__Output } from './synod/v1/JournalWrite.js';
import type { JournalWrites as _synod_v1_JournalWrites, JournalWrites__Output as _synod_v1_JournalWrites__Output } from './synod/v1/JournalWrites.js';
import type { KeepPolicy as _synod_v1_KeepPolicy, KeepPolicy__Output as _synod_v1_KeepPolicy__Output } from './synod/v1/KeepPolicy.js';
import type { KeepRule as _synod_v1_KeepRule, KeepRule__Output as _synod_v1_KeepRule__Output } from './synod/v1/KeepRule.js';
import type { KeptOutput as _synod_v1_KeptOutput, KeptOutput__Output as _synod_v1_KeptOutput__Output } from './synod/v1/KeptOutput.js';
import type { KeysTaken as _synod_v1_KeysTaken, KeysTaken__Output as _synod_v1_KeysTaken__Output } from './synod/v1/KeysTaken.js';
import type { ListJobsRequest as _synod_v1_ListJobsRequest, ListJobsRequest__Output as _synod_v1_ListJobsRequest__Output } from './synod/v1/ListJobsRequest.js';
import type { ListJobsResponse as _synod_v1_ListJobsResponse, ListJobsResponse__Output as _synod_v1_ListJobsResponse__Output } from './synod/v1/ListJobsResponse.js';
import type { ListScheduleDaysRequest as _synod_v1_ListScheduleDaysRequest, ListScheduleDaysRequest__Output as _synod_v1_ListScheduleDaysRequest__Output } from './synod/v1/ListScheduleDaysRequest.js';
import type { ListScheduleDaysResponse as _synod_v1_ListScheduleDaysResponse, ListScheduleDaysResponse__Output as _synod_v1_ListScheduleDaysResponse__Output } from './synod/v1/ListScheduleDaysResponse.js';
import type { ListScheduleRunsRequest as _synod_v1_ListScheduleRunsRequest, ListScheduleRunsRequest__Output as _synod_v1_ListScheduleRunsRequest__Output } from './synod/v1/ListScheduleRunsRequest.js';
import type { ListScheduleRunsResponse as _synod_v1_ListScheduleRunsResponse, ListScheduleRunsResponse__Output as _synod_v1_ListScheduleRunsResponse__Output } from './synod/v1/ListScheduleRunsResponse.js';
import type { ListSchedulesRequest as _synod_v1_ListSchedulesRequest, ListSchedulesRequest__Output as _synod_v1_ListSchedulesRequest__Output } from './synod/v1/ListSchedulesRequest.js';
import type { ListSchedulesResponse as _synod_v1_ListSchedulesResponse, ListSchedulesResponse__Output as _synod_v1_ListSchedulesResponse__Output } from './synod/v1/ListSchedulesResponse.js';
import type { ListStuckJobsRequest as _synod_v1_ListStuckJobsRequest, ListStuckJobsRequest__Output as _synod_v1_ListStuckJobsRequest__Output } from './synod/v1/ListStuckJobsRequest.js';
import type { ListStuckJobsResponse as _synod_v1_ListStuckJobsResponse, ListStuckJobsResponse__Output as _synod_v1_ListStuckJobsResponse__Output } from './synod/v1/ListStuckJobsResponse.js';
import type { ListWaitingStepsRequest as _synod_v1_ListWaitingStepsRequest, ListWaitingStepsRequest__Output as _synod_v1_ListWaitingStepsRequest__Output } from './synod/v1/ListWaitingStepsRequest.js';
import type { ListWaitingStepsResponse as _synod_v1_ListWaitingStepsResponse, ListWaitingStepsResponse__Output as _synod_v1_ListWaitingStepsResponse__Output } from './synod/v1/ListWaitingStepsResponse.js';
import type { ListWorkdaysRequest as _synod_v1_ListWorkdaysRequest, ListWorkdaysRequest__Output as _synod_v1_ListWorkdaysRequest__Output } from './synod/v1/ListWorkdaysRequest.js';
import type { ListWorkdaysResponse as _synod_v1_ListWorkdaysResponse, ListWorkdaysResponse__Output as _synod_v1_ListWorkdaysResponse__Output } from './synod/v1/ListWorkdaysResponse.js';
import type { ListWorkersRequest as _synod_v1_ListWorkersRequest, ListWorkersRequest__Output as _synod_v1_ListWorkersRequest__Output } from './synod/v1/ListWorkersRequest.js';
import type { ListWorkersResponse as _synod_v1_ListWorkersResponse, ListWorkersResponse__Output as _synod_v1_ListWorkersResponse__Output } from './synod/v1/ListWorkersResponse.js';
import type { LogEntry as _synod_v1_LogEntry, LogEntry__Output as _synod_v1_LogEntry__Output } from './synod/v1/LogEntry.js';
import type { LogLine as _synod_v1_LogLine, LogLine__Output as _synod_v1_LogLine__Output } from './synod/v1/LogLine.js';
import type { LogSpan as _synod_v1_LogSpan, LogSpan__Output as _synod_v1_LogSpan__Output } from './synod/v1/LogSpan.js';
import type { LogTime as _synod_v1_LogTime, LogTime__Output as _synod_v1_LogTime__Output } from './synod/v1/LogTime.js';
import type { MailboxMessage as _synod_v1_MailboxMessage, MailboxMessage__Output as _synod_v1_MailboxMessage__Output } from './synod/v1/MailboxMessage.js';
import type { MemberSet as _synod_v1_MemberSet, MemberSet__Output as _synod_v1_MemberSet__Output } from './synod/v1/MemberSet.js';
import type { Members as _synod_v1_Members, Members__Output as _synod_v1_Members__Output } from './synod/v1/Members.js';
import type { Mount as _synod_v1_Mount, Mount__Output as _synod_v1_Mount__Output } from './synod/v1/Mount.js';
import type { Nacked as _synod_v1_Nacked, Nacked__Output as _synod_v1_Nacked__Output } from './synod/v1/Nacked.js';
import type { NeededSteps as _synod_v1_NeededSteps, NeededSteps__Output as _synod_v1_NeededSteps__Output } from './synod/v1/NeededSteps.js';
import type { NotKept as _synod_v1_NotKept, NotKept__Output as _synod_v1_NotKept__Output } from './synod/v1/NotKept.js';
import type { ObservedPod as _synod_v1_ObservedPod, ObservedPod__Output as _synod_v1_ObservedPod__Output } from './synod/v1/ObservedPod.js';
import type { Outdated as _synod_v1_Outdated, Outdated__Output as _synod_v1_Outdated__Output } from './synod/v1/Outdated.js';
import type { OutdatedStep as _synod_v1_OutdatedStep, OutdatedStep__Output as _synod_v1_OutdatedStep__Output } from './synod/v1/OutdatedStep.js';
import type { Output as _synod_v1_Output, Output__Output as _synod_v1_Output__Output } from './synod/v1/Output.js';
import type { OutputWritten as _synod_v1_OutputWritten, OutputWritten__Output as _synod_v1_OutputWritten__Output } from './synod/v1/OutputWritten.js';
import type { Parameter as _synod_v1_Parameter, Parameter__Output as _synod_v1_Parameter__Output } from './synod/v1/Parameter.js';
import type { ParameterValue as _synod_v1_ParameterValue, ParameterValue__Output as _synod_v1_ParameterValue__Output } from './synod/v1/ParameterValue.js';
import type { PartInput as _synod_v1_PartInput, PartInput__Output as _synod_v1_PartInput__Output } from './synod/v1/PartInput.js';
import type { Parts as _synod_v1_Parts, Parts__Output as _synod_v1_Parts__Output } from './synod/v1/Parts.js';
import type { PastTime as _synod_v1_PastTime, PastTime__Output as _synod_v1_PastTime__Output } from './synod/v1/PastTime.js';
import type { PauseScheduleRequest as _synod_v1_PauseScheduleRequest, PauseScheduleRequest__Output as _synod_v1_PauseScheduleRequest__Output } from './synod/v1/PauseScheduleRequest.js';
import type { PauseScheduleResponse as _synod_v1_PauseScheduleResponse, PauseScheduleResponse__Output as _synod_v1_PauseScheduleResponse__Output } from './synod/v1/PauseScheduleResponse.js';
import type { PaxosMessage as _synod_v1_PaxosMessage, PaxosMessage__Output as _synod_v1_PaxosMessage__Output } from './synod/v1/PaxosMessage.js';
import type { PaxosServiceClient as _synod_v1_PaxosServiceClient, PaxosServiceDefinition as _synod_v1_PaxosServiceDefinition } from './synod/v1/PaxosService.js';
import type { PlacementOptions as _synod_v1_PlacementOptions, PlacementOptions__Output as _synod_v1_PlacementOptions__Output } from './synod/v1/PlacementOptions.js';
import type { PlanJobsRequest as _synod_v1_PlanJobsRequest, PlanJobsRequest__Output as _synod_v1_PlanJobsRequest__Output } from './synod/v1/PlanJobsRequest.js';
import type { PlanJobsResponse as _synod_v1_PlanJobsResponse, PlanJobsResponse__Output as _synod_v1_PlanJobsResponse__Output } from './synod/v1/PlanJobsResponse.js';
import type { PlannedJob as _synod_v1_PlannedJob, PlannedJob__Output as _synod_v1_PlannedJob__Output } from './synod/v1/PlannedJob.js';
import type { PlannedRun as _synod_v1_PlannedRun, PlannedRun__Output as _synod_v1_PlannedRun__Output } from './synod/v1/PlannedRun.js';
import type { PodLauncher as _synod_v1_PodLauncher, PodLauncher__Output as _synod_v1_PodLauncher__Output } from './synod/v1/PodLauncher.js';
import type { PodOrder as _synod_v1_PodOrder, PodOrder__Output as _synod_v1_PodOrder__Output } from './synod/v1/PodOrder.js';
import type { PodTemplateGrant as _synod_v1_PodTemplateGrant, PodTemplateGrant__Output as _synod_v1_PodTemplateGrant__Output } from './synod/v1/PodTemplateGrant.js';
import type { Poll as _synod_v1_Poll, Poll__Output as _synod_v1_Poll__Output } from './synod/v1/Poll.js';
import type { PollPolicy as _synod_v1_PollPolicy, PollPolicy__Output as _synod_v1_PollPolicy__Output } from './synod/v1/PollPolicy.js';
import type { PollReply as _synod_v1_PollReply, PollReply__Output as _synod_v1_PollReply__Output } from './synod/v1/PollReply.js';
import type { Prepare as _synod_v1_Prepare, Prepare__Output as _synod_v1_Prepare__Output } from './synod/v1/Prepare.js';
import type { PreviewScheduleRequest as _synod_v1_PreviewScheduleRequest, PreviewScheduleRequest__Output as _synod_v1_PreviewScheduleRequest__Output } from './synod/v1/PreviewScheduleRequest.js';
import type { PreviewScheduleResponse as _synod_v1_PreviewScheduleResponse, PreviewScheduleResponse__Output as _synod_v1_PreviewScheduleResponse__Output } from './synod/v1/PreviewScheduleResponse.js';
import type { Promised as _synod_v1_Promised, Promised__Output as _synod_v1_Promised__Output } from './synod/v1/Promised.js';
import type { Publish as _synod_v1_Publish, Publish__Output as _synod_v1_Publish__Output } from './synod/v1/Publish.js';
import type { Published as _synod_v1_Published, Published__Output as _synod_v1_Published__Output } from './synod/v1/Published.js';
import type { PushLogsRequest as _synod_v1_PushLogsRequest, PushLogsRequest__Output as _synod_v1_PushLogsRequest__Output } from './synod/v1/PushLogsRequest.js';
import type { PushLogsResponse as _synod_v1_PushLogsResponse, PushLogsResponse__Output as _synod_v1_PushLogsResponse__Output } from './synod/v1/PushLogsResponse.js';
import type { QuotaWait as _synod_v1_QuotaWait, QuotaWait__Output as _synod_v1_QuotaWait__Output } from './synod/v1/QuotaWait.js';
import type { ReadIndex as _synod_v1_ReadIndex, ReadIndex__Output as _synod_v1_ReadIndex__Output } from './synod/v1/ReadIndex.js';
import type { ReadIndexed as _synod_v1_ReadIndexed, ReadIndexed__Output as _synod_v1_ReadIndexed__Output } from './synod/v1/ReadIndexed.js';
import type { Ready as _synod_v1_Ready, Ready__Output as _synod_v1_Ready__Output } from './synod/v1/Ready.js';
import type { Recall as _synod_v1_Recall, Recall__Output as _synod_v1_Recall__Output } from './synod/v1/Recall.js';
import type { Receive as _synod_v1_Receive, Receive__Output as _synod_v1_Receive__Output } from './synod/v1/Receive.js';
import type { RecentRuns as _synod_v1_RecentRuns, RecentRuns__Output as _synod_v1_RecentRuns__Output } from './synod/v1/RecentRuns.js';
import type { RecordedOutcome as _synod_v1_RecordedOutcome, RecordedOutcome__Output as _synod_v1_RecordedOutcome__Output } from './synod/v1/RecordedOutcome.js';
import type { RefusedDelivery as _synod_v1_RefusedDelivery, RefusedDelivery__Output as _synod_v1_RefusedDelivery__Output } from './synod/v1/RefusedDelivery.js';
import type { Rejected as _synod_v1_Rejected, Rejected__Output as _synod_v1_Rejected__Output } from './synod/v1/Rejected.js';
import type { Rejection as _synod_v1_Rejection, Rejection__Output as _synod_v1_Rejection__Output } from './synod/v1/Rejection.js';
import type { RelayedHeartbeats as _synod_v1_RelayedHeartbeats, RelayedHeartbeats__Output as _synod_v1_RelayedHeartbeats__Output } from './synod/v1/RelayedHeartbeats.js';
import type { RemoteFile as _synod_v1_RemoteFile, RemoteFile__Output as _synod_v1_RemoteFile__Output } from './synod/v1/RemoteFile.js';
import type { ReportGuardEndedRequest as _synod_v1_ReportGuardEndedRequest, ReportGuardEndedRequest__Output as _synod_v1_ReportGuardEndedRequest__Output } from './synod/v1/ReportGuardEndedRequest.js';
import type { ReportGuardEndedResponse as _synod_v1_ReportGuardEndedResponse, ReportGuardEndedResponse__Output as _synod_v1_ReportGuardEndedResponse__Output } from './synod/v1/ReportGuardEndedResponse.js';
import type { Reports as _synod_v1_Reports, Reports__Output as _synod_v1_Reports__Output } from './synod/v1/Reports.js';
import type { ReportsAcknowledged as _synod_v1_ReportsAcknowledged, ReportsAcknowledged__Output as _synod_v1_ReportsAcknowledged__Output } from './synod/v1/ReportsAcknowledged.js';
import type { Resize as _synod_v1_Resize, Resize__Output as _synod_v1_Resize__Output } from './synod/v1/Resize.js';
import type { Restart as _synod_v1_Restart, Restart__Output as _synod_v1_Restart__Output } from './synod/v1/Restart.js';
import type { ResubmitJobRequest as _synod_v1_ResubmitJobRequest, ResubmitJobRequest__Output as _synod_v1_ResubmitJobRequest__Output } from './synod/v1/ResubmitJobRequest.js';
import type { ResubmitJobResponse as _synod_v1_ResubmitJobResponse, ResubmitJobResponse__Output as _synod_v1_ResubmitJobResponse__Output } from './synod/v1/ResubmitJobResponse.js';
import type { ResumeScheduleRequest as _synod_v1_ResumeScheduleRequest, ResumeScheduleRequest__Output as _synod_v1_ResumeScheduleRequest__Output } from './synod/v1/ResumeScheduleRequest.js';
import type { ResumeScheduleResponse as _synod_v1_ResumeScheduleResponse, ResumeScheduleResponse__Output as _synod_v1_ResumeScheduleResponse__Output } from './synod/v1/ResumeScheduleResponse.js';
import type { RetryAdvice as _synod_v1_RetryAdvice, RetryAdvice__Output as _synod_v1_RetryAdvice__Output } from './synod/v1/RetryAdvice.js';
import type { RetryJobRequest as _synod_v1_RetryJobRequest, RetryJobRequest__Output as _synod_v1_RetryJobRequest__Output } from './synod/v1/RetryJobRequest.js';
import type { RetryJobResponse as _synod_v1_RetryJobResponse, RetryJobResponse__Output as _synod_v1_RetryJobResponse__Output } from './synod/v1/RetryJobResponse.js';
import type { RetryJobsRequest as _synod_v1_RetryJobsRequest, RetryJobsRequest__Output as _synod_v1_RetryJobsRequest__Output } from './synod/v1/RetryJobsRequest.js';
import type { RetryJobsResponse as _synod_v1_RetryJobsResponse, RetryJobsResponse__Output as _synod_v1_RetryJobsResponse__Output } from './synod/v1/RetryJobsResponse.js';
import type { RetryPlan as _synod_v1_RetryPlan, RetryPlan__Output as _synod_v1_RetryPlan__Output } from './synod/v1/RetryPlan.js';
import type { RetryPolicy as _synod_v1_RetryPolicy, RetryPolicy__Output as _synod_v1_RetryPolicy__Output } from './synod/v1/RetryPolicy.js';
import type { RunInputs as _synod_v1_RunInputs, RunInputs__Output as _synod_v1_RunInputs__Output } from './synod/v1/RunInputs.js';
import type { Schedule as _synod_v1_Schedule, Schedule__Output as _synod_v1_Schedule__Output } from './synod/v1/Schedule.js';
import type { ScheduleDay as _synod_v1_ScheduleDay, ScheduleDay__Output as _synod_v1_ScheduleDay__Output } from './synod/v1/ScheduleDay.js';
import type { ScheduleResult as _synod_v1_ScheduleResult, ScheduleResult__Output as _synod_v1_ScheduleResult__Output } from './synod/v1/ScheduleResult.js';
import type { ScheduleRun as _synod_v1_ScheduleRun, ScheduleRun__Output as _synod_v1_ScheduleRun__Output } from './synod/v1/ScheduleRun.js';
import type { ScheduleServiceClient as _synod_v1_ScheduleServiceClient, ScheduleServiceDefinition as _synod_v1_ScheduleServiceDefinition } from './synod/v1/ScheduleService.js';
import type { ScheduleSpec as _synod_v1_ScheduleSpec, ScheduleSpec__Output as _synod_v1_ScheduleSpec__Output } from './synod/v1/ScheduleSpec.js';
import type { ScheduleTime as _synod_v1_ScheduleTime, ScheduleTime__Output as _synod_v1_ScheduleTime__Output } from './synod/v1/ScheduleTime.js';
import type { Select as _synod_v1_Select, Select__Output as _synod_v1_Select__Output } from './synod/v1/Select.js';
import type { SendMessageRequest as _synod_v1_SendMessageRequest, SendMessageRequest__Output as _synod_v1_SendMessageRequest__Output } from './synod/v1/SendMessageRequest.js';
import type { SendMessageResponse as _synod_v1_SendMessageResponse, SendMessageResponse__Output as _synod_v1_SendMessageResponse__Output } from './synod/v1/SendMessageResponse.js';
import type { SessionRequest as _synod_v1_SessionRequest, SessionRequest__Output as _synod_v1_SessionRequest__Output } from './synod/v1/SessionRequest.js';
import type { SessionResponse as _synod_v1_SessionResponse, SessionResponse__Output as _synod_v1_SessionResponse__Output } from './synod/v1/SessionResponse.js';
import type { SetScheduleRequest as _synod_v1_SetScheduleRequest, SetScheduleRequest__Output as _synod_v1_SetScheduleRequest__Output } from './synod/v1/SetScheduleRequest.js';
import type { SetScheduleResponse as _synod_v1_SetScheduleResponse, SetScheduleResponse__Output as _synod_v1_SetScheduleResponse__Output } from './synod/v1/SetScheduleResponse.js';
import type { SetWorkdaysRequest as _synod_v1_SetWorkdaysRequest, SetWorkdaysRequest__Output as _synod_v1_SetWorkdaysRequest__Output } from './synod/v1/SetWorkdaysRequest.js';
import type { SetWorkdaysResponse as _synod_v1_SetWorkdaysResponse, SetWorkdaysResponse__Output as _synod_v1_SetWorkdaysResponse__Output } from './synod/v1/SetWorkdaysResponse.js';
import type { SetWorkerSchedulingRequest as _synod_v1_SetWorkerSchedulingRequest, SetWorkerSchedulingRequest__Output as _synod_v1_SetWorkerSchedulingRequest__Output } from './synod/v1/SetWorkerSchedulingRequest.js';
import type { SetWorkerSchedulingResponse as _synod_v1_SetWorkerSchedulingResponse, SetWorkerSchedulingResponse__Output as _synod_v1_SetWorkerSchedulingResponse__Output } from './synod/v1/SetWorkerSchedulingResponse.js';
import type { Signal as _synod_v1_Signal, Signal__Output as _synod_v1_Signal__Output } from './synod/v1/Signal.js';
import type { SignalJobRequest as _synod_v1_SignalJobRequest, SignalJobRequest__Output as _synod_v1_SignalJobRequest__Output } from './synod/v1/SignalJobRequest.js';
import type { SignalJobResponse as _synod_v1_SignalJobResponse, SignalJobResponse__Output as _synod_v1_SignalJobResponse__Output } from './synod/v1/SignalJobResponse.js';
import type { SignalWait as _synod_v1_SignalWait, SignalWait__Output as _synod_v1_SignalWait__Output } from './synod/v1/SignalWait.js';
import type { SkippedJob as _synod_v1_SkippedJob, SkippedJob__Output as _synod_v1_SkippedJob__Output } from './synod/v1/SkippedJob.js';
import type { SlotEntry as _synod_v1_SlotEntry, SlotEntry__Output as _synod_v1_SlotEntry__Output } from './synod/v1/SlotEntry.js';
import type { StateHash as _synod_v1_StateHash, StateHash__Output as _synod_v1_StateHash__Output } from './synod/v1/StateHash.js';
import type { StateHashes as _synod_v1_StateHashes, StateHashes__Output as _synod_v1_StateHashes__Output } from './synod/v1/StateHashes.js';
import type { StateHashesAgreed as _synod_v1_StateHashesAgreed, StateHashesAgreed__Output as _synod_v1_StateHashesAgreed__Output } from './synod/v1/StateHashesAgreed.js';
import type { StatsPoint as _synod_v1_StatsPoint, StatsPoint__Output as _synod_v1_StatsPoint__Output } from './synod/v1/StatsPoint.js';
import type { StatusRange as _synod_v1_StatusRange, StatusRange__Output as _synod_v1_StatusRange__Output } from './synod/v1/StatusRange.js';
import type { Step as _synod_v1_Step, Step__Output as _synod_v1_Step__Output } from './synod/v1/Step.js';
import type { StepHistory as _synod_v1_StepHistory, StepHistory__Output as _synod_v1_StepHistory__Output } from './synod/v1/StepHistory.js';
import type { StepOutcome as _synod_v1_StepOutcome, StepOutcome__Output as _synod_v1_StepOutcome__Output } from './synod/v1/StepOutcome.js';
import type { StepOutputs as _synod_v1_StepOutputs, StepOutputs__Output as _synod_v1_StepOutputs__Output } from './synod/v1/StepOutputs.js';
import type { StepStatus as _synod_v1_StepStatus, StepStatus__Output as _synod_v1_StepStatus__Output } from './synod/v1/StepStatus.js';
import type { StepTimes as _synod_v1_StepTimes, StepTimes__Output as _synod_v1_StepTimes__Output } from './synod/v1/StepTimes.js';
import type { StoppedHandler as _synod_v1_StoppedHandler, StoppedHandler__Output as _synod_v1_StoppedHandler__Output } from './synod/v1/StoppedHandler.js';
import type { StoredResult as _synod_v1_StoredResult, StoredResult__Output as _synod_v1_StoredResult__Output } from './synod/v1/StoredResult.js';
import type { StuckJob as _synod_v1_StuckJob, StuckJob__Output as _synod_v1_StuckJob__Output } from './synod/v1/StuckJob.js';
import type { Submission as _synod_v1_Submission, Submission__Output as _synod_v1_Submission__Output } from './synod/v1/Submission.js';
import type { SubmissionAnswer as _synod_v1_SubmissionAnswer, SubmissionAnswer__Output as _synod_v1_SubmissionAnswer__Output } from './synod/v1/SubmissionAnswer.js';
import type { SubmitJobRequest as _synod_v1_SubmitJobRequest, SubmitJobRequest__Output as _synod_v1_SubmitJobRequest__Output } from './synod/v1/SubmitJobRequest.js';
import type { SubmitJobResponse as _synod_v1_SubmitJobResponse, SubmitJobResponse__Output as _synod_v1_SubmitJobResponse__Output } from './synod/v1/SubmitJobResponse.js';
import type { SubmitJobsRequest as _synod_v1_SubmitJobsRequest, SubmitJobsRequest__Output as _synod_v1_SubmitJobsRequest__Output } from './synod/v1/SubmitJobsRequest.js';
import type { SubmitJobsResponse as _synod_v1_SubmitJobsResponse, SubmitJobsResponse__Output as _synod_v1_SubmitJobsResponse__Output } from './synod/v1/SubmitJobsResponse.js';
import type { SubmitStreamRequest as _synod_v1_SubmitStreamRequest, SubmitStreamRequest__Output as _synod_v1_SubmitStreamRequest__Output } from './synod/v1/SubmitStreamRequest.js';
import type { SubmitStreamResponse as _synod_v1_SubmitStreamResponse, SubmitStreamResponse__Output as _synod_v1_SubmitStreamResponse__Output } from './synod/v1/SubmitStreamResponse.js';
import type { SyncPodsRequest as _synod_v1_SyncPodsRequest, SyncPodsRequest__Output as _synod_v1_SyncPodsRequest__Output } from './synod/v1/SyncPodsRequest.js';
import type { SyncPodsResponse as _synod_v1_SyncPodsResponse, SyncPodsResponse__Output as _synod_v1_SyncPodsResponse__Output } from './synod/v1/SyncPodsResponse.js';
import type { TailLogs as _synod_v1_TailLogs, TailLogs__Output as _synod_v1_TailLogs__Output } from './synod/v1/TailLogs.js';
import type { TaskRange as _synod_v1_TaskRange, TaskRange__Output as _synod_v1_TaskRange__Output } from './synod/v1/TaskRange.js';
import type { Timing as _synod_v1_Timing, Timing__Output as _synod_v1_Timing__Output } from './synod/v1/Timing.js';
import type { TriggerScheduleRequest as _synod_v1_TriggerScheduleRequest, TriggerScheduleRequest__Output as _synod_v1_TriggerScheduleRequest__Output } from './synod/v1/TriggerScheduleRequest.js';
import type { TriggerScheduleResponse as _synod_v1_TriggerScheduleResponse, TriggerScheduleResponse__Output as _synod_v1_TriggerScheduleResponse__Output } from './synod/v1/TriggerScheduleResponse.js';
import type { Ulimit as _synod_v1_Ulimit, Ulimit__Output as _synod_v1_Ulimit__Output } from './synod/v1/Ulimit.js';
import type { UncountedRun as _synod_v1_UncountedRun, UncountedRun__Output as _synod_v1_UncountedRun__Output } from './synod/v1/UncountedRun.js';
import type { UnverifiedDeliveries as _synod_v1_UnverifiedDeliveries, UnverifiedDeliveries__Output as _synod_v1_UnverifiedDeliveries__Output } from './synod/v1/UnverifiedDeliveries.js';
import type { ValueRef as _synod_v1_ValueRef, ValueRef__Output as _synod_v1_ValueRef__Output } from './synod/v1/ValueRef.js';
import type { WaitTask as _synod_v1_WaitTask, WaitTask__Output as _synod_v1_WaitTask__Output } from './synod/v1/WaitTask.js';
import type { WatchArchivedLogsRequest as _synod_v1_WatchArchivedLogsRequest, WatchArchivedLogsRequest__Output as _synod_v1_WatchArchivedLogsRequest__Output } from './synod/v1/WatchArchivedLogsRequest.js';
import type { WatchArchivedLogsResponse as _synod_v1_WatchArchivedLogsResponse, WatchArchivedLogsResponse__Output as _synod_v1_WatchArchivedLogsResponse__Output } from './synod/v1/WatchArchivedLogsResponse.js';
import type { WatchEventsRequest as _synod_v1_WatchEventsRequest, WatchEventsRequest__Output as _synod_v1_WatchEventsRequest__Output } from './synod/v1/WatchEventsRequest.js';
import type { WatchEventsResponse as _synod_v1_WatchEventsResponse, WatchEventsResponse__Output as _synod_v1_WatchEventsResponse__Output } from './synod/v1/WatchEventsResponse.js';
import type { WebhookDelivery as _synod_v1_WebhookDelivery, WebhookDelivery__Output as _synod_v1_WebhookDelivery__Output } from './synod/v1/WebhookDelivery.js';
import type { WebhookRefusals as _synod_v1_WebhookRefusals, WebhookRefusals__Output as _synod_v1_WebhookRefusals__Output } from './synod/v1/WebhookRefusals.js';
import type { WebhookSpec as _synod_v1_WebhookSpec, WebhookSpec__Output as _synod_v1_WebhookSpec__Output } from './synod/v1/WebhookSpec.js';
import type { Welcome as _synod_v1_Welcome, Welcome__Output as _synod_v1_Welcome__Output } from './synod/v1/Welcome.js';
import type { Winner as _synod_v1_Winner, Winner__Output as _synod_v1_Winner__Output } from './synod/v1/Winner.js';
import type { WorkdaySet as _synod_v1_WorkdaySet, WorkdaySet__Output as _synod_v1_WorkdaySet__Output } from './synod/v1/WorkdaySet.js';
import type { WorkdaysSpec as _synod_v1_WorkdaysSpec, WorkdaysSpec__Output as _synod_v1_WorkdaysSpec__Output } from './synod/v1/WorkdaysSpec.js';
import type { Worker as _synod_v1_Worker, Worker__Output as _synod_v1_Worker__Output } from './synod/v1/Worker.js';
import type { WorkerChoice as _synod_v1_WorkerChoice, WorkerChoice__Output as _synod_v1_WorkerChoice__Output } from './synod/v1/WorkerChoice.js';
import type { WorkerHeard as _synod_v1_WorkerHeard, WorkerHeard__Output as _synod_v1_WorkerHeard__Output } from './synod/v1/WorkerHeard.js';
import type { WorkerLoad as _synod_v1_WorkerLoad, WorkerLoad__Output as _synod_v1_WorkerLoad__Output } from './synod/v1/WorkerLoad.js';
import type { WorkerScore as _synod_v1_WorkerScore, WorkerScore__Output as _synod_v1_WorkerScore__Output } from './synod/v1/WorkerScore.js';
import type { WorkerSearch as _synod_v1_WorkerSearch, WorkerSearch__Output as _synod_v1_WorkerSearch__Output } from './synod/v1/WorkerSearch.js';
import type { WorkerServiceClient as _synod_v1_WorkerServiceClient, WorkerServiceDefinition as _synod_v1_WorkerServiceDefinition } from './synod/v1/WorkerService.js';
import type { WorkersHeard as _synod_v1_WorkersHeard, WorkersHeard__Output as _synod_v1_WorkersHeard__Output } from './synod/v1/WorkersHeard.js';
import type { WorkersHeardQuery as _synod_v1_WorkersHeardQuery, WorkersHeardQuery__Output as _synod_v1_WorkersHeardQuery__Output } from './synod/v1/WorkersHeardQuery.js';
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
      Accept: MessageTypeDefinition<_synod_v1_Accept, _synod_v1_Accept__Output>
      Accepted: MessageTypeDefinition<_synod_v1_Accepted, _synod_v1_Accepted__Output>
      AcceptedEntry: MessageTypeDefinition<_synod_v1_AcceptedEntry, _synod_v1_AcceptedEntry__Output>
      AgentService: SubtypeConstructor<typeof grpc.Client, _synod_v1_AgentServiceClient> & { service: _synod_v1_AgentServiceDefinition }
      ArchivedLog: MessageTypeDefinition<_synod_v1_ArchivedLog, _synod_v1_ArchivedLog__Output>
      ArraySpec: MessageTypeDefinition<_synod_v1_ArraySpec, _synod_v1_ArraySpec__Output>
      Assignment: MessageTypeDefinition<_synod_v1_Assignment, _synod_v1_Assignment__Output>
      Assignments: MessageTypeDefinition<_synod_v1_Assignments, _synod_v1_Assignments__Output>
      Attempt: MessageTypeDefinition<_synod_v1_Attempt, _synod_v1_Attempt__Output>
      AttemptEnd: MessageTypeDefinition<_synod_v1_AttemptEnd, _synod_v1_AttemptEnd__Output>
      AttemptPod: MessageTypeDefinition<_synod_v1_AttemptPod, _synod_v1_AttemptPod__Output>
      AttemptRef: MessageTypeDefinition<_synod_v1_AttemptRef, _synod_v1_AttemptRef__Output>
      AttemptReport: MessageTypeDefinition<_synod_v1_AttemptReport, _synod_v1_AttemptReport__Output>
      AttemptState: EnumTypeDefinition
      AttemptTimes: MessageTypeDefinition<_synod_v1_AttemptTimes, _synod_v1_AttemptTimes__Output>
      AwaitedRun: MessageTypeDefinition<_synod_v1_AwaitedRun, _synod_v1_AwaitedRun__Output>
      BackfillPlan: MessageTypeDefinition<_synod_v1_BackfillPlan, _synod_v1_BackfillPlan__Output>
      BackfillScheduleRequest: MessageTypeDefinition<_synod_v1_BackfillScheduleRequest, _synod_v1_BackfillScheduleRequest__Output>
      BackfillScheduleResponse: MessageTypeDefinition<_synod_v1_BackfillScheduleResponse, _synod_v1_BackfillScheduleResponse__Output>
      Backoff: EnumTypeDefinition
      Ballot: MessageTypeDefinition<_synod_v1_Ballot, _synod_v1_Ballot__Output>
      BulkResult: MessageTypeDefinition<_synod_v1_BulkResult, _synod_v1_BulkResult__Output>
      Bundle: MessageTypeDefinition<_synod_v1_Bundle, _synod_v1_Bundle__Output>
      CalendarRow: MessageTypeDefinition<_synod_v1_CalendarRow, _synod_v1_CalendarRow__Output>
      Call: MessageTypeDefinition<_synod_v1_Call, _synod_v1_Call__Output>
      CalledBy: MessageTypeDefinition<_synod_v1_CalledBy, _synod_v1_CalledBy__Output>
      CalledJob: MessageTypeDefinition<_synod_v1_CalledJob, _synod_v1_CalledJob__Output>
      CancelJobRequest: MessageTypeDefinition<_synod_v1_CancelJobRequest, _synod_v1_CancelJobRequest__Output>
      CancelJobResponse: MessageTypeDefinition<_synod_v1_CancelJobResponse, _synod_v1_CancelJobResponse__Output>
      CancelJobsRequest: MessageTypeDefinition<_synod_v1_CancelJobsRequest, _synod_v1_CancelJobsRequest__Output>
      CancelJobsResponse: MessageTypeDefinition<_synod_v1_CancelJobsResponse, _synod_v1_CancelJobsResponse__Output>
      Cancellations: MessageTypeDefinition<_synod_v1_Cancellations, _synod_v1_Cancellations__Output>
      CatchUpPolicy: EnumTypeDefinition
      ChangeJobRequest: MessageTypeDefinition<_synod_v1_ChangeJobRequest, _synod_v1_ChangeJobRequest__Output>
      ChangeJobResponse: MessageTypeDefinition<_synod_v1_ChangeJobResponse, _synod_v1_ChangeJobResponse__Output>
      ChangeJobsRequest: MessageTypeDefinition<_synod_v1_ChangeJobsRequest, _synod_v1_ChangeJobsRequest__Output>
      ChangeJobsResponse: MessageTypeDefinition<_synod_v1_ChangeJobsResponse, _synod_v1_ChangeJobsResponse__Output>
      CheckFenceRequest: MessageTypeDefinition<_synod_v1_CheckFenceRequest, _synod_v1_CheckFenceRequest__Output>
      CheckFenceResponse: MessageTypeDefinition<_synod_v1_CheckFenceResponse, _synod_v1_CheckFenceResponse__Output>
      Chosen: MessageTypeDefinition<_synod_v1_Chosen, _synod_v1_Chosen__Output>
      CleanUp: MessageTypeDefinition<_synod_v1_CleanUp, _synod_v1_CleanUp__Output>
      CleanUpState: EnumTypeDefinition
      CommandsProposed: MessageTypeDefinition<_synod_v1_CommandsProposed, _synod_v1_CommandsProposed__Output>
      Confirm: MessageTypeDefinition<_synod_v1_Confirm, _synod_v1_Confirm__Output>
      Confirmed: MessageTypeDefinition<_synod_v1_Confirmed, _synod_v1_Confirmed__Output>
      ContainerNetwork: EnumTypeDefinition
      CountJobsRequest: MessageTypeDefinition<_synod_v1_CountJobsRequest, _synod_v1_CountJobsRequest__Output>
      CountJobsResponse: MessageTypeDefinition<_synod_v1_CountJobsResponse, _synod_v1_CountJobsResponse__Output>
      CountQueuedJobsRequest: MessageTypeDefinition<_synod_v1_CountQueuedJobsRequest, _synod_v1_CountQueuedJobsRequest__Output>
      CountQueuedJobsResponse: MessageTypeDefinition<_synod_v1_CountQueuedJobsResponse, _synod_v1_CountQueuedJobsResponse__Output>
      CountWaitingStepsRequest: MessageTypeDefinition<_synod_v1_CountWaitingStepsRequest, _synod_v1_CountWaitingStepsRequest__Output>
      CountWaitingStepsResponse: MessageTypeDefinition<_synod_v1_CountWaitingStepsResponse, _synod_v1_CountWaitingStepsResponse__Output>
      CronTiming: MessageTypeDefinition<_synod_v1_CronTiming, _synod_v1_CronTiming__Output>
      DayOffPolicy: EnumTypeDefinition
      DeleteJobRequest: MessageTypeDefinition<_synod_v1_DeleteJobRequest, _synod_v1_DeleteJobRequest__Output>
      DeleteJobResponse: MessageTypeDefinition<_synod_v1_DeleteJobResponse, _synod_v1_DeleteJobResponse__Output>
      DeleteJobsRequest: MessageTypeDefinition<_synod_v1_DeleteJobsRequest, _synod_v1_DeleteJobsRequest__Output>
      DeleteJobsResponse: MessageTypeDefinition<_synod_v1_DeleteJobsResponse, _synod_v1_DeleteJobsResponse__Output>
      DeleteScheduleRequest: MessageTypeDefinition<_synod_v1_DeleteScheduleRequest, _synod_v1_DeleteScheduleRequest__Output>
      DeleteScheduleResponse: MessageTypeDefinition<_synod_v1_DeleteScheduleResponse, _synod_v1_DeleteScheduleResponse__Output>
      DeleteWorkdaysRequest: MessageTypeDefinition<_synod_v1_DeleteWorkdaysRequest, _synod_v1_DeleteWorkdaysRequest__Output>
      DeleteWorkdaysResponse: MessageTypeDefinition<_synod_v1_DeleteWorkdaysResponse, _synod_v1_DeleteWorkdaysResponse__Output>
      DependentRun: MessageTypeDefinition<_synod_v1_DependentRun, _synod_v1_DependentRun__Output>
      Draining: MessageTypeDefinition<_synod_v1_Draining, _synod_v1_Draining__Output>
      DstRule: EnumTypeDefinition
      DuplicatePolicy: EnumTypeDefinition
      Durations: MessageTypeDefinition<_synod_v1_Durations, _synod_v1_Durations__Output>
      Event: MessageTypeDefinition<_synod_v1_Event, _synod_v1_Event__Output>
      Evictions: MessageTypeDefinition<_synod_v1_Evictions, _synod_v1_Evictions__Output>
      ExchangeRequest: MessageTypeDefinition<_synod_v1_ExchangeRequest, _synod_v1_ExchangeRequest__Output>
      ExchangeResponse: MessageTypeDefinition<_synod_v1_ExchangeResponse, _synod_v1_ExchangeResponse__Output>
      ExecLimits: MessageTypeDefinition<_synod_v1_ExecLimits, _synod_v1_ExecLimits__Output>
      ExecTask: MessageTypeDefinition<_synod_v1_ExecTask, _synod_v1_ExecTask__Output>
      ExecutionMode: EnumTypeDefinition
      ExplainJobRequest: MessageTypeDefinition<_synod_v1_ExplainJobRequest, _synod_v1_ExplainJobRequest__Output>
      ExplainJobResponse: MessageTypeDefinition<_synod_v1_ExplainJobResponse, _synod_v1_ExplainJobResponse__Output>
      Fetch: MessageTypeDefinition<_synod_v1_Fetch, _synod_v1_Fetch__Output>
      FetchArchivedLogRequest: MessageTypeDefinition<_synod_v1_FetchArchivedLogRequest, _synod_v1_FetchArchivedLogRequest__Output>
      FetchArchivedLogResponse: MessageTypeDefinition<_synod_v1_FetchArchivedLogResponse, _synod_v1_FetchArchivedLogResponse__Output>
      FetchBackupRequest: MessageTypeDefinition<_synod_v1_FetchBackupRequest, _synod_v1_FetchBackupRequest__Output>
      FetchBackupResponse: MessageTypeDefinition<_synod_v1_FetchBackupResponse, _synod_v1_FetchBackupResponse__Output>
      FetchHistoryRequest: MessageTypeDefinition<_synod_v1_FetchHistoryRequest, _synod_v1_FetchHistoryRequest__Output>
      FetchHistoryResponse: MessageTypeDefinition<_synod_v1_FetchHistoryResponse, _synod_v1_FetchHistoryResponse__Output>
      FetchSnapshotRequest: MessageTypeDefinition<_synod_v1_FetchSnapshotRequest, _synod_v1_FetchSnapshotRequest__Output>
      FetchSnapshotResponse: MessageTypeDefinition<_synod_v1_FetchSnapshotResponse, _synod_v1_FetchSnapshotResponse__Output>
      FetchWebhookRefusalsRequest: MessageTypeDefinition<_synod_v1_FetchWebhookRefusalsRequest, _synod_v1_FetchWebhookRefusalsRequest__Output>
      FetchWebhookRefusalsResponse: MessageTypeDefinition<_synod_v1_FetchWebhookRefusalsResponse, _synod_v1_FetchWebhookRefusalsResponse__Output>
      Fetched: MessageTypeDefinition<_synod_v1_Fetched, _synod_v1_Fetched__Output>
      FindStoreProbeRequest: MessageTypeDefinition<_synod_v1_FindStoreProbeRequest, _synod_v1_FindStoreProbeRequest__Output>
      FindStoreProbeResponse: MessageTypeDefinition<_synod_v1_FindStoreProbeResponse, _synod_v1_FindStoreProbeResponse__Output>
      FiringDecision: MessageTypeDefinition<_synod_v1_FiringDecision, _synod_v1_FiringDecision__Output>
      FiringOrigin: EnumTypeDefinition
      FiringOutcome: EnumTypeDefinition
      ForwardRequest: MessageTypeDefinition<_synod_v1_ForwardRequest, _synod_v1_ForwardRequest__Output>
      ForwardResponse: MessageTypeDefinition<_synod_v1_ForwardResponse, _synod_v1_ForwardResponse__Output>
      ForwardedCommands: MessageTypeDefinition<_synod_v1_ForwardedCommands, _synod_v1_ForwardedCommands__Output>
      GetCalendarRequest: MessageTypeDefinition<_synod_v1_GetCalendarRequest, _synod_v1_GetCalendarRequest__Output>
      GetCalendarResponse: MessageTypeDefinition<_synod_v1_GetCalendarResponse, _synod_v1_GetCalendarResponse__Output>
      GetDependentsRequest: MessageTypeDefinition<_synod_v1_GetDependentsRequest, _synod_v1_GetDependentsRequest__Output>
      GetDependentsResponse: MessageTypeDefinition<_synod_v1_GetDependentsResponse, _synod_v1_GetDependentsResponse__Output>
      GetJobLinesRequest: MessageTypeDefinition<_synod_v1_GetJobLinesRequest, _synod_v1_GetJobLinesRequest__Output>
      GetJobLinesResponse: MessageTypeDefinition<_synod_v1_GetJobLinesResponse, _synod_v1_GetJobLinesResponse__Output>
      GetJobLogsRequest: MessageTypeDefinition<_synod_v1_GetJobLogsRequest, _synod_v1_GetJobLogsRequest__Output>
      GetJobLogsResponse: MessageTypeDefinition<_synod_v1_GetJobLogsResponse, _synod_v1_GetJobLogsResponse__Output>
      GetJobRequest: MessageTypeDefinition<_synod_v1_GetJobRequest, _synod_v1_GetJobRequest__Output>
      GetJobResponse: MessageTypeDefinition<_synod_v1_GetJobResponse, _synod_v1_GetJobResponse__Output>
      GetJobTimelineRequest: MessageTypeDefinition<_synod_v1_GetJobTimelineRequest, _synod_v1_GetJobTimelineRequest__Output>
      GetJobTimelineResponse: MessageTypeDefinition<_synod_v1_GetJobTimelineResponse, _synod_v1_GetJobTimelineResponse__Output>
      GetRecentRunsRequest: MessageTypeDefinition<_synod_v1_GetRecentRunsRequest, _synod_v1_GetRecentRunsRequest__Output>
      GetRecentRunsResponse: MessageTypeDefinition<_synod_v1_GetRecentRunsResponse, _synod_v1_GetRecentRunsResponse__Output>
      GetScheduleRequest: MessageTypeDefinition<_synod_v1_GetScheduleRequest, _synod_v1_GetScheduleRequest__Output>
      GetScheduleResponse: MessageTypeDefinition<_synod_v1_GetScheduleResponse, _synod_v1_GetScheduleResponse__Output>
      GetStatsRequest: MessageTypeDefinition<_synod_v1_GetStatsRequest, _synod_v1_GetStatsRequest__Output>
      GetStatsResponse: MessageTypeDefinition<_synod_v1_GetStatsResponse, _synod_v1_GetStatsResponse__Output>
      GetStepNeedsRequest: MessageTypeDefinition<_synod_v1_GetStepNeedsRequest, _synod_v1_GetStepNeedsRequest__Output>
      GetStepNeedsResponse: MessageTypeDefinition<_synod_v1_GetStepNeedsResponse, _synod_v1_GetStepNeedsResponse__Output>
      GetTaskMapRequest: MessageTypeDefinition<_synod_v1_GetTaskMapRequest, _synod_v1_GetTaskMapRequest__Output>
      GetTaskMapResponse: MessageTypeDefinition<_synod_v1_GetTaskMapResponse, _synod_v1_GetTaskMapResponse__Output>
      GetWorkdaysRequest: MessageTypeDefinition<_synod_v1_GetWorkdaysRequest, _synod_v1_GetWorkdaysRequest__Output>
      GetWorkdaysResponse: MessageTypeDefinition<_synod_v1_GetWorkdaysResponse, _synod_v1_GetWorkdaysResponse__Output>
      GetWorkerRequest: MessageTypeDefinition<_synod_v1_GetWorkerRequest, _synod_v1_GetWorkerRequest__Output>
      GetWorkerResponse: MessageTypeDefinition<_synod_v1_GetWorkerResponse, _synod_v1_GetWorkerResponse__Output>
      Goodbye: MessageTypeDefinition<_synod_v1_Goodbye, _synod_v1_Goodbye__Output>
      GreetRequest: MessageTypeDefinition<_synod_v1_GreetRequest, _synod_v1_GreetRequest__Output>
      GreetResponse: MessageTypeDefinition<_synod_v1_GreetResponse, _synod_v1_GreetResponse__Output>
      GroupIdentity: MessageTypeDefinition<_synod_v1_GroupIdentity, _synod_v1_GroupIdentity__Output>
      GroupMember: MessageTypeDefinition<_synod_v1_GroupMember, _synod_v1_GroupMember__Output>
      HandOver: MessageTypeDefinition<_synod_v1_HandOver, _synod_v1_HandOver__Output>
      HandlerConflict: MessageTypeDefinition<_synod_v1_HandlerConflict, _synod_v1_HandlerConflict__Output>
      HandlerTask: MessageTypeDefinition<_synod_v1_HandlerTask, _synod_v1_HandlerTask__Output>
      HeartbeatRequest: MessageTypeDefinition<_synod_v1_HeartbeatRequest, _synod_v1_HeartbeatRequest__Output>
      HeartbeatResponse: MessageTypeDefinition<_synod_v1_HeartbeatResponse, _synod_v1_HeartbeatResponse__Output>
      HeartbeatsConfirmed: MessageTypeDefinition<_synod_v1_HeartbeatsConfirmed, _synod_v1_HeartbeatsConfirmed__Output>
      HeldPromise: MessageTypeDefinition<_synod_v1_HeldPromise, _synod_v1_HeldPromise__Output>
      Hello: MessageTypeDefinition<_synod_v1_Hello, _synod_v1_Hello__Output>
      Hindrance: MessageTypeDefinition<_synod_v1_Hindrance, _synod_v1_Hindrance__Output>
      HistoryBlock: MessageTypeDefinition<_synod_v1_HistoryBlock, _synod_v1_HistoryBlock__Output>
      HttpTask: MessageTypeDefinition<_synod_v1_HttpTask, _synod_v1_HttpTask__Output>
      InnerSignal: MessageTypeDefinition<_synod_v1_InnerSignal, _synod_v1_InnerSignal__Output>
      IntervalTiming: MessageTypeDefinition<_synod_v1_IntervalTiming, _synod_v1_IntervalTiming__Output>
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
      JoinGroupRequest: MessageTypeDefinition<_synod_v1_JoinGroupRequest, _synod_v1_JoinGroupRequest__Output>
      JoinGroupResponse: MessageTypeDefinition<_synod_v1_JoinGroupResponse, _synod_v1_JoinGroupResponse__Output>
      Journal: MessageTypeDefinition<_synod_v1_Journal, _synod_v1_Journal__Output>
      JournalAnswer: MessageTypeDefinition<_synod_v1_JournalAnswer, _synod_v1_JournalAnswer__Output>
      JournalAnswers: MessageTypeDefinition<_synod_v1_JournalAnswers, _synod_v1_JournalAnswers__Output>
      JournalEntry: MessageTypeDefinition<_synod_v1_JournalEntry, _synod_v1_JournalEntry__Output>
      JournalEntryKind: EnumTypeDefinition
      JournalEntryState: EnumTypeDefinition
      JournalError: MessageTypeDefinition<_synod_v1_JournalError, _synod_v1_JournalError__Output>
      JournalOutcome: EnumTypeDefinition
      JournalRetry: MessageTypeDefinition<_synod_v1_JournalRetry, _synod_v1_JournalRetry__Output>
      JournalWrite: MessageTypeDefinition<_synod_v1_JournalWrite, _synod_v1_JournalWrite__Output>
      JournalWrites: MessageTypeDefinition<_synod_v1_JournalWrites, _synod_v1_JournalWrites__Output>
      KeepPolicy: MessageTypeDefinition<_synod_v1_KeepPolicy, _synod_v1_KeepPolicy__Output>
      KeepRule: MessageTypeDefinition<_synod_v1_KeepRule, _synod_v1_KeepRule__Output>
      KeptOutput: MessageTypeDefinition<_synod_v1_KeptOutput, _synod_v1_KeptOutput__Output>
      KeysTaken: MessageTypeDefinition<_synod_v1_KeysTaken, _synod_v1_KeysTaken__Output>
      LeaderHint: EnumTypeDefinition
      LimitsPolicy: EnumTypeDefinition
      ListJobsRequest: MessageTypeDefinition<_synod_v1_ListJobsRequest, _synod_v1_ListJobsRequest__Output>
      ListJobsResponse: MessageTypeDefinition<_synod_v1_ListJobsResponse, _synod_v1_ListJobsResponse__Output>
      ListScheduleDaysRequest: MessageTypeDefinition<_synod_v1_ListScheduleDaysRequest, _synod_v1_ListScheduleDaysRequest__Output>
      ListScheduleDaysResponse: MessageTypeDefinition<_synod_v1_ListScheduleDaysResponse, _synod_v1_ListScheduleDaysResponse__Output>
      ListScheduleRunsRequest: MessageTypeDefinition<_synod_v1_ListScheduleRunsRequest, _synod_v1_ListScheduleRunsRequest__Output>
      ListScheduleRunsResponse: MessageTypeDefinition<_synod_v1_ListScheduleRunsResponse, _synod_v1_ListScheduleRunsResponse__Output>
      ListSchedulesRequest: MessageTypeDefinition<_synod_v1_ListSchedulesRequest, _synod_v1_ListSchedulesRequest__Output>
      ListSchedulesResponse: MessageTypeDefinition<_synod_v1_ListSchedulesResponse, _synod_v1_ListSchedulesResponse__Output>
      ListStuckJobsRequest: MessageTypeDefinition<_synod_v1_ListStuckJobsRequest, _synod_v1_ListStuckJobsRequest__Output>
      ListStuckJobsResponse: MessageTypeDefinition<_synod_v1_ListStuckJobsResponse, _synod_v1_ListStuckJobsResponse__Output>
      ListWaitingStepsRequest: MessageTypeDefinition<_synod_v1_ListWaitingStepsRequest, _synod_v1_ListWaitingStepsRequest__Output>
      ListWaitingStepsResponse: MessageTypeDefinition<_synod_v1_ListWaitingStepsResponse, _synod_v1_ListWaitingStepsResponse__Output>
      ListWorkdaysRequest: MessageTypeDefinition<_synod_v1_ListWorkdaysRequest, _synod_v1_ListWorkdaysRequest__Output>
      ListWorkdaysResponse: MessageTypeDefinition<_synod_v1_ListWorkdaysResponse, _synod_v1_ListWorkdaysResponse__Output>
      ListWorkersRequest: MessageTypeDefinition<_synod_v1_ListWorkersRequest, _synod_v1_ListWorkersRequest__Output>
      ListWorkersResponse: MessageTypeDefinition<_synod_v1_ListWorkersResponse, _synod_v1_ListWorkersResponse__Output>
      LogEntry: MessageTypeDefinition<_synod_v1_LogEntry, _synod_v1_LogEntry__Output>
      LogLine: MessageTypeDefinition<_synod_v1_LogLine, _synod_v1_LogLine__Output>
      LogSpan: MessageTypeDefinition<_synod_v1_LogSpan, _synod_v1_LogSpan__Output>
      LogStream: EnumTypeDefinition
      LogTime: MessageTypeDefinition<_synod_v1_LogTime, _synod_v1_LogTime__Output>
      MailboxMessage: MessageTypeDefinition<_synod_v1_MailboxMessage, _synod_v1_MailboxMessage__Output>
      MemberSet: MessageTypeDefinition<_synod_v1_MemberSet, _synod_v1_MemberSet__Output>
      Members: MessageTypeDefinition<_synod_v1_Members, _synod_v1_Members__Output>
      Mount: MessageTypeDefinition<_synod_v1_Mount, _synod_v1_Mount__Output>
      Nacked: MessageTypeDefinition<_synod_v1_Nacked, _synod_v1_Nacked__Output>
      NeededSteps: MessageTypeDefinition<_synod_v1_NeededSteps, _synod_v1_NeededSteps__Output>
      NotKept: MessageTypeDefinition<_synod_v1_NotKept, _synod_v1_NotKept__Output>
      ObservedPod: MessageTypeDefinition<_synod_v1_ObservedPod, _synod_v1_ObservedPod__Output>
      Outdated: MessageTypeDefinition<_synod_v1_Outdated, _synod_v1_Outdated__Output>
      OutdatedStep: MessageTypeDefinition<_synod_v1_OutdatedStep, _synod_v1_OutdatedStep__Output>
      Output: MessageTypeDefinition<_synod_v1_Output, _synod_v1_Output__Output>
      OutputWritten: MessageTypeDefinition<_synod_v1_OutputWritten, _synod_v1_OutputWritten__Output>
      OverlapPolicy: EnumTypeDefinition
      Parameter: MessageTypeDefinition<_synod_v1_Parameter, _synod_v1_Parameter__Output>
      ParameterType: EnumTypeDefinition
      ParameterValue: MessageTypeDefinition<_synod_v1_ParameterValue, _synod_v1_ParameterValue__Output>
      PartInput: MessageTypeDefinition<_synod_v1_PartInput, _synod_v1_PartInput__Output>
      PartState: EnumTypeDefinition
      Parts: MessageTypeDefinition<_synod_v1_Parts, _synod_v1_Parts__Output>
      PastTime: MessageTypeDefinition<_synod_v1_PastTime, _synod_v1_PastTime__Output>
      PauseScheduleRequest: MessageTypeDefinition<_synod_v1_PauseScheduleRequest, _synod_v1_PauseScheduleRequest__Output>
      PauseScheduleResponse: MessageTypeDefinition<_synod_v1_PauseScheduleResponse, _synod_v1_PauseScheduleResponse__Output>
      PaxosMessage: MessageTypeDefinition<_synod_v1_PaxosMessage, _synod_v1_PaxosMessage__Output>
      PaxosService: SubtypeConstructor<typeof grpc.Client, _synod_v1_PaxosServiceClient> & { service: _synod_v1_PaxosServiceDefinition }
      PlacementOptions: MessageTypeDefinition<_synod_v1_PlacementOptions, _synod_v1_PlacementOptions__Output>
      PlacementPolicy: EnumTypeDefinition
      PlanJobsRequest: MessageTypeDefinition<_synod_v1_PlanJobsRequest, _synod_v1_PlanJobsRequest__Output>
      PlanJobsResponse: MessageTypeDefinition<_synod_v1_PlanJobsResponse, _synod_v1_PlanJobsResponse__Output>
      PlannedJob: MessageTypeDefinition<_synod_v1_PlannedJob, _synod_v1_PlannedJob__Output>
      PlannedRun: MessageTypeDefinition<_synod_v1_PlannedRun, _synod_v1_PlannedRun__Output>
      PodLauncher: MessageTypeDefinition<_synod_v1_PodLauncher, _synod_v1_PodLauncher__Output>
      PodOrder: MessageTypeDefinition<_synod_v1_PodOrder, _synod_v1_PodOrder__Output>
      PodOutcome: EnumTypeDefinition
      PodTemplateGrant: MessageTypeDefinition<_synod_v1_PodTemplateGrant, _synod_v1_PodTemplateGrant__Output>
      Poll: MessageTypeDefinition<_synod_v1_Poll, _synod_v1_Poll__Output>
      PollPolicy: MessageTypeDefinition<_synod_v1_PollPolicy, _synod_v1_PollPolicy__Output>
      PollReply: MessageTypeDefinition<_synod_v1_PollReply, _synod_v1_PollReply__Output>
      Prepare: MessageTypeDefinition<_synod_v1_Prepare, _synod_v1_Prepare__Output>
      PreviewScheduleRequest: MessageTypeDefinition<_synod_v1_PreviewScheduleRequest, _synod_v1_PreviewScheduleRequest__Output>
      PreviewScheduleResponse: MessageTypeDefinition<_synod_v1_PreviewScheduleResponse, _synod_v1_PreviewScheduleResponse__Output>
      Promised: MessageTypeDefinition<_synod_v1_Promised, _synod_v1_Promised__Output>
      Publish: MessageTypeDefinition<_synod_v1_Publish, _synod_v1_Publish__Output>
      Published: MessageTypeDefinition<_synod_v1_Published, _synod_v1_Published__Output>
      PullPolicy: EnumTypeDefinition
      PushLogsRequest: MessageTypeDefinition<_synod_v1_PushLogsRequest, _synod_v1_PushLogsRequest__Output>
      PushLogsResponse: MessageTypeDefinition<_synod_v1_PushLogsResponse, _synod_v1_PushLogsResponse__Output>
      QuotaWait: MessageTypeDefinition<_synod_v1_QuotaWait, _synod_v1_QuotaWait__Output>
      ReadIndex: MessageTypeDefinition<_synod_v1_ReadIndex, _synod_v1_ReadIndex__Output>
      ReadIndexed: MessageTypeDefinition<_synod_v1_ReadIndexed, _synod_v1_ReadIndexed__Output>
      Ready: MessageTypeDefinition<_synod_v1_Ready, _synod_v1_Ready__Output>
      Recall: MessageTypeDefinition<_synod_v1_Recall, _synod_v1_Recall__Output>
      Receive: MessageTypeDefinition<_synod_v1_Receive, _synod_v1_Receive__Output>
      RecentRuns: MessageTypeDefinition<_synod_v1_RecentRuns, _synod_v1_RecentRuns__Output>
      RecordedOutcome: MessageTypeDefinition<_synod_v1_RecordedOutcome, _synod_v1_RecordedOutcome__Output>
      RefusedDelivery: MessageTypeDefinition<_synod_v1_RefusedDelivery, _synod_v1_RefusedDelivery__Output>
      Rejected: MessageTypeDefinition<_synod_v1_Rejected, _synod_v1_Rejected__Output>
      Rejection: MessageTypeDefinition<_synod_v1_Rejection, _synod_v1_Rejection__Output>
      RelayedHeartbeats: MessageTypeDefinition<_synod_v1_RelayedHeartbeats, _synod_v1_RelayedHeartbeats__Output>
      RemoteFile: MessageTypeDefinition<_synod_v1_RemoteFile, _synod_v1_RemoteFile__Output>
      ReportGuardEndedRequest: MessageTypeDefinition<_synod_v1_ReportGuardEndedRequest, _synod_v1_ReportGuardEndedRequest__Output>
      ReportGuardEndedResponse: MessageTypeDefinition<_synod_v1_ReportGuardEndedResponse, _synod_v1_ReportGuardEndedResponse__Output>
      Reports: MessageTypeDefinition<_synod_v1_Reports, _synod_v1_Reports__Output>
      ReportsAcknowledged: MessageTypeDefinition<_synod_v1_ReportsAcknowledged, _synod_v1_ReportsAcknowledged__Output>
      Resize: MessageTypeDefinition<_synod_v1_Resize, _synod_v1_Resize__Output>
      Restart: MessageTypeDefinition<_synod_v1_Restart, _synod_v1_Restart__Output>
      ResubmitJobRequest: MessageTypeDefinition<_synod_v1_ResubmitJobRequest, _synod_v1_ResubmitJobRequest__Output>
      ResubmitJobResponse: MessageTypeDefinition<_synod_v1_ResubmitJobResponse, _synod_v1_ResubmitJobResponse__Output>
      ResumeScheduleRequest: MessageTypeDefinition<_synod_v1_ResumeScheduleRequest, _synod_v1_ResumeScheduleRequest__Output>
      ResumeScheduleResponse: MessageTypeDefinition<_synod_v1_ResumeScheduleResponse, _synod_v1_ResumeScheduleResponse__Output>
      RetryAdvice: MessageTypeDefinition<_synod_v1_RetryAdvice, _synod_v1_RetryAdvice__Output>
      RetryJobRequest: MessageTypeDefinition<_synod_v1_RetryJobRequest, _synod_v1_RetryJobRequest__Output>
      RetryJobResponse: MessageTypeDefinition<_synod_v1_RetryJobResponse, _synod_v1_RetryJobResponse__Output>
      RetryJobsRequest: MessageTypeDefinition<_synod_v1_RetryJobsRequest, _synod_v1_RetryJobsRequest__Output>
      RetryJobsResponse: MessageTypeDefinition<_synod_v1_RetryJobsResponse, _synod_v1_RetryJobsResponse__Output>
      RetryPlan: MessageTypeDefinition<_synod_v1_RetryPlan, _synod_v1_RetryPlan__Output>
      RetryPolicy: MessageTypeDefinition<_synod_v1_RetryPolicy, _synod_v1_RetryPolicy__Output>
      RunInputs: MessageTypeDefinition<_synod_v1_RunInputs, _synod_v1_RunInputs__Output>
      Schedule: MessageTypeDefinition<_synod_v1_Schedule, _synod_v1_Schedule__Output>
      ScheduleDay: MessageTypeDefinition<_synod_v1_ScheduleDay, _synod_v1_ScheduleDay__Output>
      ScheduleResult: MessageTypeDefinition<_synod_v1_ScheduleResult, _synod_v1_ScheduleResult__Output>
      ScheduleRun: MessageTypeDefinition<_synod_v1_ScheduleRun, _synod_v1_ScheduleRun__Output>
      ScheduleService: SubtypeConstructor<typeof grpc.Client, _synod_v1_ScheduleServiceClient> & { service: _synod_v1_ScheduleServiceDefinition }
      ScheduleSpec: MessageTypeDefinition<_synod_v1_ScheduleSpec, _synod_v1_ScheduleSpec__Output>
      ScheduleTime: MessageTypeDefinition<_synod_v1_ScheduleTime, _synod_v1_ScheduleTime__Output>
      Select: MessageTypeDefinition<_synod_v1_Select, _synod_v1_Select__Output>
      SendMessageRequest: MessageTypeDefinition<_synod_v1_SendMessageRequest, _synod_v1_SendMessageRequest__Output>
      SendMessageResponse: MessageTypeDefinition<_synod_v1_SendMessageResponse, _synod_v1_SendMessageResponse__Output>
      SessionRequest: MessageTypeDefinition<_synod_v1_SessionRequest, _synod_v1_SessionRequest__Output>
      SessionResponse: MessageTypeDefinition<_synod_v1_SessionResponse, _synod_v1_SessionResponse__Output>
      SetScheduleRequest: MessageTypeDefinition<_synod_v1_SetScheduleRequest, _synod_v1_SetScheduleRequest__Output>
      SetScheduleResponse: MessageTypeDefinition<_synod_v1_SetScheduleResponse, _synod_v1_SetScheduleResponse__Output>
      SetWorkdaysRequest: MessageTypeDefinition<_synod_v1_SetWorkdaysRequest, _synod_v1_SetWorkdaysRequest__Output>
      SetWorkdaysResponse: MessageTypeDefinition<_synod_v1_SetWorkdaysResponse, _synod_v1_SetWorkdaysResponse__Output>
      SetWorkerSchedulingRequest: MessageTypeDefinition<_synod_v1_SetWorkerSchedulingRequest, _synod_v1_SetWorkerSchedulingRequest__Output>
      SetWorkerSchedulingResponse: MessageTypeDefinition<_synod_v1_SetWorkerSchedulingResponse, _synod_v1_SetWorkerSchedulingResponse__Output>
      Signal: MessageTypeDefinition<_synod_v1_Signal, _synod_v1_Signal__Output>
      SignalJobRequest: MessageTypeDefinition<_synod_v1_SignalJobRequest, _synod_v1_SignalJobRequest__Output>
      SignalJobResponse: MessageTypeDefinition<_synod_v1_SignalJobResponse, _synod_v1_SignalJobResponse__Output>
      SignalOutcome: EnumTypeDefinition
      SignalWait: MessageTypeDefinition<_synod_v1_SignalWait, _synod_v1_SignalWait__Output>
      SkippedJob: MessageTypeDefinition<_synod_v1_SkippedJob, _synod_v1_SkippedJob__Output>
      SlotEntry: MessageTypeDefinition<_synod_v1_SlotEntry, _synod_v1_SlotEntry__Output>
      StateHash: MessageTypeDefinition<_synod_v1_StateHash, _synod_v1_StateHash__Output>
      StateHashes: MessageTypeDefinition<_synod_v1_StateHashes, _synod_v1_StateHashes__Output>
      StateHashesAgreed: MessageTypeDefinition<_synod_v1_StateHashesAgreed, _synod_v1_StateHashesAgreed__Output>
      StatsPoint: MessageTypeDefinition<_synod_v1_StatsPoint, _synod_v1_StatsPoint__Output>
      StatusRange: MessageTypeDefinition<_synod_v1_StatusRange, _synod_v1_StatusRange__Output>
      Step: MessageTypeDefinition<_synod_v1_Step, _synod_v1_Step__Output>
      StepHistory: MessageTypeDefinition<_synod_v1_StepHistory, _synod_v1_StepHistory__Output>
      StepOutcome: MessageTypeDefinition<_synod_v1_StepOutcome, _synod_v1_StepOutcome__Output>
      StepOutputs: MessageTypeDefinition<_synod_v1_StepOutputs, _synod_v1_StepOutputs__Output>
      StepStatus: MessageTypeDefinition<_synod_v1_StepStatus, _synod_v1_StepStatus__Output>
      StepTimes: MessageTypeDefinition<_synod_v1_StepTimes, _synod_v1_StepTimes__Output>
      StoppedHandler: MessageTypeDefinition<_synod_v1_StoppedHandler, _synod_v1_StoppedHandler__Output>
      StoredResult: MessageTypeDefinition<_synod_v1_StoredResult, _synod_v1_StoredResult__Output>
      StuckJob: MessageTypeDefinition<_synod_v1_StuckJob, _synod_v1_StuckJob__Output>
      Submission: MessageTypeDefinition<_synod_v1_Submission, _synod_v1_Submission__Output>
      SubmissionAnswer: MessageTypeDefinition<_synod_v1_SubmissionAnswer, _synod_v1_SubmissionAnswer__Output>
      SubmitJobRequest: MessageTypeDefinition<_synod_v1_SubmitJobRequest, _synod_v1_SubmitJobRequest__Output>
      SubmitJobResponse: MessageTypeDefinition<_synod_v1_SubmitJobResponse, _synod_v1_SubmitJobResponse__Output>
      SubmitJobsRequest: MessageTypeDefinition<_synod_v1_SubmitJobsRequest, _synod_v1_SubmitJobsRequest__Output>
      SubmitJobsResponse: MessageTypeDefinition<_synod_v1_SubmitJobsResponse, _synod_v1_SubmitJobsResponse__Output>
      SubmitStreamRequest: MessageTypeDefinition<_synod_v1_SubmitStreamRequest, _synod_v1_SubmitStreamRequest__Output>
      SubmitStreamResponse: MessageTypeDefinition<_synod_v1_SubmitStreamResponse, _synod_v1_SubmitStreamResponse__Output>
      SyncPodsRequest: MessageTypeDefinition<_synod_v1_SyncPodsRequest, _synod_v1_SyncPodsRequest__Output>
      SyncPodsResponse: MessageTypeDefinition<_synod_v1_SyncPodsResponse, _synod_v1_SyncPodsResponse__Output>
      TailLogs: MessageTypeDefinition<_synod_v1_TailLogs, _synod_v1_TailLogs__Output>
      TaskRange: MessageTypeDefinition<_synod_v1_TaskRange, _synod_v1_TaskRange__Output>
      Timing: MessageTypeDefinition<_synod_v1_Timing, _synod_v1_Timing__Output>
      TriggerScheduleRequest: MessageTypeDefinition<_synod_v1_TriggerScheduleRequest, _synod_v1_TriggerScheduleRequest__Output>
      TriggerScheduleResponse: MessageTypeDefinition<_synod_v1_TriggerScheduleResponse, _synod_v1_TriggerScheduleResponse__Output>
      Ulimit: MessageTypeDefinition<_synod_v1_Ulimit, _synod_v1_Ulimit__Output>
      UncountedRun: MessageTypeDefinition<_synod_v1_UncountedRun, _synod_v1_UncountedRun__Output>
      UnverifiedDeliveries: MessageTypeDefinition<_synod_v1_UnverifiedDeliveries, _synod_v1_UnverifiedDeliveries__Output>
      ValueRef: MessageTypeDefinition<_synod_v1_ValueRef, _synod_v1_ValueRef__Output>
      WaitReason: EnumTypeDefinition
      WaitTask: MessageTypeDefinition<_synod_v1_WaitTask, _synod_v1_WaitTask__Output>
      WatchArchivedLogsRequest: MessageTypeDefinition<_synod_v1_WatchArchivedLogsRequest, _synod_v1_WatchArchivedLogsRequest__Output>
      WatchArchivedLogsResponse: MessageTypeDefinition<_synod_v1_WatchArchivedLogsResponse, _synod_v1_WatchArchivedLogsResponse__Output>
      WatchEventsRequest: MessageTypeDefinition<_synod_v1_WatchEventsRequest, _synod_v1_WatchEventsRequest__Output>
      WatchEventsResponse: MessageTypeDefinition<_synod_v1_WatchEventsResponse, _synod_v1_WatchEventsResponse__Output>
      WebhookDelivery: MessageTypeDefinition<_synod_v1_WebhookDelivery, _synod_v1_WebhookDelivery__Output>
      WebhookRefusals: MessageTypeDefinition<_synod_v1_WebhookRefusals, _synod_v1_WebhookRefusals__Output>
      WebhookSkipAnswer: EnumTypeDefinition
      WebhookSpec: MessageTypeDefinition<_synod_v1_WebhookSpec, _synod_v1_WebhookSpec__Output>
      WebhookVerification: EnumTypeDefinition
      Welcome: MessageTypeDefinition<_synod_v1_Welcome, _synod_v1_Welcome__Output>
      Winner: MessageTypeDefinition<_synod_v1_Winner, _synod_v1_Winner__Output>
      WinnerKind: EnumTypeDefinition
      WorkdaySet: MessageTypeDefinition<_synod_v1_WorkdaySet, _synod_v1_WorkdaySet__Output>
      WorkdaysSpec: MessageTypeDefinition<_synod_v1_WorkdaysSpec, _synod_v1_WorkdaysSpec__Output>
      Worker: MessageTypeDefinition<_synod_v1_Worker, _synod_v1_Worker__Output>
      WorkerChoice: MessageTypeDefinition<_synod_v1_WorkerChoice, _synod_v1_WorkerChoice__Output>
      WorkerHeard: MessageTypeDefinition<_synod_v1_WorkerHeard, _synod_v1_WorkerHeard__Output>
      WorkerLoad: MessageTypeDefinition<_synod_v1_WorkerLoad, _synod_v1_WorkerLoad__Output>
      WorkerScheduling: EnumTypeDefinition
      WorkerScore: MessageTypeDefinition<_synod_v1_WorkerScore, _synod_v1_WorkerScore__Output>
      WorkerSearch: MessageTypeDefinition<_synod_v1_WorkerSearch, _synod_v1_WorkerSearch__Output>
      WorkerService: SubtypeConstructor<typeof grpc.Client, _synod_v1_WorkerServiceClient> & { service: _synod_v1_WorkerServiceDefinition }
      WorkerState: EnumTypeDefinition
      WorkersHeard: MessageTypeDefinition<_synod_v1_WorkersHeard, _synod_v1_WorkersHeard__Output>
      WorkersHeardQuery: MessageTypeDefinition<_synod_v1_WorkersHeardQuery, _synod_v1_WorkersHeardQuery__Output>
      WorkflowCorrection: MessageTypeDefinition<_synod_v1_WorkflowCorrection, _synod_v1_WorkflowCorrection__Output>
      WorkflowTask: MessageTypeDefinition<_synod_v1_WorkflowTask, _synod_v1_WorkflowTask__Output>
    }
  }
}

