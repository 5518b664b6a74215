export { COMMAND_TYPES, COMMAND_VERSION, isCommandType, unstampedEnvelope } from './commands.js';
export type {
  AdvanceTime,
  AssignJobs,
  AttemptRef,
  AttemptReport,
  BackfillSchedule,
  CancelJob,
  ChangeJob,
  CloseWorker,
  Command,
  CommandEnvelope,
  CommandOrigin,
  CommandType,
  DeleteSchedule,
  DeregisterNode,
  DueSchedule,
  EvictWorker,
  FireSchedules,
  LoseAttempts,
  OpenAgentSession,
  PauseQueue,
  PauseSchedule,
  ProposedAssignment,
  RedriveQueue,
  RegisterNode,
  ReportAttempts,
  ResetQueue,
  RetryJob,
  SetFeatureLevel,
  SetQueue,
  SetSchedule,
  SetWorkerScheduling,
  SubmitJobs,
  TriggerSchedule,
} from './commands.js';
export type {
  AssignmentRefusal,
  CommandRefusal,
  CommandReply,
  FireRefusal,
  ReportOutcome,
  ScheduleChange,
} from './replies.js';
export type { JobEvent } from './events.js';
export {
  FEATURE_LEVELS,
  ACCESS_LEVEL,
  FIRST_FEATURE_LEVEL,
  MAX_FEATURE_LEVEL,
  MEMBERS_CHANGE_LEVEL,
  STAGING_LEVEL,
  neededFeatureLevel,
} from './feature-levels.js';
export type { Hold } from './state/hold-row.js';
export type { GroupMember, GroupMembers } from './members.js';
export type { FeatureLevel } from './feature-levels.js';
export { checkFence } from './fence.js';
export type { FenceCheck } from './fence.js';
export type { StateChange, StateRecord } from './image.js';
export { JOB_ID_LENGTH, MAX_GROUP_ID, mintJobId, parseJobId } from './job-id.js';
export type { JobIdComponents } from './job-id.js';
export { FINAL_JOB_STATES, jobRecord } from './job.js';
export { readAll, readOne, writeOne } from './record/shape.js';
export type { Shape, ValueOf } from './record/shape.js';
export type {
  AttemptEnd,
  AttemptOutcome,
  AttemptRecord,
  AttemptState,
  BackoffKind,
  Base64,
  ExecLimits,
  ExecTask,
  ExecutionMode,
  FencingToken,
  Firing,
  FiringOrigin,
  HandlerTask,
  HttpTask,
  JobId,
  JobRecord,
  JobSource,
  JobSpec,
  JobState,
  LimitsPolicy,
  RetryPolicy,
  StatusRange,
  Task,
  Ulimit,
  UlimitName,
  WaitReason,
} from './job.js';
export { expiryMs, notBeforeMs } from './job-times.js';
export { JobsError } from './jobs-error.js';
export type { JobsErrorFacts } from './jobs-error.js';
export { CLIENT_SESSION_WINDOW, DEFAULT_JOBS_OPTIONS, MAX_CLIENT_SESSIONS, MAX_KEPT_ATTEMPTS } from './options.js';
export type { JobsOptions } from './options.js';
export { NO_QUEUE_SETTINGS } from './queue.js';
export type { QueueBlock, QueueRecord, QueueSettings, RateLimit } from './queue.js';
export { withFiring } from './firing-facts.js';
export { firingTimeMs } from './schedule-times.js';
export { MAX_FIRINGS_PER_COMMAND, MAX_KEPT_DECISIONS, MAX_WAITING_FIRINGS, ON_TIME_MS } from './schedule.js';
export type {
  CatchUpPolicy,
  FiringDecision,
  FiringOutcome,
  FiringReason,
  OverlapPolicy,
  ScheduleJobs,
  ScheduleRecord,
  ScheduleSpec,
} from './schedule.js';
export { ReleasedCheckpoint } from './released/image.js';
export { areDifferentStates } from './state-hash.js';
export { beginJobsRestore, createJobsStateMachine, restoreJobsStateMachine } from './state-machine.js';
export type { CheckedJobsStateMachine, JobsRestore } from './state-machine.js';
export { PLACEMENT_POLICIES, placementOf } from './placement.js';
export type { Placement, PlacementOptions, PlacementPolicy, PlacementWish } from './placement.js';
export type {
  ActiveAttempt,
  AppliedEntry,
  JobFilter,
  JobsStateMachine,
  JobsView,
  KeyPlace,
  ReadyBefore,
  ReadyClass,
  ReadyJob,
  ReadyPlace,
} from './state-machine-port.js';
export type { NodeRecord, WorkerDescription, WorkerRecord, WorkerScheduling, WorkerState } from './worker.js';
export { matchesFilter } from './job-filter.js';
export { NOTIFICATIONS_LEVEL } from './feature-levels.js';
export type { ReviewIncidents, SetNotification } from './notifications/commands.js';
export { incidentDueMs, isCalming } from './notifications/incidents.js';
export { ALERTS } from './notifications/records.js';
export type {
  FailedJob,
  IncidentRecord,
  NotificationRecord,
  NotificationSpec,
  OutboxMessage,
  Subject,
  Alert,
} from './notifications/records.js';
export { successOwedAfterMs } from './schedule.js';
export { SECRET_COLUMN } from './record/cells.js';
export {
  jobWithoutSecrets,
  lacksSecrets,
  namesSecrets,
  SECRET_MASK,
  SECRET_MASK_BASE64,
  SECRETS_LABEL,
  SECRETS_LABELS,
  secretValues,
  usesSecrets,
  withoutSecrets,
} from './secrets.js';
export { isAuditPage } from './state/audit-table.js';
export { workerFits } from './worker-fit.js';
export type { WorkerNeeds } from './worker-fit.js';
export type { AccessView } from './access/access-view.js';
export type { AuditRecord, AuditSubject } from './access/audit.js';
export { coversQueue, tokenState } from './access/tokens.js';
export type { AccessMode, CommandCaller, NewToken, TokenRecord, TokenRole } from './access/tokens.js';
export { meetsConstraint, parseConstraint, WORKER_ID_LABEL } from './constraints.js';
export type { InnerSpec, Step, WorkflowTask } from './job.js';
export { parseCondition, parseResultPath } from './parts/conditions.js';
export type { PartInput } from './parts/part-input.js';
export { indexSpec, stepSpec } from './parts/part-specs.js';
export { hasEnded, ChildStates } from './parts/part-states.js';
export type { PartState } from './parts/part-states.js';
export { isParent } from './parts/parts-entry.js';
export { MAX_ITEMS, childGroupOf, partName, PARTS_LABEL } from './parts/records.js';
export type { ArraySpec, ChildPlace, ChildrenRecord } from './parts/records.js';
export { asJson } from './parts/result-values.js';
export { graphOf, queuesOfSpec, stagesOf, stepsOf } from './parts/step-graph.js';
export type { WorkerChoice } from './placement.js';
export { freeAmount, hasResources, offeredResources, offerLabels, visibleLabels, withResources } from './resources.js';
export type { Resources } from './resources.js';
export { jobSpec } from './job.js';
export { SpecsHasher } from './specs-hash.js';
export type { SpecsHash } from './specs-hash.js';
