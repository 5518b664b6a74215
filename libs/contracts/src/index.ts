export {
  assignmentToWire,
  attemptRefFromWire,
  attemptRefToWire,
  attemptReportsFromWire,
  attemptReportToWire,
  heartbeatFromWire,
  triesLeft,
  workerHeardFromWire,
  workerHeardToWire,
} from './workers/attempts.js';
export type { AssignedAttempt, WorkerHeard, WorkerLoad } from './workers/attempts.js';
export { compareEventPositions, cursorFromWire, cursorToWire } from './jobs/cursor.js';
export type { EventPosition } from './jobs/cursor.js';
export {
  exitStatusAdvice,
  looksForExitStatus,
  MAX_ITEMS,
  MAX_TIMES_A_DAY,
  STATE_FIELD,
  upstreamsFirst,
} from '@synod/jobs';
export { comparisonsIn, conditionDoubts, stepsReadBy } from './workflows/condition-doubts.js';
export type { DeclaredParameter } from './workflows/condition-doubts.js';
export { conflictText } from './errors/definition-conflicts.js';
export {
  applyDefinitionFromWire,
  deletionOf,
  planDefinitionsFromWire,
  pruneDefinitionFromWire,
} from './cluster/definitions.js';
export type { GivenDefinition } from './cluster/definitions.js';
export { describeError } from './errors/describe-error.js';
export {
  attemptStates,
  cleanUpStates,
  firingOutcomes,
  jobStates,
  nodeKinds,
  overlapPolicies,
  placementVerdicts,
  waitReasons,
  workerChanges,
} from './enums.js';
export type { DiskState, MemberRole, PlacementVerdict } from './enums.js';
export type { EnumCodec } from './enums.js';
export { CommandRefusedError, ContractError, RequestRefusedError } from './errors/errors.js';
export type { ContractFacts, RequestRefusal } from './errors/errors.js';
export { EVENT_TYPES, eventToWire } from './jobs/events.js';
export { checkFenceFromWire, fenceCheckToWire } from './workers/fence.js';
export {
  decodeStateRecord,
  encodeStateChange,
  encodeStateRecord,
  recordHasSecrets,
} from './formats/checkpoint-codec.js';
export type { EncodedRecord } from './formats/checkpoint-codec.js';
export {
  compareFencingTokens,
  fencingTokenFromString,
  fencingTokenToString,
  fencingTokenToWire,
  integerFromWire,
  unsignedFromWire,
} from './integers.js';
export {
  addJournalPlaceholders,
  addPayloadPlaceholders,
  journalRefs,
  outputRefs,
  payloadAndResultRefs,
  payloadRefs,
} from './jobs/shown-values.js';
export { outdatedToWire } from './schedules/outdated.js';
export { jobToWire, summaryOf } from './jobs/job-records.js';
export type { ShownJob } from './jobs/job-records.js';
export { estimateShownJob, leadingPage, PAGE_MAX_BYTES } from './jobs/reply-sizes.js';
export {
  cancelJobFromWire,
  changeJobFromWire,
  jobIdFromWire,
  jobLogsFromWire,
  listJobsFromWire,
  deleteJobFromWire,
  resubmitJobFromWire,
  correctedSpecFromWire,
  retryJobFromWire,
  pageTokenToWire,
  SubmissionReader,
  submitJobFromWire,
  submitJobsFromWire,
  watchEventsFromWire,
} from './jobs/job-requests.js';
export type { JobLogsQuery, ListJobsQuery, WatchEventsQuery, WireSubmissionChunk } from './jobs/job-requests.js';
export {
  backfillScheduleFromWire,
  calendarFromWire,
  deleteScheduleFromWire,
  listSchedulesFromWire,
  pauseScheduleFromWire,
  previewScheduleFromWire,
  scheduleIdFromWire,
  scheduleSpecToWire,
  scheduleToWire,
  setScheduleFromWire,
  triggerScheduleFromWire,
} from './schedules/schedules.js';
export { listScheduleRunsFromWire, recentRunsFromWire, runParamsToWire, runToWire } from './schedules/schedule-runs.js';
export type { ScheduleRunsQuery } from './schedules/schedule-runs.js';
export type { BackfillQuery, CalendarQuery, PreviewQuery } from './schedules/schedules.js';
export { isOnRequest } from './schedules/schedule-timing.js';
export type { TimingFields, TimingQuery } from './schedules/schedule-timing.js';
export { scheduleTimingFromWire } from './schedules/schedule-timing.js';
export { isMaskViolation } from './secrets/secrets.js';
export { bundleIdFromWire } from './specs/bundles.js';
export { describeBundleRefusal } from './errors/describe-bundle-refusal.js';
export { newWebhookKey, standardKeyBytes } from './schedules/webhook.js';
export { factsOfValue, secretNameFromWire, secretUpdateFromWire } from './secrets/named-secrets.js';
export type { SecretUpdate } from './secrets/named-secrets.js';
export { setWorkdaysFromWire, workdaysNameFromWire } from './schedules/workdays.js';
export { allStepsIn } from './workflows/wire-steps.js';
export { hasMasks, withKeptSecrets } from './secrets/kept-secrets.js';
export { imageReferenceProblem } from './specs/image-reference.js';
export { jobSpecFromWire, jobSpecToWire, specSizeProblem } from './specs/job-spec.js';
export type { SpecDefaults } from './specs/job-spec.js';
export { specBytes, boundOf, specBytesBound } from './formats/spec-bytes.js';
export {
  CAPACITY_MAX,
  IDEMPOTENCY_KEY_MAX_CHARACTERS,
  KILL_GRACE_MAX_MS,
  LABELS_MAX,
  LOST_AFTER_DEFAULT_MS,
  LOST_AFTER_MAX_MS,
  LOST_AFTER_MIN_MS,
  LOST_ATTEMPTS_MAX,
  OUTPUT_TAIL_MAX_BYTES,
  PAYLOAD_MAX_BYTES,
  RESULT_MAX_BYTES,
  SUBMIT_MAX_JOBS,
  TIMEOUT_MAX_MS,
} from '@synod/wire';
export { LOG_ENTRY_MAX_BYTES, SPEC_MAX_BYTES, SUBMIT_MAX_BYTES } from './limits.js';
export { decodeJobRecords, encodeJobRecords, encodeJobRecordsWithin } from './formats/job-blocks.js';
export { decodeJobJson, encodeJobJson } from './formats/job-json.js';
export {
  decodeCommand,
  decodeCommands,
  encodeCommand,
  encodeCommands,
  isJoined,
  MAX_JOINED_COMMANDS,
  mayBeReports,
  mayBeSubmission,
  stampCommand,
} from './formats/log-codec.js';
export {
  ballotFromWire,
  ballotToWire,
  decodePaxosMessage,
  encodePaxosMessage,
  memberSetFromWire,
  memberSetToWire,
} from './cluster/paxos.js';
export { showPlacementFromWire, simulatePlacementFromWire } from './workers/placement-requests.js';
export type { ShowPlacementQuery, SimulatePlacementQuery } from './workers/placement-requests.js';
export {
  heldFromHello,
  stoppedHandlersFromHello,
  nodeFromWire,
  nodeToWire,
  registerNodeFromWire,
  setWorkerSchedulingFromWire,
  workerDescriptionFromHello,
  workerToWire,
} from './workers/workers.js';
export {
  pauseQueueFromWire,
  queueNameFromWire,
  queueSettingsToWire,
  queueToWire,
  redriveQueueFromWire,
  resetQueueFromWire,
  resumeQueueFromWire,
  setQueueFromWire,
} from './jobs/queues.js';
export {
  listQueueKeysFromWire,
  pauseQueueKeyFromWire,
  queueKeyFromWire,
  resumeQueueKeyFromWire,
  setQueueKeyFromWire,
} from './jobs/queue-keys.js';
export type { KeyListing } from './jobs/queue-keys.js';
export {
  deleteLimitFromWire,
  limitKeyFromWire,
  limitNameFromWire,
  limitToWire,
  listLimitKeysFromWire,
  pauseLimitFromWire,
  pauseLimitKeyFromWire,
  resetLimitFromWire,
  resumeLimitFromWire,
  resumeLimitKeyFromWire,
  setLimitFromWire,
  setLimitKeyFromWire,
} from './jobs/named-limits.js';
export { inOrderOfRoom } from './jobs/limit-order.js';
export type { OrderedLimit } from './jobs/limit-order.js';
export {
  accessModeFromWire,
  accessModes,
  auditRecordToWire,
  createTokenFromWire,
  listAuditFromWire,
  tokenIdFromWire,
  tokenToWire,
} from './cluster/access.js';
export {
  claimPath,
  hasOwnKeySource,
  isLoopbackUrl,
  isPlainLoopback,
  isProviderUrl,
  revokeSessionsFromWire,
  setSsoFromWire,
  ssoProviderToWire,
} from './cluster/sso.js';
export type { AuditQuery, TokenRequest } from './cluster/access.js';
export { jobLinesFromWire } from './jobs/job-lines.js';
export type { LinesQuery, StreamName } from './jobs/job-lines.js';
export {
  cancelJobsFromWire,
  changeJobsFromWire,
  countJobsFromWire,
  countQueuedJobsFromWire,
  deleteJobsFromWire,
  retryJobsFromWire,
  statsFromWire,
} from './jobs/job-sets.js';
export type { CountQuery, Selection, StatsQuery } from './jobs/job-sets.js';
export {
  notificationNameFromWire,
  notificationSpecFromWire,
  parseReceiver,
  shownReceiver,
} from './cluster/notifications.js';
export type { ChatKind } from './cluster/notifications.js';
export { resourceProblem } from './specs/demands.js';
export { readStepsAhead } from './specs/job-spec.js';
export { isMissingValue } from './workflows/parameter-values.js';
export { changedValuesFromWire, checkScheduleValues } from './workflows/run-values.js';
export { sendMessageFromWire } from './durable-steps/messages.js';
export type { JournalSupport } from './workers/attempts.js';
export { checkSignalName, signalRequestFromWire } from './workflows/signals.js';
export type { SignalRequest } from './workflows/signals.js';
export { memoryLimitText, moreMemoryAdvice } from './errors/describe-backlog-refusal.js';
export { parameterVariable } from '@synod/jobs';
export { journalWriteBytesBound, journalWritesFromWire } from './durable-steps/journal-writes.js';
export type { ReadJournalWrite } from './durable-steps/journal-writes.js';
export { journalAnswerToWire, journalEntryToWire } from './durable-steps/journals.js';
export { wholeDayNotice } from './schedules/awaited-runs.js';
export { roomWarningOf } from './workflows/room-warning.js';
export { comparePodOrders, firstWaitingPods } from './workers/pod-orders.js';
export { podSyncFromWire } from './workers/pods.js';
export type { ObservedPod, PodSync } from './workers/pods.js';
export { AMOUNT_MAX, CPUS_MAX } from './specs/demands.js';
export type { ScheduleFilter } from './schedules/schedules.js';
export { countWaitingStepsFromWire, listWaitingStepsFromWire } from './workflows/waiting-steps.js';
export type { WaitingStepsFilter, WaitingStepsQuery } from './workflows/waiting-steps.js';
export { sortedTokenToWire } from './jobs/job-sorting.js';
export type { Sorting } from './jobs/job-sorting.js';
