export type { CallOptions, UnavailableNotice } from './calls.js';
export type { ClientSecurity } from './channels.js';
export { SynodClient } from './client.js';
export type { SubmitOptions, SubmitResult, SynodClientOptions } from './client.js';
export type { WorkerSchedulingChange } from './workers.js';
export { SynodClientError } from './errors.js';
export type { FieldViolation, SynodClientErrorCode, SynodClientErrorFacts } from './errors.js';
export type {
  KeyMove,
  KeyPlacement,
  PlacementSimulation,
  PlacementVerdict,
  PreferredWorker,
  ShowPlacementQuery,
  SimulatePlacementQuery,
  WorkerEffect,
} from './placement-types.js';
export type {
  CalendarQuery,
  CalendarRow,
  CatchUpPolicy,
  DstRule,
  FiringDecision,
  FiringOutcome,
  OverlapPolicy,
  Schedule,
  ScheduleDefinition,
  ScheduleSpec,
  ScheduleTiming,
} from './schedule-types.js';
export type {
  BulkResult,
  Durations,
  JobCounts,
  JobGrouping,
  JobSelection,
  JobSetFilter,
  JobSets,
  JobStats,
  StatsPoint,
  StatsQuery,
} from './job-sets.js';
export type { JobLines, LinesQuery, LogLine, LogSpan } from './lines.js';
export type {
  Incident,
  Notification,
  NotificationChange,
  Notifications,
  NotificationSpec,
  TestedReceiver,
  Trouble,
  UnsentMessage,
} from './notifications.js';
export type { JobProgress, ProgressOptions } from './progress.js';
export type { ProgressMark } from './progress-line.js';
export type { RevisionOptions, Schedules, SetScheduleOptions } from './schedules.js';
export { readHttpResult } from './http-result.js';
export { JobFailedError, resultOf } from './job-result.js';
export { readJsonResult } from './json-result.js';
export type { HttpResult } from './http-result.js';
export type { Submitter, SubmitterOptions } from './submitter.js';
export { isFinal } from './types.js';
export type {
  Ballot,
  BackupStatus,
  CertificateGrant,
  ClusterMember,
  ClusterStatus,
  DiskState,
  ClusterRelease,
  Hold,
  Invitation,
  LeadershipTransfer,
  MemberRemoval,
  SnapshotProgress,
  StoreStatus,
  MemberRole,
} from './cluster-types.js';
export type {
  Attempt,
  AttemptState,
  ExecLimits,
  ExecTaskSpec,
  ExecutionMode,
  FenceCheck,
  HandlerJob,
  HandlerTaskSpec,
  HttpTaskSpec,
  Job,
  JobEvent,
  JobFilter,
  JobOptions,
  JobSpec,
  JobState,
  LimitsPolicy,
  LogChunk,
  LogOptions,
  LogStreamName,
  LogTime,
  PlacementOptions,
  PlacementPolicy,
  StatusRange,
  Ulimit,
  WatchOptions,
  Worker,
  WorkerLoad,
  WorkerScheduling,
  WorkerState,
} from './types.js';
export type { WaitOptions } from './wait.js';
export type { HandlerContext } from './worker/attempt.js';
export type { HandlerResult } from './worker/outcome.js';
export { defineHandler } from './worker/define-handler.js';
export type { HandlerDefinition, HandlerOptions } from './worker/define-handler.js';
export type { WorkerHandlers } from './worker/handlers.js';
export type { Handler, NamedHandler } from './worker/runner.js';
export type { PayloadIssue, PayloadSchema, PayloadVerdict } from './worker/schema.js';
export { INVALID_PAYLOAD, typedHandler } from './worker/typed-handler.js';
export type { TypedContext } from './worker/typed-handler.js';
export { SynodWorker } from './worker/worker.js';
export type { SynodWorkerOptions } from './worker/worker.js';
export type { Queue, QueuesClient, QueueSettings, RateLimit } from './queues.js';
export type { JobChange } from './client.js';
export type { Backoff, Explanation, Hindrance, RetryPolicy } from './types.js';
export type { AccessClient } from './access.js';
export type {
  AccessMode,
  AccessReport,
  AccessToken,
  AuditFilter,
  AuditRecord,
  AuditSubject,
  Caller,
  NewToken,
  RefusedCaller,
  TokenRequest,
  TokenRole,
} from './access-types.js';
export { workflow } from './workflow.js';
export type { StepOptions, Workflow } from './workflow.js';
export type {
  ArraySpec,
  NeededEnd,
  Parts,
  PartState,
  PlannedJob,
  Resources,
  StepSpec,
  StepStatus,
  WorkerChoice,
  WorkerSearch,
  WorkflowTaskSpec,
} from './workflow-types.js';
