export {
  assignmentsOf,
  COMMAND_TYPES,
  COMMAND_VERSION,
  isCommandType,
  neededFeatureLevel,
  unstampedEnvelope,
} from './model/commands/commands.js';
export type {
  AssignJobs,
  AttemptRef,
  AttemptReport,
  BackfillKey,
  BackfillSchedule,
  BackfillSize,
  CancelJob,
  ChangeJob,
  Command,
  CommandEnvelope,
  CommandOrigin,
  CommandType,
  DeleteSchedule,
  DeregisterNode,
  DueSchedule,
  PauseQueue,
  PauseSchedule,
  ProposedAssignment,
  RedriveQueue,
  Refill,
  RegisterNode,
  ReportAttempts,
  ResetQueue,
  RetryJob,
  SendMessage,
  SetQueue,
  SetSchedule,
  SetWorkerScheduling,
  SubmitJobs,
  TriggerSchedule,
} from './model/commands/commands.js';
export type {
  CommandRefusal,
  SignalOutcome,
  CommandReply,
  ReportOutcome,
  ScheduleChange,
} from './model/commands/replies.js';
export type { JobEvent } from './model/commands/events.js';
export {
  FEATURE_LEVELS,
  ACCESS_LEVEL,
  SSO_LEVEL,
  SSO_USERS_LEVEL,
  ASSIGN_ON_SUBMISSION_LEVEL,
  JOINED_COMMANDS_LEVEL,
  CLEAN_RETRIES_LEVEL,
  CLEAN_UP_TURNS_LEVEL,
  DRAINING_HELLO_LEVEL,
  DURABLE_STEPS_LEVEL,
  FULL_CLEAN_UPS_LEVEL,
  PROGRESS_VALUES_LEVEL,
  STOPPED_HANDLERS_LEVEL,
  JOURNALS_V2_LEVEL,
  JOURNALS_V3_LEVEL,
  RACED_WAITS_LEVEL,
  ENTRY_BUDGET_LEVEL,
  FINAL_RETURNS_LEVEL,
  RETRY_REPAIRS_LEVEL,
  ROUNDS_LEVEL,
  RUN_WAITS_LEVEL,
  DAY_TIMES_LEVEL,
  NESTED_WORKFLOWS_LEVEL,
  INNER_APPROVALS_LEVEL,
  CHILD_REVISIONS_LEVEL,
  RUN_SIGNAL_KEYS_LEVEL,
  OUTDATED_RUNS_LEVEL,
  CANCELLED_REPAIRS_LEVEL,
  UNMET_WAITS_LEVEL,
  CRON_STEP_FROM_VALUE_LEVEL,
  COMPONENT_ALERTS_LEVEL,
  FIRST_FEATURE_LEVEL,
  LARGE_BACKLOG_LEVEL,
  LASTING_KEYS_LEVEL,
  EXPECTED_ERRORS_LEVEL,
  MASKED_RESULTS_LEVEL,
  MAX_FEATURE_LEVEL,
  MIN_SERVING_LEVEL,
  NAMED_LIMITS_LEVEL,
  POD_QUOTAS_LEVEL,
  CARRIED_INPUTS_LEVEL,
  RUN_TURNS_LEVEL,
  WHOLE_BACKFILLS_LEVEL,
  WORKFLOW_CORRECTIONS_LEVEL,
  MEMBERS_CHANGE_LEVEL,
  RECOVERY_HOLD_LEVEL,
  MEMORY_LIMITS_LEVEL,
  HOST_LOSSES_LEVEL,
  POD_REASONS_LEVEL,
  UNDELIVERED_ATTEMPTS_LEVEL,
  RETRY_ADVICE_LEVEL,
  SHARING_LEVEL,
  STAGING_LEVEL,
  TIME_RESET_LEVEL,
  UNTRACED_KEYS_LEVEL,
} from './model/records/feature-levels.js';
export type { Omission } from './features/backup/begin-hold.js';
export { runsAtMostOnce } from './features/backup/release.js';
export type { AssignedJob, Hold } from './model/tables/hold-row.js';
export { refusalToEndWait } from './features/jobs/unskippable-waits.js';
export { checkFence } from './features/jobs/fence.js';
export type { FenceCheck } from './features/jobs/fence.js';
export type { StateChange, StateRecord } from './model/rows/state-record.js';
export { JOB_ID_LENGTH, mintJobId, parseJobId } from './model/records/jobs/job-id.js';
export { FINAL_JOB_STATES, jobRecord } from './model/records/jobs/job.js';
export { laneOf, maxRunningOf } from './model/records/schedules/run-lanes.js';
export { firingWeight } from './features/schedules/firing-weight.js';
export { estimateSpecsBytes } from './model/records/jobs/specs-bytes.js';
export { specCharge } from './model/storage/charges.js';
export { estimateBytes } from './record-declarations/estimate-bytes.js';
export { readAll, readOne, writeOne } from './record-declarations/shape.js';
export type {
  AttemptEnd,
  AttemptRecord,
  AttemptState,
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
  HandlerTask,
  HttpTask,
  JobId,
  JobRecord,
  JobSpec,
  JobState,
  LimitsPolicy,
  RetryAdvice,
  RetryPolicy,
  StatusRange,
  Task,
  Ulimit,
  UlimitName,
} from './model/records/jobs/job.js';
export { notYetStatuses } from './model/records/jobs/poll.js';
export {
  awaitedEntry,
  EMPTY_JOURNAL,
  findEntry,
  hasEntries,
  isEmptyJournal,
} from './model/records/journals/journal.js';
export type {
  CalledBy,
  CalledJob,
  CleanUp,
  CleanUpState,
  MailboxMessage,
  Journal,
  JournalEntry,
  JournalError,
  KeptSignal,
} from './model/records/journals/journal.js';
export { lacksSecretResults, withoutSecretResults } from './model/records/secrets/secret-results.js';
export { hidesJournal, journalWithoutValues } from './model/records/journals/hidden-journals.js';
export { asksForApproval, hasAnsweredApproval } from './model/records/workflows/approvals.js';
export { revisionWithoutJob } from './features/workflows/child-revisions.js';
export { hasItems, isNested, producerOf, resultChainOf, resultIndexOf } from './model/records/workflows/nesting.js';
export {
  DATE_FORM,
  isCalendarDay,
  MAX_PARAMETER_BYTES,
  problemWithoutPattern,
  totalSizeProblem,
  typeProblem,
} from './model/records/workflows/parameter-types.js';
export type { Progress } from './features/workflows/inner-progress.js';
export { progressAt } from './features/workflows/inner-progress.js';
export { parameterPathsOf, pathsReadBy } from './features/workflows/step-paths.js';
export {
  findSignal,
  MAX_KEPT_SIGNAL_BYTES,
  MAX_KEPT_SIGNALS,
  signalsOf,
} from './model/records/journals/journal-signals.js';
export { isReceive } from './model/records/journals/mailbox.js';
export { awaitsAfterRetry, findCalledJobs } from './features/durable-steps/retry/called-jobs.js';
export { cutsJournal } from './features/durable-steps/retry/cut-journal.js';
export { hasHandlers } from './features/durable-steps/retry/has-handlers.js';
export {
  planJournalRetry,
  refusalOfCalledJobs,
  retryRefusal,
} from './features/durable-steps/retry/plan-journal-retry.js';
export { MAX_EARLIER_RESULT_BYTES } from './model/records/values/kept-values.js';
export { withStoredData } from './features/durable-steps/messages/message-keys.js';
export { hasStoredMessages, specToPlace, VALUES_LABEL } from './model/records/journals/journal-needs.js';
export { freeJournalBytes } from './model/records/journals/journal-limits.js';
export type {
  CallWrite,
  CancelledWrite,
  PublishWrite,
  ReceiveWrite,
  SelectWrite,
  JournalWrite,
  JournalWriteResult,
  SignalWrite,
  StepWrite,
} from './model/commands/journal-commands.js';
export type { PollPolicy } from './model/records/jobs/poll.js';
export { waitProperties } from './model/records/jobs/wait-reasons.js';
export { expiryMs, notBeforeMs } from './model/records/jobs/job-times.js';
export { JobsError } from './record-declarations/jobs-error.js';
export { CLIENT_SESSION_WINDOW, DEFAULT_JOBS_OPTIONS, MAX_KEPT_ATTEMPTS } from './model/records/options.js';
export type { JobsOptions } from './model/records/options.js';
export { MAX_REFILLING_KEYS } from './model/tables/queues/key-rates.js';
export type { KeyLane, QueueUsage, SharingView, TurnPlace } from './model/tables/queues/sharing.js';
export { NO_QUEUE_SETTINGS } from './model/records/queues/queue.js';
export type { QueueRecord, QueueSettings, RateLimit, SetupStatus } from './model/records/queues/queue.js';
export { countAllowedFailures } from './model/records/workflows/allowed-failures.js';
export type { KeptJobSummary } from './features/deletion/kept-jobs-view.js';
export { keptOutcomeOf } from './model/records/jobs/keep.js';
export type { KeepPolicy, KeepRule, KeptOutcome } from './model/records/jobs/keep.js';
export { MIN_RETENTION_MS, retainedAs, retainedUntilMs, retentionMs } from './model/records/queues/retention.js';
export type { PauseQueueKey, ResetQueueKey, SetQueueKey } from './model/commands/queue-key-commands.js';
export type { KeyLimits, QueueKeyRecord } from './model/records/queues/queue-key.js';
export type {
  DeleteLimit,
  PauseLimit,
  PauseLimitKey,
  ResetLimit,
  ResetLimitKey,
  SetLimit,
  SetLimitKey,
} from './model/commands/limit-commands.js';
export { isLimitCommand } from './model/commands/limit-commands.js';
export { MAX_LIMITS_PER_QUEUE, MAX_NAMED_LIMITS, MAX_QUEUES_PER_LIMIT } from './model/records/queues/limit.js';
export type { LimitRecord, LimitSettings } from './model/records/queues/limit.js';
export type { LimitsView, SharedLimit } from './features/limits/limits-view.js';
export type { KeySettingsView, StartBlock } from './features/queues/queue-keys-view.js';
export { SHARDS as KEY_SHARDS } from './collections/sharded-map.js';
export type { JobCounts, KeyLoad } from './model/tables/queues/key-loads.js';
export type { QueueRetention } from './model/records/queues/retention.js';
export { namedAncestorsOf } from './model/records/workflows/workflow.js';
export { deletedJobOf, isCoveredBy } from './model/records/jobs/deletion.js';
export type { DeletedJob, DeleteJob, Deletion, JobWithParent } from './model/records/jobs/deletion.js';
export { DEFAULT_KEEP_RUNS, runRefOf } from './model/records/schedules/kept-runs.js';
export type { RunRef } from './model/records/schedules/kept-runs.js';
export { firingTimeMs } from './features/schedules/schedule-times.js';
export {
  MAX_FIRINGS_PER_COMMAND,
  MAX_KEPT_DECISIONS,
  MAX_BACKFILL_RUNNING,
  MAX_WAITING_FIRINGS,
  ON_TIME_MS,
  ON_REQUEST_TIMING,
} from './model/records/schedules/schedule.js';
export type {
  CatchUpPolicy,
  FiringDecision,
  FiringOutcome,
  FiringReason,
  OverlapPolicy,
  ScheduleJobs,
  ScheduleRecord,
  ScheduleSpec,
} from './model/records/schedules/schedule.js';
export { NO_REFUSED_DELIVERIES, withRefusedDeliveries } from './model/records/schedules/refused-deliveries.js';
export type { RefusedDeliveries, RefusedDelivery } from './model/records/schedules/refused-deliveries.js';
export { withoutWebhookKey } from './model/records/schedules/webhook-keys.js';
export type { DeliverWebhook, WebhookSpec, WebhookVerification } from './model/records/schedules/webhook.js';
export { definitionIdOf, isDeletion } from './features/definitions/definition-commands.js';
export type { DefinitionCommand, DeleteDefinition, SetDefinition } from './features/definitions/definition-commands.js';
export type { DefinitionAction, Judgement } from './features/definitions/judge.js';
export { DEFINITION_KINDS, definitionKey } from './model/records/cluster/definition.js';
export type {
  ApplyTerms,
  DefinitionConflict,
  DefinitionId,
  DefinitionKind,
} from './model/records/cluster/definition.js';
export { workdaysUnknown } from './features/schedules/workdays-unknown.js';
export { bundlesOf } from './model/records/values/bundles-of-spec.js';
export type { CommitBundle } from './model/records/values/bundle.js';
export type { Output, ValueRef } from './model/records/values/value-ref.js';
export {
  ENCRYPTED_VALUES_LEVEL,
  SHARED_OBJECTS_LEVEL,
  VALUE_RETENTION_LEVEL,
  RESULT_COPIES_LEVEL,
  STORED_MESSAGES_LEVEL,
  VALUES_LEVEL,
} from './model/records/feature-levels.js';
export { valuesOf, valuesOfJob, valuesOfJournal } from './model/records/values/named-values.js';
export {
  chargedBytesOf,
  MAX_ADOPTED_FOLDERS,
  parseObjectName,
  VALUE_UPLOAD_LIFETIME_MS,
} from './model/records/values/value-store.js';
export type { SetValueStore, StoreTraces } from './model/records/values/value-store.js';
export type { StoredValue, ValueStoreSettings, ValuesView } from './services/values/values-view.js';
export type { BundlesView } from './features/bundles/bundles-view.js';
export { workerHold } from './model/records/workers/worker-hold.js';
export { USER_KEYS_SHARE } from './model/key-capacity.js';
export type { KeyPoolUsage, KeysView, KeyUsage } from './features/idempotency-keys/keys-view.js';
export { GENERATED_KEY_LIFETIME_MS, GENERATED_KEY_PREFIX, isMarkedKey } from './model/records/jobs/idempotency-key.js';
export type { KeyDrops, KeyKind } from './model/records/jobs/idempotency-key.js';
export { REPORT_RESERVE_BYTES } from './model/tables/backlog/memory-charges.js';
export type {
  AttemptReserve,
  BacklogUsage,
  MemoryKind,
  MemoryLimit,
  SetBacklogBudget,
  SetMemoryLimits,
} from './model/records/queues/backlog.js';
export type { SetWorkerHolds, WorkerHold } from './model/records/workers/worker-hold.js';
export { maxNeighboursOf, mayShareWorker } from './model/records/jobs/suspects.js';
export type { IsolationView } from './services/placement/isolation.js';
export type { Contender, HoldInForce, WorkerHoldsView } from './features/worker-holds/worker-holds-view.js';
export type { SetWorkdays, WorkdaySet } from './model/records/schedules/workdays.js';
export { areDifferentStates } from './model/rows/state-hash.js';
export { isStoredPack, jsonOfStoredPack } from './model/storage/stored-pack.js';
export { StateCheck } from './checkpoints/state-check.js';
export { beginJobsRestore, createJobsStateMachine, restoreJobsStateMachine } from './state-machine/state-machine.js';
export { BUDGET_SHARES } from './model/entry-budget.js';
export type { CheckedJobsStateMachine, JobsRestore, MeasuredEntry } from './state-machine/state-machine.js';
export { PLACEMENT_POLICIES, placementOf } from './model/records/workers/placement.js';
export type {
  Placement,
  PlacementOptions,
  PlacementPolicy,
  PlacementRequest,
} from './model/records/workers/placement.js';
export type { AppliedEntry, Interruption, JobsStateMachine, JobsView } from './state-machine/state-machine-port.js';
export type { ActiveAttempt } from './model/storage/attempt-entry.js';
export type { FoundJobs } from './model/tables/jobs/job-index.js';
export type { JobFilter } from './model/records/jobs/job-filter.js';
export type { KeyPlace, ReadyBefore, ReadyClass, ReadyJob, ReadyPlace } from './model/tables/queues/ready-view.js';
export type {
  NodeRecord,
  WorkerDescription,
  WorkerRecord,
  WorkerScheduling,
  WorkerState,
} from './model/records/workers/worker.js';
export { isSchedulable } from './model/records/workers/worker.js';
export { isHeldByPatch, needsAttention } from './model/records/jobs/needs-attention.js';
export {
  listOrder,
  selectsFinishedJobs,
  matchesFilter,
  scheduleIdOf,
  uniqueKeysOf,
} from './model/records/jobs/job-filter.js';
export type { ReviewIncidents } from './model/commands/notification-commands.js';
export { incidentDueMs, isRecovering } from './services/notifications/incidents.js';
export { ALERTS } from './model/records/cluster/notification.js';
export type {
  EndedRun,
  FailedJob,
  JobNames,
  IncidentRecord,
  NotificationRecord,
  NotificationSpec,
  OutboxMessage,
  RunFacts,
  Subject,
  Alert,
} from './model/records/cluster/notification.js';
export { hasReachedMaxRuns, letsRunsOverlap, successOwedAfterMs } from './model/records/schedules/schedule.js';
export { LONG_LIST_ITEMS } from './record-declarations/records.js';
export { isPauseBlock, isPaused, rateOf } from './model/records/queues/queue.js';
export { SECRET_COLUMN } from './record-declarations/cells.js';
export {
  jobWithoutSecrets,
  labelsForSecrets,
  lacksSecrets,
  namedSecretsOf,
  namesSecretFiles,
  SECRET_MASK,
  SECRET_MASK_BASE64,
  SECRETS_LABEL,
  SECRETS_LABELS,
  secretValues,
  withoutSecrets,
} from './model/records/secrets/secrets.js';
export { filterSecrets, secretNameOf, secretNamesIn } from './model/records/secrets/secret-references.js';
export type { EncryptedValue, NamedSecret, SetSecret, ValueFacts } from './model/records/secrets/named-secret.js';
export { MAX_TASK_SECRETS_BYTES } from './model/records/secrets/named-secret.js';
export { NAMED_SECRETS_LEVEL, RESUMED_BULK_LEVEL, WRITE_IDENTITIES_LEVEL } from './model/records/feature-levels.js';
export { unavailableSecretText } from './services/secrets/grants.js';
export { isSecretsPage, secretsOfPage } from './checkpoints/secrets-pages.js';
export { MEMBERS_KEY_PREFIX, membersOfPage } from './checkpoints/members-page.js';
export type { SecretsView } from './services/secrets/secrets-view.js';
export { isAuditPage } from './model/tables/audit-table.js';
export { answersRecalls, MAX_PREFETCHED, prefetchLimit } from './services/placement/prefetch.js';
export type { SlotWait } from './services/placement/prefetching-view.js';
export { waitsForTurn } from './services/placement/queue-turns.js';
export { shownJob, shownView } from './state-machine/shown-view.js';
export type { Recall } from './model/entry-context.js';
export { START_UNKNOWN } from './life-cycle/lose-attempt.js';
export {
  ENGINE_PROBLEM_LABEL,
  featureLabels,
  featureOfLabel,
  neededFeatures,
  supportsFeature,
} from './services/placement/worker-features.js';
export type { WorkerFeature } from './services/placement/worker-features.js';
export { workerFits } from './services/placement/worker-fit.js';
export type { WorkerNeeds } from './services/placement/worker-fit.js';
export type { AccessView } from './features/access/access-view.js';
export type { AuditRecord, AuditSubject } from './model/records/cluster/audit.js';
export { coversQueue, tokenState } from './model/records/cluster/tokens.js';
export type {
  AccessMode,
  CommandCaller,
  NewToken,
  SignIn,
  SsoUsers,
  TokenRecord,
  TokenRole,
} from './model/records/cluster/tokens.js';
export { servesUsers } from './model/records/cluster/sso.js';
export type { SsoProvider, SsoProviderRecord, SsoRule } from './model/records/cluster/sso.js';
export type { RevokeSessions, SetSso } from './model/commands/sso-commands.js';
export { sessionsOfUser, userMatcher } from './features/access/sessions-of-user.js';
export { meetsConstraint, parseConstraint, WORKER_ID_LABEL } from './model/records/workers/constraints.js';
export type { TasksRecord } from './model/records/workflows/workflow.js';
export type { InnerSpec, Step, WorkflowTask } from './model/records/jobs/job.js';
export type { DayUser, HeldStep, Outdated } from './features/outdated-runs/outdated.js';
export { rangeOfWait, resultOfWait } from './model/records/schedules/awaited-run.js';
export type { AwaitedRun } from './model/records/schedules/awaited-run.js';
export { DAY_LETTERS } from './model/records/schedules/day-uses.js';
export { addDays, datesFrom, utcDateAt } from './model/records/schedules/dates.js';
export { takesSignalOnly, upstreamsFirst, upstreamsOf } from './model/records/schedules/upstreams.js';
export { MAX_TIMES_A_DAY, MAX_TIMES_OF_LONG_DAY } from './model/records/schedules/day-times.js';
export type { Frequency } from './model/records/schedules/run-days.js';
export type { DayStatus, OpenTime, ScheduleDay } from './services/run-days/schedule-day.js';
export type { OpenWait } from './features/run-waits/open-waits.js';
export {
  addsUpstream,
  brokenUpstream,
  MAX_NAMED_SCHEDULES,
  upstreamInUse,
} from './features/run-waits/check-upstreams.js';
export { isSameSignal, signalText } from './model/records/workflows/signal.js';
export type { Signal, SignalHandler, SignalJob, WaitTask } from './model/records/workflows/signal.js';
export { MAX_KEPT_SIGNAL_UNITS } from './features/signals/signal-job.js';
export { timeoutText } from './model/records/jobs/timeout-text.js';
export { exitStatusAdvice, looksForExitStatus } from './features/workflows/exit-status-paths.js';
export { STATE_FIELD } from './features/workflows/failed-sources.js';
export { OUTCOMES_SUFFIX } from './model/records/workflows/allowed-failures.js';
export { resultFilesNamedBy } from './features/workflows/result-files.js';
export { resultWarning } from './features/workflows/altered-results.js';
export { comparisonsOf, parseResultPath } from './model/records/workflows/conditions.js';
export { sendsInputsAsBody } from './features/workflows/inline-readers.js';
export { MAX_INLINE_RESULT_BYTES } from './features/workflows/result-shares.js';
export { resultRoomWarning } from './features/workflows/result-room-warning.js';
export { conditionWarnings } from './features/workflows/condition-warnings.js';
export { comparisonHolds, truthOf } from './features/workflows/evaluate-condition.js';
export { nearMiss } from './features/workflows/near-misses.js';
export type { Comparison, Condition, ResultPath } from './model/records/workflows/conditions.js';
export { isDecimal } from './model/records/workflows/decimals.js';
export { isOrdering } from './model/records/workflows/comparison.js';
export { MAX_CONDITION_CHARACTERS, parseCondition } from './features/workflows/parse-condition.js';
export type { PartInput } from './features/workflows/child-input.js';
export { arrayTaskSpec, childNameAt, childSpec, childSpecAt, stepSpec } from './model/records/workflows/child-specs.js';
export { describeFailedJob } from './services/notifications/alerts.js';
export { namesOfJob } from './services/notifications/job-names.js';
export { hasFailedAsExpected, isDeadLetter } from './model/records/jobs/failures.js';
export { hasEnded, ChildStates } from './model/records/workflows/child-states.js';
export type { PartState } from './model/records/workflows/child-states.js';
export { changeOfShape, haveSameDependencies, keepsItems } from './features/workflows/correct-workflow.js';
export {
  missingInputOf,
  missingInputText,
  problemOfMarks,
  toleratesFailureOf,
} from './features/workflows/mark-steps.js';
export type { MarkProblem } from './features/workflows/mark-steps.js';
export { isMarkedSucceeded } from './model/records/workflows/marked-steps.js';
export { staysOnWorkersOf } from './life-cycle/on-failure-environment.js';
export { FAILED_JOB_LABEL } from './life-cycle/on-failure.js';
export { resetChildren } from './life-cycle/retry-children.js';
export { retriedSteps, retriesAllItems } from './life-cycle/retry-selection.js';
export { decideStep, readUnitsOf } from './features/workflows/decide-step.js';
export { ChildrenEntry } from './model/storage/children-entry.js';
export { isParent } from './model/records/jobs/is-parent.js';
export { MAX_ITEMS, childGroupOf, childName, CHILD_JOBS_LABEL } from './model/records/workflows/workflow.js';
export type { ArraySpec, ChildPlace, ChildrenRecord } from './model/records/workflows/workflow.js';
export { asJson, isJson, membersOf, valueAt } from './model/records/workflows/result-values.js';
export { readItems } from './features/workflows/read-items.js';
export { pathText } from './model/records/workflows/conditions.js';
export {
  earlierSteps,
  graphOf,
  queuesOfSpec,
  reachable,
  stagesOf,
  stepsOf,
  allStepsOf,
  isWorkflow,
} from './model/records/workflows/step-graph.js';
export type { WorkerChoice } from './model/records/workers/placement.js';
export {
  freeAmount,
  hasResources,
  offeredResources,
  offerLabels,
  visibleLabels,
  withResources,
} from './model/records/workers/resources.js';
export type { Resources } from './model/records/workers/resources.js';
export { jobSpec, stepList, workflowStep } from './model/records/jobs/job.js';
export { SpecsHasher } from './model/records/jobs/specs-hash.js';
export type { SpecsHash } from './model/records/jobs/specs-hash.js';
export { hasLaterPayload, keepsHandlerInput, submittedSpec } from './model/records/jobs/rounds.js';
export { dueAtMs, durationMs, runTimesOf, startedAtMs } from './model/records/schedules/run-times.js';
export type { RunTimes } from './model/records/schedules/run-times.js';
export { hasTraceContext, isTraceLabel, withoutTraceContext } from './model/records/jobs/trace-context.js';
export { ITEM_ROOT, PARAMETERS_ROOT } from './model/records/workflows/conditions.js';
export {
  keyFromItem,
  keyFromParameters,
  keyParameterOf,
  MAX_LIMIT_KEY_CHARACTERS,
  takesKeyFromItem,
} from './services/parameters/limit-key-paths.js';
export type { Parameter, ParameterType, ParameterValue, RunInputs } from './model/records/workflows/parameter.js';
export {
  carriedInputs,
  inputsOf,
  parameterVariable,
  resolveParameters,
  withInputs,
} from './services/parameters/run-inputs.js';
export { aliasedSpecsOf } from './model/records/workflows/step-graph.js';
export { hasUniqueKey, replacesPending } from './model/tables/jobs/unique-keys.js';
export { MAX_CLEAN_UP_DELAY_MS, MAX_STOPPED_HANDLER_WAIT_MS } from './life-cycle/clean-up-clock.js';
export type { ListedHandler, StoppedHandler } from './model/records/workers/stopped-handler.js';
export { HOST_LABEL, launcherRefusal, podObstacle } from './services/placement/pod-fit.js';
export { POD_TEMPLATE_FEATURE_PREFIX } from './services/placement/worker-features.js';
export { afterQuota, awaitsPod, DEFAULT_POD_TEMPLATE } from './model/records/workers/pod.js';
export type { AttemptPod, PodLauncher, PodWorker } from './model/records/workers/pod.js';
export { mayBeRetry } from './model/records/cluster/write-try.js';
export type { Execution, SubmissionKey, WriteTry } from './model/records/cluster/write-try.js';
export type { WriteEffect } from './state-machine/state-machine-port.js';
export { isEffect, submissionKeyOf } from './features/writes/apply-write.js';
export { compareRanked, priorityRank, rankOf, SORTED_STATES } from './model/records/jobs/job-sort.js';
export type { JobSort, RankedJob } from './model/records/jobs/job-sort.js';
export type { RankRange, SortedIndex, SortedRange } from './features/jobs/sorted-jobs-view.js';
