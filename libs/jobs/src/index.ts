export {
  COMMAND_TYPES,
  COMMAND_VERSION,
  isCommandType,
  neededFeatureLevel,
  unstampedEnvelope,
} from './state-machine/commands.js';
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
} from './state-machine/commands.js';
export type {
  AssignmentRefusal,
  CommandRefusal,
  CommandReply,
  FireRefusal,
  ReportOutcome,
  ScheduleChange,
} from './state-machine/replies.js';
export type { JobEvent } from './state-machine/events.js';
export {
  FEATURE_LEVELS,
  ACCESS_LEVEL,
  COMPONENT_ALERTS_LEVEL,
  FIRST_FEATURE_LEVEL,
  LARGE_BACKLOG_LEVEL,
  MAX_FEATURE_LEVEL,
  WORKFLOW_CORRECTIONS_LEVEL,
  MEMBERS_CHANGE_LEVEL,
  RECOVERY_HOLD_LEVEL,
  MEMORY_LIMITS_LEVEL,
  SHARING_LEVEL,
  STAGING_LEVEL,
} from './state-machine/feature-levels.js';
export type { Omission } from './features/backup/begin-hold.js';
export type { AssignedJob, Hold } from './features/backup/hold-row.js';
export type { GroupMember, GroupMembers } from './state-machine/members.js';
export type { FeatureLevel } from './state-machine/feature-levels.js';
export { checkFence } from './features/jobs/fence.js';
export type { FenceCheck } from './features/jobs/fence.js';
export type { StateChange, StateRecord } from './checkpoints/state-record.js';
export { JOB_ID_LENGTH, MAX_GROUP_ID, mintJobId, parseJobId } from './features/jobs/job-id.js';
export type { JobIdComponents } from './features/jobs/job-id.js';
export { FINAL_JOB_STATES, jobRecord } from './features/jobs/job.js';
export { firingWeight } from './features/schedules/firing-weight.js';
export { estimateSpecsBytes } from './features/jobs/specs-bytes.js';
export { estimateBytes } from './record-declarations/estimate-bytes.js';
export { readAll, readOne, writeOne } from './record-declarations/shape.js';
export type { Shape, ValueOf } from './record-declarations/shape.js';
export type {
  AttemptEnd,
  AttemptOutcome,
  AttemptRecord,
  AttemptState,
  BackoffKind,
  Base64,
  ExecLimits,
  BundleRef,
  RemoteFile,
  ContainerNetwork,
  Mount,
  PullPolicy,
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
} from './features/jobs/job.js';
export { expiryMs, notBeforeMs } from './features/jobs/job-times.js';
export { JobsError } from './state-machine/jobs-error.js';
export type { JobsErrorFacts } from './state-machine/jobs-error.js';
export {
  CLIENT_SESSION_WINDOW,
  DEFAULT_JOBS_OPTIONS,
  MAX_CLIENT_SESSIONS,
  MAX_KEPT_ATTEMPTS,
} from './state-machine/options.js';
export type { JobsOptions } from './state-machine/options.js';
export { MAX_REFILLING_KEYS } from './features/queues/key-rates.js';
export type { KeyLane, QueueUsage, SharingView, TurnPlace } from './features/queues/sharing.js';
export { NO_QUEUE_SETTINGS } from './features/queues/queue.js';
export type { QueueBlock, QueueRecord, QueueSettings, RateLimit } from './features/queues/queue.js';
export { withFiring } from './features/schedules/firing-facts.js';
export { firingTimeMs } from './features/schedules/schedule-times.js';
export {
  MAX_FIRINGS_PER_COMMAND,
  MAX_KEPT_DECISIONS,
  MAX_WAITING_FIRINGS,
  ON_TIME_MS,
  ON_REQUEST_TIMING,
} from './features/schedules/schedule.js';
export type {
  CatchUpPolicy,
  FiringDecision,
  FiringOutcome,
  FiringReason,
  OverlapPolicy,
  ScheduleJobs,
  ScheduleRecord,
  ScheduleSpec,
} from './features/schedules/schedule.js';
export { withoutWebhookKey } from './features/webhooks/webhook-keys.js';
export type { DeliverWebhook, WebhookDelivery, WebhookSpec, WebhookVerification } from './features/webhooks/webhook.js';
export { definitionIdOf, isDeletion } from './features/definitions/definition-commands.js';
export type { DefinitionCommand, DeleteDefinition, SetDefinition } from './features/definitions/definition-commands.js';
export type { DefinitionAction, Judgement } from './features/definitions/judge.js';
export { DEFINITION_KINDS, definitionKey } from './features/definitions/records.js';
export type { ApplyTerms, DefinitionConflict, DefinitionId, DefinitionKind } from './features/definitions/records.js';
export { workdaysUnknown } from './features/workdays/workdays-unknown.js';
export { bundlesOf } from './features/bundles/bundles-of-spec.js';
export type { BundlesView, CommitBundle } from './features/bundles/records.js';
export { workerHold } from './features/worker-holds/records.js';
export { REPORT_RESERVE_BYTES } from './features/backlog/memory-charges.js';
export type {
  AttemptReserve,
  BacklogUsage,
  MemoryKind,
  MemoryLimit,
  SetBacklogBudget,
  SetMemoryLimits,
} from './features/backlog/records.js';
export type { SetWorkerHolds, WorkerHold } from './features/worker-holds/records.js';
export type { Contender, HoldInForce, WorkerHoldsView } from './features/worker-holds/worker-holds-view.js';
export type { DeleteWorkdays, SetWorkdays, WorkdaySet, WorkdaysSpec } from './features/workdays/workdays.js';
export { ReleasedCheckpoint } from './checkpoints/version-0.1/checkpoint.js';
export { areDifferentStates } from './state-machine/state-hash.js';
export { StateCheck } from './checkpoints/state-check.js';
export { beginJobsRestore, createJobsStateMachine, restoreJobsStateMachine } from './state-machine/state-machine.js';
export type { CheckedJobsStateMachine, JobsRestore } from './state-machine/state-machine.js';
export { PLACEMENT_POLICIES, placementOf } from './features/placement/placement.js';
export type { Placement, PlacementOptions, PlacementPolicy, PlacementRequest } from './features/placement/placement.js';
export type {
  ActiveAttempt,
  AppliedEntry,
  FoundJobs,
  Interruption,
  JobFilter,
  JobsStateMachine,
  JobsView,
  KeyPlace,
  ReadyBefore,
  ReadyClass,
  ReadyJob,
  ReadyPlace,
} from './state-machine/state-machine-port.js';
export type {
  NodeRecord,
  WorkerDescription,
  WorkerRecord,
  WorkerScheduling,
  WorkerState,
} from './features/workers/worker.js';
export { isSchedulable } from './features/workers/worker.js';
export { matchesFilter, scheduleIdOf } from './features/jobs/job-filter.js';
export { NOTIFICATIONS_LEVEL } from './state-machine/feature-levels.js';
export type { ReviewIncidents, SetNotification } from './features/notifications/commands.js';
export { incidentDueMs, isRecovering } from './features/notifications/incidents.js';
export { ALERTS } from './features/notifications/records.js';
export type {
  FailedJob,
  IncidentRecord,
  NotificationRecord,
  NotificationSpec,
  OutboxMessage,
  Subject,
  Alert,
} from './features/notifications/records.js';
export { successOwedAfterMs } from './features/schedules/schedule.js';
export { LONG_LIST_ITEMS } from './record-declarations/records.js';
export { SECRET_COLUMN } from './record-declarations/cells.js';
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
} from './features/jobs/secrets.js';
export { isAuditPage } from './features/access/audit-table.js';
export { MAX_PREFETCHED, prefetchLimit } from './features/placement/prefetch.js';
export {
  ENGINE_PROBLEM_LABEL,
  featureLabels,
  featureOfLabel,
  neededFeatures,
  supportsFeature,
} from './features/placement/worker-features.js';
export type { WorkerFeature } from './features/placement/worker-features.js';
export { workerFits } from './features/placement/worker-fit.js';
export type { WorkerNeeds } from './features/placement/worker-fit.js';
export type { AccessView } from './features/access/access-view.js';
export type { AuditRecord, AuditSubject } from './features/access/audit.js';
export { coversQueue, tokenState } from './features/access/tokens.js';
export type { AccessMode, CommandCaller, NewToken, TokenRecord, TokenRole } from './features/access/tokens.js';
export { meetsConstraint, parseConstraint, WORKER_ID_LABEL } from './features/placement/constraints.js';
export type { InnerSpec, Step, WorkflowTask } from './features/jobs/job.js';
export { isSameSignal, signalText } from './features/signals/records.js';
export type { Signal, SignalJob, WaitTask } from './features/signals/records.js';
export { MAX_KEPT_SIGNAL_UNITS } from './features/signals/signal-job.js';
export { timeoutText } from './features/signals/timeout-text.js';
export { resultWarning } from './features/workflows/altered-results.js';
export { comparisonsOf, parseResultPath } from './features/workflows/conditions.js';
export type { Comparison, ResultPath } from './features/workflows/conditions.js';
export { isDecimal } from './features/workflows/decimals.js';
export { isOrdering } from './features/placement/comparison.js';
export { MAX_CONDITION_CHARACTERS, parseCondition } from './features/workflows/parse-condition.js';
export type { PartInput } from './features/workflows/child-input.js';
export { arrayTaskSpec, stepSpec } from './features/workflows/child-specs.js';
export { describeFailedJob } from './features/notifications/alerts.js';
export { hasEnded, ChildStates } from './features/workflows/child-states.js';
export type { PartState } from './features/workflows/child-states.js';
export { haveSameDependencies, keepsItems } from './features/workflows/correct-workflow.js';
export { retriedSteps, retriesAllItems } from './features/workflows/retry-children.js';
export { isParent } from './features/workflows/children-entry.js';
export { MAX_ITEMS, childGroupOf, childName, CHILD_JOBS_LABEL } from './features/workflows/records.js';
export type { ArraySpec, ChildPlace, ChildrenRecord } from './features/workflows/records.js';
export { asJson, isJson } from './features/workflows/result-values.js';
export { graphOf, queuesOfSpec, stagesOf, stepsOf } from './features/workflows/step-graph.js';
export type { WorkerChoice } from './features/placement/placement.js';
export {
  freeAmount,
  hasResources,
  offeredResources,
  offerLabels,
  visibleLabels,
  withResources,
} from './features/placement/resources.js';
export type { Resources } from './features/placement/resources.js';
export { jobSpec, stepList, workflowStep } from './features/jobs/job.js';
export { SpecsHasher } from './features/jobs/specs-hash.js';
export type { SpecsHash } from './features/jobs/specs-hash.js';
export { dueAtMs, durationMs, startedAtMs } from './features/jobs/run-times.js';
export { textSearchCost } from './features/jobs/text-search.js';
export { PARAMETERS_ROOT } from './features/parameters/read-parameter.js';
export type { Parameter, ParameterType, ParameterValue, RunInputs } from './features/parameters/records.js';
export { inputsOf, parameterVariable, resolveParameters, withInputs } from './features/parameters/run-inputs.js';
export { hasUniqueKey } from './features/unique-jobs/unique-keys.js';
