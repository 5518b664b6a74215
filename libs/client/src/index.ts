export type { CallOptions, UnavailableNotice } from './connection/calls.js';
export type { ClientSecurity } from './connection/channels.js';
export { SynodClient } from './client.js';
export type { SubmitResult } from './submit/submit-results.js';
export type { CancelOptions, RetryOptions, SubmitOptions, SynodClientOptions } from './client.js';
export type { ListOptions } from './jobs/jobs.js';
export { container } from './specs/container.js';
export { script } from './specs/script.js';
export type {
  AccessMode,
  AccessReport,
  AccessToken,
  ArraySpec,
  Attempt,
  AttemptState,
  AuditFilter,
  AuditRecord,
  AuditSubject,
  AwaitedRun,
  Backoff,
  Backlog,
  BackupStatus,
  Ballot,
  BulkResult,
  Bundle,
  CalendarQuery,
  Caller,
  CatchUpPolicy,
  DayOffPolicy,
  CleanUp,
  CleanUpState,
  StoppedHandler,
  ClusterMember,
  ClusterRelease,
  TimeReset,
  ClusterStatus,
  DiskState,
  DstRule,
  DuplicatePolicy,
  DaysQuery,
  DegradedComponent,
  DeleteResult,
  BackfillPlan,
  PlannedRun,
  DependentRun,
  Dependents,
  DependentsQuery,
  Durations,
  ExecLimits,
  ExecTaskSpec,
  ExecutionMode,
  Explanation,
  FenceCheck,
  FiringDecision,
  FiringOutcome,
  HealthAlert,
  Hindrance,
  HistoryStatus,
  Hold,
  HttpTaskSpec,
  Incident,
  InnerSignal,
  Invitation,
  Job,
  JobCounts,
  JobEvent,
  JobFilter,
  JobGrouping,
  JobSort,
  JobLines,
  JobOptions,
  JobState,
  JobStats,
  KeyLimits,
  KeyMove,
  KeyPlacement,
  LeadershipTransfer,
  LimitsPolicy,
  LinesQuery,
  LogChunk,
  LogLine,
  LogSpan,
  Outdated,
  ScheduleDay,
  ScheduleDays,
  ScheduleTime,
  UncountedRun,
  LogStreamName,
  LogTime,
  MailboxMessage,
  MemberRemoval,
  MemberRole,
  NewSession,
  NewToken,
  PendingSignIn,
  SessionsRevocation,
  SignInOutcome,
  SignInProvider,
  SsoChange,
  SsoProvider,
  SsoRule,
  SsoUsers,
  NotKept,
  NotificationChange,
  Output,
  OverlapPolicy,
  Parameter,
  ParameterType,
  PartState,
  Parts,
  PlacementOptions,
  PlacementPolicy,
  PlacementSimulation,
  PlacementVerdict,
  PlannedJob,
  KeepPolicy,
  KeepRule,
  PollPolicy,
  PreferredWorker,
  Limit,
  LimitSettings,
  Queue,
  QueueKey,
  QueueSettings,
  RateLimit,
  RefusedCaller,
  RemoteFile,
  ContainerNetwork,
  Mount,
  PullPolicy,
  RetryPolicy,
  OutdatedStep,
  JournalRetry,
  RetryPlan,
  RetryResult,
  SendResult,
  ShowPlacementQuery,
  Signal,
  SignalOutcome,
  SignalResult,
  SimulatePlacementQuery,
  SnapshotProgress,
  StatsPoint,
  StatsQuery,
  StatusRange,
  StepSpec,
  StepStatus,
  StoreStatus,
  TestedReceiver,
  TokenRequest,
  TokenRole,
  Ulimit,
  UnsentMessage,
  RefusedDelivery,
  UnverifiedDeliveries,
  ValueRef,
  ValueStoreStatus,
  WebhookRefusals,
  WebhookSkipAnswer,
  WebhookSpec,
  WebhookVerification,
  Worker,
  WorkerChoice,
  WorkerEffect,
  WorkerLoad,
  WorkerScheduling,
  WorkerSearch,
  WorkerState,
  WaitTaskSpec,
  WorkflowCorrection,
  WorkflowTaskSpec,
} from './generated/api-types.js';
export type {
  CertificateGrant,
  HandlerJob,
  HandlerTaskSpec,
  JobSpec,
  LogOptions,
  NeededEnd,
  ParameterValue,
  ParameterValues,
  Resources,
  WatchOptions,
} from './types.js';
export type { WorkerSchedulingChange } from './admin/workers.js';
export { SynodClientError } from './errors.js';
export type { FieldViolation, SynodClientErrorCode, SynodClientErrorFacts } from './errors.js';
export type {
  BackfillResult,
  BackfillSpan,
  CalendarRow,
  Schedule,
  ScheduleDefinition,
  ScheduleSpec,
  ScheduleTiming,
  OnRequest,
  ChangeWarnings,
  ScheduleFilter,
  SetScheduleResult,
  TriggerResult,
  WebhookDelivery,
} from './schedules/schedule-types.js';
export type { JobSelection, JobSetFilter, JobSets } from './jobs/job-sets.js';
export type { Notification, Notifications, NotificationSpec, Trouble } from './admin/notifications.js';
export type { JobProgress, ProgressOptions } from './output/progress.js';
export { recordedProgress } from './output/recorded-progress.js';
export { readProgressLine } from './output/progress-line.js';
export type { ProgressMark } from './output/progress-line.js';
export type { RevisionOptions, Schedules, SetScheduleOptions, TriggerOptions } from './schedules/schedules.js';
export type { Bundles, UploadedBundle } from './submit/bundles.js';
export type { ValueOwner } from './stored-values/transfers.js';
export type { UploadFilesOptions } from './submit/local-files.js';
export type { Secrets, SecretUpdate } from './admin/secrets.js';
export type { Secret, SecretChange, SecretDeletion, SecretsRekeying } from './generated/api-types.js';
export type { Workdays, WorkdaySet, WorkdaysSpec } from './schedules/workdays.js';
export type { ApplyOptions, Definitions, PlanDefinitionsOptions } from './admin/definitions.js';
export type {
  AppliedDefinition,
  Definition,
  DefinitionChange,
  DefinitionConflict,
  DefinitionKind,
  ShownDefinition,
} from './admin/definition-types.js';
export type { DurableMiddleware, Middleware, MiddlewareContext } from './middleware/attempts.js';
export { AttemptStopped, isFailure } from './middleware/outcome-errors.js';
export type { Submission, SubmitMiddleware } from './middleware/submissions.js';
export type { AttemptEvent, AttemptOutcome, RecordedEvent, WorkerEvents } from './worker/core/attempt-events.js';
export type { HandlerLogEntry, LogOutput } from './worker/core/log-output.js';
export { readHttpResult } from './jobs/http-result.js';
export { JobFailedError, resultOf } from './jobs/job-result.js';
export { readJsonResult } from './jobs/json-result.js';
export type { HttpResult } from './jobs/http-result.js';
export type { Submitter, SubmitterOptions } from './submit/submitter.js';
export { isFinal } from './types.js';
export type { LoadResultOptions } from './stored-values/stored-results.js';
export type { WaitOptions } from './waiting/wait.js';
export type {
  AbortReason,
  Handler,
  HandlerContext,
  HandlerResult,
  NamedHandler,
  RetryMethods,
  TryCounts,
} from './worker/handlers/context.js';
export { defineHandler } from './worker/handlers/define-handler.js';
export type { HandlerDefinition, HandlerJobOptions, HandlerOptions } from './worker/handlers/define-handler.js';
export type { WorkerHandlers } from './worker/handlers/handlers.js';
export type { PayloadIssue, PayloadSchema, PayloadVerdict } from './worker/handlers/schema.js';
export { INVALID_PAYLOAD, typedHandler } from './worker/handlers/typed-handler.js';
export type { TypedContext } from './worker/handlers/typed-handler.js';
export type { SafeguardName } from './worker/safeguards/all.js';
export { SynodWorker } from './worker/worker.js';
export type { SynodWorkerOptions } from './worker/worker.js';
export type { QueuesClient } from './admin/queues.js';
export type { LimitsClient } from './admin/limits.js';
export type { PauseOptions } from './admin/pause-fields.js';
export type { KeysOptions, QueueKeys } from './admin/queue-keys.js';
export type { JobChange } from './jobs/change-job.js';
export type { AccessClient } from './admin/access.js';
export type { SsoClient } from './sso/sso-client.js';
/** @internal */
export { readIdentityToken } from './sso/credentials.js';
/** @internal */
export type { Identity, KeptSession } from './sso/identity-session.js';
export type { SendOptions } from './jobs/messages.js';
export type { SignalOptions } from './jobs/signals.js';
export { waitForRun, waitForSignal, workflow } from './specs/workflow.js';
export type {
  ItemOutcome,
  RangeWaitResult,
  RunWaitResult,
  StepOptions,
  NestedStepOptions,
  IgnoredKey,
  WorkflowOptions,
  Workflow,
} from './specs/workflow.js';
export { Retry, RetryRefused, UnrecoverableError } from './worker/handlers/retries.js';
export { Snoozed } from './worker/handlers/snooze.js';
export {
  CallFailed,
  DurableStepError,
  JobCancelled,
  SignalRejected,
  SignalTimedOut,
  StepFailed,
} from './worker/durable/errors.js';
export type { CallOutcome } from './worker/durable/errors.js';
export type {
  CallResults,
  DurableMethods,
  LoopMethods,
  Message,
  ReceiveOptions,
  SignalWaitOptions,
  StateMethods,
  StepContext,
  DurableStepOptions,
} from './worker/durable/methods.js';
export type {
  CancelledCall,
  RaceMethods,
  Selected,
  SelectedCall,
  SelectOptions,
  StartedCall,
} from './worker/durable/race-methods.js';
/** @internal */
export type { AdapterContext } from './worker/handlers/adapter-context.js';
export { withLimitKey } from './limit-keys/default-key.js';
/** @internal */
export { defaultLimitKey } from './limit-keys/default-key.js';
/** @internal */
export { limitKeyText } from './limit-keys/key-text.js';
/** @internal */
export { runInAdaptedJob, runOutsideAttempts } from './worker/core/attempt-scope.js';
export type { LimitKeyFunction, LimitKeyJob } from './bullmq-types.js';
export type { MovedQueue, MoveProgress, StayedJob, StayReason } from './bullmq-types.js';
export type { AsJson } from './values/as-json.js';
